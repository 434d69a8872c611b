package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.SessionlessClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client without a session while its cluster fails or changes, in virtual time. */
class StateClientFaultsTest {
    private static final long LONGEST_REQUEST_MILLIS = 60_000;

    private final VirtualTime time = new VirtualTime();
    private final VirtualCluster cluster = new VirtualCluster(time);
    private StateClient client;

    @BeforeEach
    void connect() {
        client = new SessionlessClient(
                ClientSession.onDemand(cluster.client(), () -> {}, SessionOptions.defaults(), time));
    }

    private <T> T result(CompletableFuture<T> request) {
        time.advanceUntil(request::isDone, LONGEST_REQUEST_MILLIS);
        return request.getNow(null);
    }

    private void put(String value) {
        assertThat(result(client.keyValues().putAsync("key", value.getBytes(StandardCharsets.UTF_8))))
                .isNotNull();
    }

    private String read(ReadConsistency consistency) {
        return result(client.keyValues().getAsync("key", consistency))
                .orElseThrow()
                .text();
    }

    private void setUpAgain() {
        cluster.stop();
        time.advance(1_000);
        cluster.wipe();
        cluster.start();
    }

    private void putSome() {
        for (int i = 0; i < 20; i++) {
            put("old");
        }
    }

    @Test
    void aClosedClientWritesNothing() {
        client.close();

        CompletableFuture<?> late = client.keyValues().putAsync("key", new byte[1]);
        time.advanceUntil(late::isDone, LONGEST_REQUEST_MILLIS);

        assertThatThrownBy(late::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("put 'key'")
                .hasMessageContaining("is closed");
        assertThat(cluster.commands()).isEmpty();
    }

    @Test
    void closingWaitsForAReleaseThatIsUnderWay() {
        ClientSession session = ClientSession.onDemand(cluster.client(), () -> {}, SessionOptions.defaults(), time);
        StateClient gateway = new SessionlessClient(session);
        LockRequest lock = LockRequest.exclusive("lease", Duration.ofMinutes(10));
        LockId id = result(gateway.acquireLockAsync(lock, Optional.empty()))
                .orElseThrow()
                .id();
        cluster.cutOff(true);
        CompletableFuture<Boolean> release = gateway.releaseLockAsync(id);
        CompletableFuture<Void> closed = session.closeAsync();
        time.advance(100);
        assertThat(closed).isNotDone();

        cluster.cutOff(false);
        time.advanceUntil(closed::isDone, LONGEST_REQUEST_MILLIS);
        assertThat(result(release)).isTrue();
        assertThat(result(client.lockAsync("lease")).isHeld()).isFalse();
    }

    @Test
    void closingWaitsForAWriteInFlightUntilTheRequestTimeout() {
        ClientSession session = ClientSession.onDemand(cluster.client(), () -> {}, SessionOptions.defaults(), time);
        cluster.losesAnswers(true);
        CompletableFuture<?> write = session.keyValues().putAsync("key", new byte[1]);

        CompletableFuture<Void> closed = session.closeAsync();
        time.advance(1);
        assertThat(List.of(write, closed)).noneMatch(CompletableFuture::isDone);
        time.advanceUntil(closed::isDone, LONGEST_REQUEST_MILLIS);

        assertThat(closed).isCompleted();
        assertThatThrownBy(() -> write.getNow(null)).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void anInterruptedThreadWritesNothing() {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> client.counters().add("jobs", 1))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("interrupted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(cluster.commands()).isEmpty();
    }

    /** Without a leader the server may never get what it lacks. */
    @Test
    void aLocalReadIsAnsweredByAServerThatLacksWhatTheClientHasRead() {
        put("new");
        assertThat(read(ReadConsistency.LOCAL)).isEqualTo("new");
        cluster.wipe();

        CompletableFuture<Optional<KeyValue>> old = client.keyValues().getAsync("key", ReadConsistency.LOCAL);
        time.advance(1);

        assertThat(old).isCompletedWithValue(Optional.empty());
    }

    @Test
    void readsGoOnAfterAWriteToAClusterThatWasSetUpAgain() {
        putSome();
        setUpAgain();

        put("new");

        assertThat(read(ReadConsistency.SESSION)).isEqualTo("new");
        assertThat(read(ReadConsistency.LOCAL)).isEqualTo("new");
    }

    @Test
    void readsGoOnAfterALinearizableReadOfAClusterThatWasSetUpAgain() {
        putSome();
        setUpAgain();

        assertThat(result(client.keyValues().getAsync("key", ReadConsistency.LINEARIZABLE)))
                .isEmpty();

        assertThat(result(client.keyValues().getAsync("key", ReadConsistency.SESSION)))
                .isEmpty();
        assertThat(result(client.keyValues().getAsync("key", ReadConsistency.LOCAL)))
                .isEmpty();
    }

    /** The first one fails, since it waits for an index of the old log. */
    @Test
    void aClientThatOnlyReadsWhatItHasSeenFindsOutThatTheClusterWasSetUpAgain() {
        putSome();
        setUpAgain();

        CompletableFuture<?> first = client.keyValues().getAsync("key", ReadConsistency.SESSION);
        time.advanceUntil(first::isDone, LONGEST_REQUEST_MILLIS);

        assertThat(first).isCompletedExceptionally();
        assertThat(result(client.keyValues().getAsync("key", ReadConsistency.SESSION)))
                .isEmpty();
    }

    @Test
    void aWatchBeginsWithANewListWhenTheClusterWasSetUpAgain() {
        putSome();
        List<Long> lists = new ArrayList<>();
        client.watchServices(Services.ALL, new ServiceConsumer(list -> lists.add(list.index()), event -> {}));
        time.advance(1_000);
        assertThat(lists).hasSize(1);
        setUpAgain();

        time.advance(60_000);

        assertThat(lists).hasSize(2);
        assertThat(lists.get(1)).isLessThan(lists.get(0));
    }
}
