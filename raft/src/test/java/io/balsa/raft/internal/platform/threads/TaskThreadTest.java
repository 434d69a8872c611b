package io.balsa.raft.internal.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "saturated, 22, 0, 10",
        "one busy group, 1, 0, 0",
        "timers that go off together, 22, 50, 0",
        "bursts between sleeps, 200, 5000, 0"
    })
    void driversCountAsQueuedForTheShareOfTimeThatTheyWait(String host, int count, long sleepMillis, long queued) {
        List<Sleeper> drivers = busyDrivers(count);
        pass(drivers, 300, sleepMillis);
        assertThat(drivers.get(0).slot.queuedDrivers()).as(host).isEqualTo(queued);
    }

    @Test
    void aSleepEndsTheLoad() {
        List<Sleeper> drivers = busyDrivers(22);
        pass(drivers, 300, 0);
        pass(drivers.subList(0, 1), 1, 2_000);
        assertThat(drivers.get(0).slot.queuedDrivers()).isZero();
    }

    private List<Sleeper> busyDrivers(int count) {
        List<Sleeper> drivers =
                Stream.generate(() -> new Sleeper(TaskKind.DRIVER)).limit(count).toList();
        drivers.forEach(driver -> driver.turnNanos = 100_000);
        return drivers;
    }

    private void pass(List<Sleeper> signalled, int times, long sleepMillis) {
        for (int i = 0; i < times; i++) {
            now += TimeUnit.MILLISECONDS.toNanos(sleepMillis);
            signalled.forEach(task -> task.slot.signal());
            thread.giveTurns();
        }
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
