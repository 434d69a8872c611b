package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReclaimerTest {
    private long nowNanos;
    private final Reclaimer reclaimer = new Reclaimer(1_000, () -> nowNanos, () -> {});
    private final List<String> asked = new ArrayList<>();

    /** Adds a group whose release hangs. */
    private void add(String name, long bytes) {
        Runnable unused = reclaimer.add(name, () -> bytes, () -> {
            asked.add(name);
            return new CompletableFuture<>();
        });
    }

    @Test
    void anIdleGroupReleasesBeforeALargerBusyOne() {
        add("idle", 300);
        add("empty", 0);
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        add("large", 500);
        reclaimer.doWork();
        assertThat(asked).isEmpty();
        assertThat(reclaimer.idleNanos()).isEqualTo(Long.MAX_VALUE);

        add("small", 400);
        reclaimer.doWork();

        assertThat(asked).containsExactly("idle", "large");
    }

    @Test
    void noGrowthBeyondABoundGoesUnnoticed() {
        for (long first = 0; first <= 900; first++) {
            Reclaimer bounded = new Reclaimer(Reclaimer.limitToRestWithin(900), () -> nowNanos, () -> {});
            int releases = 0;
            for (long bytes : List.of(first, 901 - first)) {
                Runnable unused = bounded.add(new Object(), () -> bytes, CompletableFuture::new);
                releases += bounded.doWork();
            }
            assertThat(releases).as("after a check at %d bytes", first).isPositive();
        }
    }

    @Test
    void aReleaseThatMeetsAFullHeapIsRetried() {
        Runnable unused = reclaimer.add("large", () -> 2_000, () -> {
            asked.add("large");
            throw new OutOfMemoryError("simulated");
        });
        reclaimer.doWork();

        nowNanos += reclaimer.idleNanos();
        reclaimer.doWork();

        assertThat(asked).hasSize(2);
    }

    @Test
    void groupsThatHangOnlyDelayTheOthersAndAreNotAskedAgain() {
        IntStream.range(0, 25).forEach(i -> add("g" + i, 100));
        reclaimer.doWork();
        reclaimer.doWork();
        assertThat(asked).hasSize(Reclaimer.MAX_RELEASING);

        for (int i = 0; i < 3; i++) {
            nowNanos += Reclaimer.HUNG_NANOS;
            reclaimer.doWork();
        }

        assertThat(asked).hasSize(20).doesNotHaveDuplicates();
        assertThat(reclaimer.idleNanos()).isEqualTo(Long.MAX_VALUE);
    }
}
