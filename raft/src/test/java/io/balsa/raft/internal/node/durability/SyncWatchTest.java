package io.balsa.raft.internal.node.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.node.TestLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SyncWatchTest {
    private final TestLog log = new TestLog();
    private long nowNanos;
    /** Each reading of the clock is 7 ns after the one before. */
    private final SyncWatch syncs = new SyncWatch(() -> nowNanos += 7);

    @Test
    void tellsHowLongEachSyncTook() {
        List<Long> heard = new ArrayList<>();
        syncs.sync(log);
        // Without a listener it does not read the clock.
        assertThat(nowNanos).isZero();
        syncs.add(heard::add);
        syncs.sync(log);
        syncs.sync(log);
        assertThat(heard).containsExactly(7L, 7L);
    }

    @Test
    void aListenerThatFailsIsNotCalledAgainAndTheOthersAre() {
        List<Long> calls = new ArrayList<>();
        List<Long> heard = new ArrayList<>();
        syncs.add(nanos -> {
            calls.add(nanos);
            throw new IllegalStateException("the registry is closed");
        });
        syncs.add(heard::add);
        syncs.sync(log);
        syncs.sync(log);
        assertThat(calls).hasSize(1);
        assertThat(heard).hasSize(2);
    }
}
