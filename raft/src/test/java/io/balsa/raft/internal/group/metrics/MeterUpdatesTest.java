package io.balsa.raft.internal.group.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MeterUpdatesTest {
    private final List<Runnable> timers = new ArrayList<>();
    private final List<String> updated = new ArrayList<>();
    private final MeterUpdates updates = new MeterUpdates(round -> {
        timers.add(round);
        return () -> timers.remove(round);
    });

    private Runnable add(String owner) {
        return updates.add(() -> updated.add(owner));
    }

    private void runRound() {
        assertThat(timers).hasSize(1);
        timers.removeFirst().run();
    }

    @Test
    void allOwnersShareOneTimerThatEndsWithTheLast() {
        Runnable removeFirst = add("a");
        Runnable removeSecond = add("b");
        runRound();
        removeFirst.run();
        runRound();
        removeSecond.run();
        assertThat(timers).isEmpty();

        add("c");
        runRound();
        assertThat(updated).containsExactly("a", "b", "b", "c");
    }

    @Test
    void anOwnerThatFailsStopsNoOther() {
        updates.add(() -> {
            throw new AssertionError("planted");
        });
        add("a");
        runRound();
        runRound();
        assertThat(updated).containsExactly("a", "a");
    }

    @Test
    void neitherALateRoundNorAnOwnerThatComesDuringOneAddsATimer() {
        Runnable remove = add("a");
        Runnable late = timers.getFirst();
        remove.run();
        updates.add(() -> add("b"));

        late.run();

        assertThat(timers).hasSize(1);
    }
}
