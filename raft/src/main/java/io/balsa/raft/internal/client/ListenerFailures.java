package io.balsa.raft.internal.client;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.Backoff;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Logs the failures of one listener, and sets the backoff after each. One thread at a time uses it. */
public final class ListenerFailures {
    private static final Log LOG = Log.of(ListenerFailures.class);
    private static final Backoff BACKOFF = Backoff.ofMillis(100, 10_000);

    /**
     * Only time resets the backoff. A delivery that succeeds does not, since a listener may accept each whole state and
     * throw on each change.
     */
    private static final long RESET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private int consecutive;
    private long lastNanos;

    /** Asks a listener whether its watch resumes. If the listener fails at that too, it does. */
    public static boolean resumes(BooleanSupplier question) {
        try {
            return question.getAsBoolean();
        } catch (RuntimeException | Error failure) {
            LOG.error("a listener failed to say whether its watch resumes, so it does", failure);
            return true;
        }
    }

    /**
     * Logs a failure, and returns the time until the watch delivers the whole state again.
     *
     * @param watch its name in messages
     */
    public long backoffNanos(String watch, Throwable failure, long nowNanos) {
        if (nowNanos - lastNanos > RESET_NANOS) {
            consecutive = 0;
        }
        lastNanos = nowNanos;
        if (consecutive == 0) {
            LOG.error("{}: the listener failed, and gets the whole state again", watch, failure);
        } else {
            LOG.error("{}: the listener failed again: {}", watch, failure.toString());
        }
        return BACKOFF.delayNanos(consecutive++);
    }
}
