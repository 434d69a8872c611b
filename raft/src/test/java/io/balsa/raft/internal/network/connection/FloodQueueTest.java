package io.balsa.raft.internal.network.connection;

import static io.balsa.raft.internal.network.connection.FloodQueue.SHARE_NANOS;
import static io.balsa.raft.internal.network.connection.FloodQueue.SIGN_NANOS;
import static io.balsa.raft.internal.network.connection.ReadQuota.ROUND_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class FloodQueueTest {
    private long nowNanos;
    private final Deque<Runnable> nextRound = new ArrayDeque<>();
    private final FloodQueue queue = new FloodQueue(() -> nowNanos, nextRound::add);
    private final List<String> resumed = new ArrayList<>();
    private final List<String> signs = new ArrayList<>();

    @Test
    void floodsThatFitIntoTheirRoundsNeverPause() {
        for (int i = 0; i < 3; i++) {
            assertThat(pauses("a", ROUND_NANOS / 2)).isFalse();
            assertThat(pauses("b", ROUND_NANOS / 2)).isFalse();
            round();
        }

        assertThat(nextRound).isEmpty();
    }

    @Test
    void aRoundResumesItsShareInTheOrderOfThePauses() {
        pauseAfterALongRound("a", "b", "c");

        round();
        assertThat(resumed).containsExactly("a", "b");

        assertThat(pauses("a", 1)).as("while another one waits").isTrue();
        round();
        assertThat(resumed).containsExactly("a", "b", "c", "a");

        assertThat(pauses("a", SHARE_NANOS)).as("once none waits").isFalse();
    }

    @Test
    void aTurnThatIsLongerThanTheShareResumesToo() {
        assertThat(pauses("a", 100 * ROUND_NANOS)).isTrue();

        round();

        assertThat(resumed).containsExactly("a");
    }

    @Test
    void onlyPausedConnectionsGetSignsOfLife() {
        pauseAfterALongRound("a", "b", "c", "d", "e", "f", "g");
        round();
        assertThat(signs).isEmpty();

        nowNanos += SIGN_NANOS;
        round();
        round();

        assertThat(signs).containsExactly("e", "f", "g");
    }

    private void pauseAfterALongRound(String... names) {
        assertThat(pauses("first", ROUND_NANOS)).isFalse();
        assertThat(names).allMatch(name -> pauses(name, SHARE_NANOS / 2));
    }

    private boolean pauses(String name, long turnNanos) {
        return queue.pauses(new FloodQueue.Flood(turnNanos, () -> resumed.add(name), () -> signs.add(name)));
    }

    private void round() {
        assertThat(nextRound).hasSize(1);
        nextRound.remove().run();
    }
}
