package io.balsa.raft.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(10, 1_000);

    @Test
    void delaysDoubleUpToTheMaximum() {
        assertThat(IntStream.range(-1, 9).mapToLong(backoff::delayNanos))
                .containsExactly(10L, 10L, 20L, 40L, 80L, 160L, 320L, 640L, 1_000L, 1_000L);
    }

    @Test
    void noNumberOfRetriesOverflows() {
        Backoff unbounded = backoff.upTo(Long.MAX_VALUE);
        assertThat(IntStream.range(0, 200).mapToLong(unbounded::delayNanos))
                .isSorted()
                .endsWith(Long.MAX_VALUE);
        assertThat(backoff.delayNanos(Integer.MAX_VALUE)).isEqualTo(1_000);
    }

    @Test
    void jitterSpreadsADelayOverItsUpperHalf() {
        SplittableRandom random = new SplittableRandom(1);
        assertThat(IntStream.range(0, 1_000).mapToLong(i -> backoff.jitteredNanos(2, random)))
                .allMatch(nanos -> nanos >= 20 && nanos <= 40)
                .contains(20L, 39L);
    }
}
