package io.balsa.raft.internal.port;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** The clocks of a machine that a test suspends, also between two looks at them. Thread-safe. */
final class SuspendableMachine {
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private long awakeNanos = -1_000_003;
    private long suspendedNanos;
    private long wallNanos = TimeUnit.DAYS.toNanos(20_000);
    private long bootNanos = TimeUnit.DAYS.toNanos(3) + 7_654_321;
    private boolean tellsUptime = true;
    private long readings;
    private long readingsUntilSuspension = Long.MAX_VALUE;
    private long nextSuspensionNanos;

    SystemClock clock() {
        return new SystemClock(this::nanoTime, this::wallMillis, this::uptime);
    }

    /** A system that is not Linux. */
    synchronized void hideUptime() {
        tellsUptime = false;
    }

    synchronized void pass(long nanos) {
        awakeNanos += nanos;
        wallNanos += nanos;
        bootNanos += nanos;
    }

    synchronized void suspend(long nanos) {
        suspend(nanos, nanos);
    }

    /** @param countedNanos for how long the kernel thinks that it was */
    synchronized void suspend(long nanos, long countedNanos) {
        suspendedNanos += nanos;
        wallNanos += countedNanos;
        bootNanos += countedNanos;
    }

    /** Suspends it when its clocks have been read so many times more. */
    synchronized void suspendAfter(int moreReadings, long nanos) {
        readingsUntilSuspension = readings + moreReadings;
        nextSuspensionNanos = nanos;
    }

    synchronized void setWallClock(long byNanos) {
        wallNanos += byNanos;
    }

    /** All time that there was, by a clock that nothing stops. */
    synchronized long trueNanos() {
        return awakeNanos + suspendedNanos;
    }

    private synchronized void read() {
        if (readings++ == readingsUntilSuspension) {
            suspend(nextSuspensionNanos);
        }
        pass(30);
    }

    private synchronized long nanoTime() {
        read();
        return awakeNanos;
    }

    private synchronized long wallMillis() {
        read();
        return wallNanos / NANOS_PER_MILLI;
    }

    private synchronized OptionalLong uptime() {
        read();
        return tellsUptime
                ? OptionalLong.of(bootNanos / Uptime.GRAIN_NANOS * Uptime.GRAIN_NANOS)
                : OptionalLong.empty();
    }
}
