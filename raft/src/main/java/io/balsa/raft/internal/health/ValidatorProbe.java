package io.balsa.raft.internal.health;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ObjLongConsumer;

/**
 * Tells a slow validator from a slow command. Followers have no figure of their own, so a leader whose validator delays commands names one in its
 * report. They validate that entry too, and report whether they were much faster. Thread-safe.
 */
public final class ValidatorProbe {
    /** Shorter calls differ by chance, and a shorter delay is not worth an election. */
    private static final long MIN_CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long the leader took to validate the command at an index. */
    public record Sample(long index, long nanos) {
        public static final Sample NONE = new Sample(0, 0);
    }

    private final AtomicReference<Sample> latest = new AtomicReference<>(Sample.NONE);
    private volatile ObjLongConsumer<byte[]> validator;
    private volatile boolean wasFaster;

    /** Sets what takes a command and the leader's nanoseconds, without blocking, and later calls {@link #compared}. */
    public void attach(ObjLongConsumer<byte[]> newValidator) {
        validator = newValidator;
    }

    /** Empty if this member has none. */
    public Optional<ObjLongConsumer<byte[]>> validator() {
        return Optional.ofNullable(validator);
    }

    /**
     * Notes a command of this leader. The last one of a period is the sample, since the slowest would be an outlier.
     *
     * @param delayNanos the call, and the wait for it
     */
    public void validated(long index, long callNanos, long delayNanos) {
        boolean isDelayed = callNanos >= MIN_CALL_NANOS && delayNanos >= MIN_DELAY_NANOS;
        latest.set(isDelayed ? new Sample(index, callNanos) : Sample.NONE);
    }

    /** Ends a period. */
    Sample sample() {
        return latest.getAndSet(Sample.NONE);
    }

    /** Notes how long this follower took for the leader's sample. */
    public void compared(long ownNanos, long leaderNanos) {
        wasFaster = ownNanos <= leaderNanos / Vitals.SLOW_FACTOR;
    }

    /** Drops the comparison, when it is outdated. */
    public void forget() {
        wasFaster = false;
    }

    boolean wasFaster() {
        return wasFaster;
    }
}
