package io.balsa.raft.internal.assembly;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.port.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Warns of delays that make a node slow, at most once a minute. Called by one thread. */
final class DelayWarning implements LongConsumer {
    private static final Log LOG = Log.of(DelayWarning.class);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;
    private final long fromNanos;
    private final String what;
    private final String wayOut;
    private boolean hasWarned;
    private long warnedNanos;
    private int untold;
    private long longestNanos;

    /**
     * @param fromNanos shorter delays are usual
     * @param what was late, for example {@code node n1: a sync of the log in /data}
     * @param wayOut the consequence, and what to do
     */
    DelayWarning(Clock clock, long fromNanos, String what, String wayOut) {
        this.clock = clock;
        this.fromNanos = fromNanos;
        this.what = what;
        this.wayOut = wayOut;
    }

    @Override
    public void accept(long nanos) {
        if (nanos < fromNanos) {
            return;
        }
        untold++;
        longestNanos = Math.max(longestNanos, nanos);
        long now = clock.nanoTime();
        if (hasWarned && now - warnedNanos < QUIET_NANOS) {
            return;
        }
        LOG.warn(
                "{} took {} ms{}. {}",
                what,
                TimeUnit.NANOSECONDS.toMillis(longestNanos),
                untold == 1 ? "" : ", the longest of " + untold + " such delays since the last warning",
                wayOut);
        hasWarned = true;
        warnedNanos = now;
        untold = 0;
        longestNanos = 0;
    }
}
