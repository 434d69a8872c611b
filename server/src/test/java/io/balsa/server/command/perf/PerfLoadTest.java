package io.balsa.server.command.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The load generator, in virtual time. */
class PerfLoadTest {
    private final List<PerfLoad.Result> progress = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private int calls;

    /** Runs for 10 s, and stops after 20 s. */
    private PerfLoad.Result run(int rate, PerfLoad.Operation operation) {
        return new PerfLoad(rate, Duration.ofSeconds(10), () -> now.toNanos(), nanos -> now = now.plusNanos(nanos))
                .run(operation, () -> now.toSeconds() >= 20, progress::add);
    }

    private CompletableFuture<?> respondAfter(long millis, Runnable responded) {
        now = now.plusMillis(millis);
        return CompletableFuture.runAsync(responded, Runnable::run);
    }

    @Test
    void aStallCountsForEveryRequestThatWasDue() {
        PerfLoad.Result result = run(100, responded -> respondAfter(calls++ == 0 ? 1_000 : 2, responded));

        assertThat(result.completed()).isEqualTo(1_000);
        assertThat(result.perSecond()).isEqualTo(100);
        assertThat(result.p50().map(Duration::toMillis)).contains(2L);
        assertThat(result.p99().map(Duration::toMillis)).contains(920L);
        assertThat(progress).hasSize(9);
    }

    @Test
    void anOverloadReportsTheRateThatWasReached() {
        PerfLoad.Result result = run(100, responded -> respondAfter(200, responded));

        assertThat(result.perSecond()).isEqualTo(5);
        assertThat(result.unsent()).isEqualTo(945);
        assertThat(result.p99()).as("of 55 samples").isEmpty();
    }

    @Test
    void aClusterThatHangsGetsABoundedLoad() {
        assertThat(run(1_000, responded -> new CompletableFuture<>()).unsent())
                .isEqualTo(10_000 - PerfLoad.MAX_IN_FLIGHT);
    }

    @Test
    void failuresAreNoThroughput() {
        PerfLoad.Result result = run(1, responded -> {
            throw new IllegalStateException("call " + ++calls);
        });

        assertThat(result.failed()).isEqualTo(10);
        assertThat(result.perSecond()).isZero();
        assertThat(result.p50()).isEmpty();
        assertThat(result.firstFailure().orElseThrow()).hasMessage("call 1");
    }
}
