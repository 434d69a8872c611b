package io.balsa.raft.internal.port;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.port.Clock;
import java.io.File;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The machine's monotonic clock, {@link System#nanoTime}, which also knows for how long the machine was suspended. All that
 * measures a lease or a time to live goes by it.
 *
 * <p>{@code nanoTime} stands still while a machine with Linux or macOS is suspended, and the wall clock has jumped forward when it
 * wakes up. So each reading compares the two, which is cheap. When they have moved apart, the machine was suspended or the wall
 * clock was set, and {@link Uptime} says which, before the caller gets the reading. Where the system does not tell, a jump
 * forward counts as a suspension, since a lease that ends early does less harm than one that is believed in too long. A jump back
 * counts as nothing.
 *
 * <p>It can't see what no clock of the machine shows: that a virtual machine was stopped together with its clocks.
 *
 * <p>Thread-safe; a reading waits for others only when the clocks have moved apart.
 */
// The only class that may look at the wall clock: WallClockTest.
public final class SystemClock implements Clock {
    private static final Log LOG = Log.of(SystemClock.class);
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    /** The wall clock of some systems goes on in steps of up to 16 ms. No machine falls asleep and wakes up in less than this. */
    private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * By how much less than a suspension lasted Linux may count. Where no better clock goes on meanwhile it takes the length from
     * one of whole seconds, and moves it by less than two to make up for such errors before.
     */
    private static final long KERNEL_ERROR_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Two clocks are read one after the other. The thread may be held up in between, but hardly each time. */
    private static final int READINGS = 4;

    /** The only one that is needed. */
    public static final SystemClock INSTANCE =
            new SystemClock(System::nanoTime, System::currentTimeMillis, new Uptime(new File("/proc/uptime"))::read);

    private final LongSupplier nanoTime;
    private final LongSupplier wallMillis;
    private final Supplier<OptionalLong> uptime;
    private volatile Compared compared;

    /** By how much the uptime is ahead of {@code nanoTime}, as exactly as its grain tells. */
    private record Range(long least, long most) {
        long width() {
            return most - least;
        }
    }

    /**
     * The clocks at one moment.
     *
     * @param nanos {@code nanoTime}
     * @param wallNanos by how much the wall clock is ahead of it
     * @param uptime null if the system does not tell
     */
    private record Look(long nanos, long wallNanos, Range uptime) {}

    /**
     * How the clocks stood to each other when they were last compared.
     *
     * @param wallNanos by how much the wall clock was ahead of {@code nanoTime}
     * @param uptime null if the system does not tell
     */
    private record Compared(long wallNanos, Range uptime, Suspensions suspensions) {}

    /**
     * A clock over those of a machine.
     *
     * @param uptime nanoseconds since the machine started, with its suspensions and rounded down to {@link Uptime#GRAIN_NANOS};
     *     empty if unknown. Called by one thread at a time
     */
    SystemClock(LongSupplier nanoTime, LongSupplier wallMillis, Supplier<OptionalLong> uptime) {
        this.nanoTime = nanoTime;
        this.wallMillis = wallMillis;
        this.uptime = uptime;
        // The wall clock first: a suspension in between is then found by the next reading.
        long wallNanos = wallAhead();
        compared = new Compared(wallNanos, uptimeAhead(), Suspensions.NONE);
    }

    @Override
    public long nanoTime() {
        long before = compared.wallNanos;
        // In this order: of a suspension in between the wall clock tells, and one that comes later comes after this
        // reading.
        long nanos = nanoTime.getAsLong();
        long ahead = wallMillis.getAsLong() * NANOS_PER_MILLI - nanos;
        return Math.abs(ahead - before) <= TOLERANCE_NANOS ? nanos : compareAnew();
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        return laterNanos - earlierNanos + compared.suspensions.nanosBetween(earlierNanos, laterNanos);
    }

    /** The time of day, for people to read. It may jump in both directions, so nothing may be decided by it. */
    public Instant timeOfDay() {
        return Instant.ofEpochMilli(wallMillis.getAsLong());
    }

    /** Finds out why the clocks have moved apart. All other readings wait for it. */
    private long compareAnew() {
        long suspendedNanos;
        Look look;
        synchronized (this) {
            Compared before = compared;
            look = look();
            if (Math.abs(look.wallNanos - before.wallNanos) <= TOLERANCE_NANOS) {
                // The thread was held up between the two clocks, or another was faster.
                return look.nanos;
            }
            suspendedNanos = suspendedNanos(before, look.wallNanos, look.uptime);
            compared = new Compared(
                    look.wallNanos,
                    look.uptime,
                    suspendedNanos > 0 ? before.suspensions.with(look.nanos, suspendedNanos) : before.suspensions);
        }
        if (suspendedNanos > 0) {
            LOG.info(
                    "this machine was suspended for up to {} s; leases, locks and sessions whose time is over are lost",
                    TimeUnit.NANOSECONDS.toSeconds(suspendedNanos) + 1);
        }
        return look.nanos;
    }

    /**
     * Looks at all clocks of one moment: again if the machine was suspended meanwhile. Else a suspension could count as over by a
     * reading that came before it.
     */
    private Look look() {
        while (true) {
            long wallBefore = wallAhead();
            long nanos = nanoTime.getAsLong();
            long wallNanos = wallAhead();
            Range uptimeNanos = uptimeAhead();
            if (Math.abs(wallNanos - wallBefore) <= TOLERANCE_NANOS
                    && Math.abs(wallAhead() - wallNanos) <= TOLERANCE_NANOS) {
                return new Look(nanos, wallNanos, uptimeNanos);
            }
        }
    }

    /** For how long the machine was suspended at most; 0 if it was not. */
    private static long suspendedNanos(Compared before, long wallNanos, Range uptimeNanos) {
        long jump = wallNanos - before.wallNanos;
        if (before.uptime == null || uptimeNanos == null) {
            return jump > 0 ? jump + NANOS_PER_MILLI : 0;
        }
        long least = uptimeNanos.least - before.uptime.most;
        long most = uptimeNanos.most - before.uptime.least;
        boolean maybe = jump > 0 && jump <= most;
        return least > 0 || maybe ? most + KERNEL_ERROR_NANOS : 0;
    }

    private long wallAhead() {
        long ahead = Long.MAX_VALUE;
        for (int i = 0; i < READINGS; i++) {
            long nanos = nanoTime.getAsLong();
            ahead = Math.min(ahead, wallMillis.getAsLong() * NANOS_PER_MILLI - nanos);
        }
        return ahead;
    }

    private Range uptimeAhead() {
        Range closest = null;
        for (int i = 0; i < READINGS; i++) {
            long before = nanoTime.getAsLong();
            OptionalLong read = uptime.get();
            long after = nanoTime.getAsLong();
            if (read.isEmpty()) {
                return null;
            }
            Range range = new Range(read.getAsLong() - after, read.getAsLong() + Uptime.GRAIN_NANOS - before);
            // One reading, not what several have in common: the machine may be suspended between them.
            if (closest == null || range.width() < closest.width()) {
                closest = range;
            }
        }
        return closest;
    }
}
