package io.balsa.raft.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Which tasks get turns, on the test's own thread and clock. */
class TaskThreadTest {

    /** Overflows during the test. */
    private long now = Long.MAX_VALUE - 1_000;

    private final List<Sleeper> turns = new ArrayList<>();
    private final TaskThread thread = new TaskThread(() -> now) {
        @Override
        void wake() {}

        @Override
        boolean isCurrent() {
            return true;
        }
    };

    private final class Sleeper implements Task {
        final TaskSlot slot;
        long idleNanos = Long.MAX_VALUE;
        long sleptNanos;
        long turnNanos;

        Sleeper(TaskKind kind) {
            slot = new ThreadSlot(kind, thread, Optional.empty());
            slot.start(this, failure -> {
                throw new AssertionError(failure);
            });
        }

        @Override
        public int doWork() {
            turns.add(this);
            now += turnNanos;
            sleptNanos = now;
            return 0;
        }

        @Override
        public long idleNanos() {
            return idleNanos;
        }

        long untilDue() {
            return idleNanos == Long.MAX_VALUE ? idleNanos : idleNanos - (now - sleptNanos);
        }
    }

    @Test
    void driversGoFirstAndEachKindInTheOrderOfItsSignals() {
        Sleeper log = new Sleeper(TaskKind.LOG);
        Sleeper second = new Sleeper(TaskKind.DRIVER);
        Sleeper first = new Sleeper(TaskKind.DRIVER);
        thread.giveTurns();
        turns.clear();
        List.of(log, first, second, first).forEach(task -> task.slot.signal());
        assertThat(thread.giveTurns()).isEqualTo(Long.MAX_VALUE);
        assertThat(turns).containsExactly(first, second, log);
    }

    @Test
    void onlyDriversThatWaitForEachOtherCountAsQueued() {
        List<Sleeper> drivers = List.of(new Sleeper(TaskKind.DRIVER), new Sleeper(TaskKind.DRIVER));
        Sleeper log = new Sleeper(TaskKind.LOG);
        thread.giveTurns();
        drivers.forEach(driver -> driver.turnNanos = 100_000);
        log.turnNanos = 5_000_000;

        assertThat(queuedNanosWith(List.of(drivers.get(0), log))).isZero();
        assertThat(queuedNanosWith(drivers)).isBetween(49_000L, 51_000L);
        assertThat(queuedNanosWith(drivers.subList(0, 1))).isLessThan(1_000);
    }

    private long queuedNanosWith(List<Sleeper> busy) {
        for (int pass = 0; pass < 2_000; pass++) {
            busy.forEach(task -> task.slot.signal());
            thread.giveTurns();
        }
        return busy.get(0).slot.queuedNanos();
    }

    @Test
    void exactlyTheSignalledAndDueTasksRunWhileTimersMoveBothWays() {
        SplittableRandom random = new SplittableRandom(1);
        List<Sleeper> tasks = new ArrayList<>();
        while (tasks.size() < 30) {
            tasks.add(new Sleeper(TaskKind.DRIVER));
        }
        thread.giveTurns();
        for (int pass = 0; pass < 2_000; pass++) {
            now += random.nextInt(10);
            Sleeper signalled = tasks.get(random.nextInt(tasks.size()));
            signalled.idleNanos = random.nextInt(5) == 0 ? Long.MAX_VALUE : random.nextInt(1, 300);
            signalled.slot.signal();
            if (pass % 100 == 99) {
                signalled.slot.stop();
                tasks.remove(signalled);
            }
            List<Sleeper> due = tasks.stream()
                    .filter(task -> task.equals(signalled) || task.untilDue() <= 0)
                    .toList();
            turns.clear();
            long idle = thread.giveTurns();
            assertThat(turns).containsExactlyInAnyOrderElementsOf(due);
            assertThat(idle)
                    .isEqualTo(tasks.stream().mapToLong(Sleeper::untilDue).min().orElseThrow());
        }
    }
}
