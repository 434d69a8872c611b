package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.bench.replication.ReplicationGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
@Tag("full")
class ContinuationLoopTest {
    private final ExecutorService service = Executors.newSingleThreadExecutor();
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicInteger most = new AtomicInteger();
    private final CompletableFuture<Void> windowIsFull = new CompletableFuture<>();
    private final AtomicInteger started = new AtomicInteger();

    @AfterEach
    void end() {
        service.shutdownNow();
    }

    private void start(ReplicationGroup.Completion completion) {
        most.accumulateAndGet(underWay.incrementAndGet(), Math::max);
        if (started.incrementAndGet() == 4) {
            windowIsFull.complete(null);
        }
        service.execute(() -> {
            windowIsFull.join();
            underWay.decrementAndGet();
            completion.done(null);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTINUATION", "VIRTUAL_THREADS"})
    void eachOperationThatIsOverStartsTheNext(ClosedLoop.Client client) throws Exception {
        ClosedLoop loop = ClosedLoop.of(client, 4);
        for (int i = 0; i < 1000; i++) {
            loop.operate(this::start, Latencies.current());
        }
        loop.drain();
        assertThat(started).hasValueGreaterThanOrEqualTo(1000);
        assertThat(most).hasValue(4);
        assertThat(underWay).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTINUATION", "VIRTUAL_THREADS"})
    void aFailureEndsTheMeasurement(ClosedLoop.Client client) {
        ClosedLoop loop = ClosedLoop.of(client, 1);
        assertThatThrownBy(() -> loop.operate(
                        completion -> completion.done(new IllegalStateException("no leader")), Latencies.current()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("an operation failed")
                .hasMessageContaining("no leader");
    }
}
