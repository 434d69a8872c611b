package io.balsa.raft.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testrules.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a process may believe of its leases after its machine was suspended, or its wall clock was set. */
class SystemClockTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long HOUR = 3_600 * SECOND;

    /** By how much more than a suspension lasted may be counted for it. */
    private static final long EXCESS = 3 * SECOND + 21 * MILLI;

    private final SuspendableMachine machine = new SuspendableMachine();
    private final SystemClock clock = machine.clock();

    @ParameterizedTest
    @ValueSource(longs = {21 * MILLI, 400 * MILLI, 3 * SECOND, 100 * HOUR})
    @Tag("case-68")
    void theFirstReadingAfterASuspensionCountsIt(long suspendedNanos) {
        long sent = clock.nanoTime();
        machine.pass(5 * SECOND);
        machine.suspend(suspendedNanos);
        machine.pass(MILLI);
        assertThat(clock.nanosSince(sent))
                .isBetween(5 * SECOND + MILLI + suspendedNanos, 5 * SECOND + 2 * MILLI + suspendedNanos + EXCESS);

        long sentAfterwards = clock.nanoTime();
        machine.pass(SECOND);
        assertThat(clock.nanosSince(sentAfterwards)).isBetween(SECOND, SECOND + MILLI);
    }

    /** Many kernels take the length from a clock of whole seconds. */
    @Test
    void aSuspensionThatTheKernelCountsTooShortIsNotCountedTooShort() {
        long sent = clock.nanoTime();
        machine.suspend(10 * SECOND, 10 * SECOND - 2_999 * MILLI);
        assertThat(clock.nanosSince(sent)).isGreaterThanOrEqualTo(10 * SECOND);
    }

    @Test
    void manyShortSuspensionsAreNotOverlooked() {
        long sent = clock.nanoTime();
        for (int i = 0; i < 100; i++) {
            machine.suspend(7 * MILLI);
            machine.pass(MILLI);
            clock.nanoTime();
        }
        assertThat(clock.nanosSince(sent)).isGreaterThanOrEqualTo(780 * MILLI);
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR, 300 * MILLI, -300 * MILLI})
    @Tag("case-10")
    void settingTheWallClockChangesNothing(long stepNanos) {
        long sent = clock.nanoTime();
        for (int i = 1; i <= 10; i++) {
            machine.setWallClock(stepNanos);
            machine.pass(SECOND);
            assertThat(clock.nanosSince(sent)).isBetween(i * SECOND, i * SECOND + MILLI);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void aWallClockThatIsSetDuringASuspensionHidesNothing(long stepNanos) {
        long sent = clock.nanoTime();
        machine.suspend(10 * SECOND);
        machine.setWallClock(stepNanos);
        assertThat(clock.nanosSince(sent)).isBetween(10 * SECOND, 10 * SECOND + EXCESS);
    }

    @Test
    void whereTheSystemDoesNotTellAJumpForwardCountsAsSuspensionAndOneBackAsNothing() {
        machine.hideUptime();
        SystemClock guessing = machine.clock();
        long sent = guessing.nanoTime();
        machine.setWallClock(-HOUR);
        assertThat(guessing.nanosSince(sent)).isBetween(0L, MILLI);
        machine.suspend(10 * SECOND);
        assertThat(guessing.nanosSince(sent)).isBetween(10 * SECOND, 10 * SECOND + 3 * MILLI);
        machine.setWallClock(HOUR);
        assertThat(guessing.nanosSince(sent)).isBetween(HOUR, HOUR + 11 * SECOND);
    }

    @Test
    void aSystemThatTellsNoMoreIsNotTrustedMoreThanOneThatNeverDid() {
        long sent = clock.nanoTime();
        machine.hideUptime();
        machine.suspend(10 * SECOND);
        assertThat(clock.nanosSince(sent)).isGreaterThanOrEqualTo(10 * SECOND);
    }

    /** Whoever looks at the clock afterwards knows of it, at whatever moment it came; and nobody counts it twice. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSuspensionBetweenAnyTwoLooksAtTheClocksIsCountedOnce(boolean tellsUptime) {
        for (int first = 0; first < 30; first++) {
            for (int second = 0; second < 30; second++) {
                SuspendableMachine suspended = new SuspendableMachine();
                if (!tellsUptime) {
                    suspended.hideUptime();
                }
                suspended.suspendAfter(first, 40 * SECOND);
                SystemClock young = suspended.clock();
                long sent = young.nanoTime();
                long sentTrue = suspended.trueNanos();
                suspended.suspendAfter(second, 50 * SECOND);
                suspended.suspend(60 * SECOND);
                while (suspended.trueNanos() - sentTrue < 110 * SECOND) {
                    young.nanoTime();
                }
                assertThat(young.nanosSince(sent))
                        .as("suspended after %d readings, and after %d more", first, second)
                        .isBetween(110 * SECOND, 150 * SECOND + 3 * EXCESS);
            }
        }
    }

    @Test
    @Tag("random")
    void randomlyItNeverCountsLessThanThereWas() {
        long seed = TestSeeds.seed();
        Random random = new Random(seed);
        List<long[]> readings = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            switch (random.nextInt(8)) {
                case 0 -> machine.suspend(21 * MILLI + (long) (random.nextDouble() * 100 * SECOND));
                case 1 -> machine.suspendAfter(random.nextInt(20), 10 * SECOND);
                // In steps of 7 s, so that it never hides a suspension of 10 s.
                case 2 -> machine.setWallClock((random.nextInt(1_001) - 500) * 7L * SECOND);
                default -> machine.pass((long) (random.nextDouble() * SECOND));
            }
            long before = machine.trueNanos();
            long reading = clock.nanoTime();
            for (long[] earlier : readings) {
                assertThat(reading).isGreaterThan(earlier[0]);
                assertThat(clock.elapsedNanos(earlier[0], reading))
                        .as("seed %d, step %d", seed, i)
                        .isGreaterThanOrEqualTo(before - earlier[1]);
            }
            readings.add(new long[] {reading, machine.trueNanos()});
            if (readings.size() > 20) {
                readings.remove(random.nextInt(readings.size()));
            }
        }
    }

    @Test
    void whateverThreadsReadItOneThatReadsAfterASuspensionKnowsOfIt() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (int i = 0; i < 100; i++) {
                SuspendableMachine shared = new SuspendableMachine();
                SystemClock clocks = shared.clock();
                List<Future<?>> readers = new ArrayList<>();
                for (boolean suspends : new boolean[] {true, false, false, false}) {
                    readers.add(threads.submit(() -> readAndCompare(shared, clocks, suspends)));
                }
                for (Future<?> reader : readers) {
                    reader.get();
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void readAndCompare(SuspendableMachine machine, SystemClock clock, boolean suspends) {
        for (int round = 0; round < 50; round++) {
            long sent = clock.nanoTime();
            long sentTrue = machine.trueNanos();
            if (suspends) {
                machine.suspend(SECOND);
            }
            long laterTrue = machine.trueNanos();
            long later = clock.nanoTime();
            assertThat(later).isGreaterThan(sent);
            assertThat(clock.elapsedNanos(sent, later)).isGreaterThanOrEqualTo(laterTrue - sentTrue);
        }
    }

    @Test
    void theClockOfThisMachineGoesOnLikeNanoTime() {
        long sent = System.nanoTime();
        long reading = SystemClock.INSTANCE.nanoTime();
        long after = System.nanoTime();
        assertThat(reading).isBetween(sent, after);
        assertThat(SystemClock.INSTANCE.nanosSince(sent)).isGreaterThanOrEqualTo(after - sent);
    }
}
