package io.balsa.cap.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.NoQuorumException;
import io.balsa.cap.internal.manager.SimulatedCluster;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.NoSuchKeyException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // The manager counts the requests, whatever their answers are.
class GuardedCallsTest {
    private final SimulatedCluster cluster = new SimulatedCluster(3, CapOptions.of(CapStrategy.CP));
    private final GuardedCalls calls = new GuardedCalls(cluster.manager(1), cluster::nanoTime);

    @Test
    void requestsThatNeedAQuorumEndWhenItIsLost() {
        CompletableFuture<String> read = calls.call(ConsistencyLevel.STRONG, false, CompletableFuture::new);
        CompletableFuture<String> write = calls.call(ConsistencyLevel.STRONG, true, CompletableFuture::new);
        CompletableFuture<String> old = calls.call(ConsistencyLevel.EVENTUAL, false, CompletableFuture::new);
        cluster.run(5);
        assertThat(read).isNotDone();
        cluster.cutOff(1);
        cluster.run(5);

        assertThat(read).isCompletedExceptionally();
        assertThat(read.handle((answer, failure) -> failure).join()).isInstanceOf(NoQuorumException.class);
        assertThat(write.handle((answer, failure) -> failure).join())
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("may or may not have been applied");
        assertThat(old).isNotDone();
    }

    @Test
    void aReaderThatGivesUpDropsNoJob() {
        CompletableFuture<String> lock = new CompletableFuture<>();
        CompletableFuture<String> job = lock.thenApply(lease -> "done");
        CompletableFuture<String> reader = calls.callThatMayWait(() -> job);
        assertThat(reader).isExactlyInstanceOf(CompletableFuture.class);
        reader.cancel(true);
        lock.complete("held");
        assertThat(job).isCompletedWithValue("done");
    }

    @Test
    void aRefusedRequestIsNotSent() {
        cluster.cutOff(1);
        cluster.run(5);
        boolean[] wasSent = {false};
        CompletableFuture<String> write = calls.call(ConsistencyLevel.STRONG, true, () -> {
            wasSent[0] = true;
            return new CompletableFuture<>();
        });

        assertThat(write).isCompletedExceptionally();
        assertThat(wasSent[0]).isFalse();
    }

    @Test
    void requestsThatWaitOnPurposeOrAreInvalidDoNotDegradeTheNode() {
        for (int i = 0; i < 30; i++) {
            CompletableFuture<String> lock = new CompletableFuture<>();
            calls.callThatMayWait(() -> lock);
            cluster.run(2);
            lock.complete("held");
            calls.call(
                    ConsistencyLevel.STRONG,
                    true,
                    () -> CompletableFuture.failedFuture(new InvalidRequestException("an empty key")));
        }
        cluster.run(1);
        assertThat(cluster.modes(1)).isEmpty();
    }

    @Test
    void writesToAbsentKeysDoNotDegradeTheNode() {
        for (int i = 0; i < 30; i++) {
            calls.call(
                    ConsistencyLevel.STRONG, true, () -> CompletableFuture.failedFuture(new NoSuchKeyException("k")));
            cluster.run(1);
        }
        assertThat(cluster.modes(1)).isEmpty();
    }

    @Test
    void aRequestThatCannotBeMadeIsNotRemembered() {
        assertThatThrownBy(() -> calls.call(ConsistencyLevel.STRONG, true, () -> {
                    throw new IllegalArgumentException("an empty key");
                }))
                .hasMessage("an empty key");
        assertThat(calls.underWay()).isZero();
    }
}
