package io.balsa.lock;

import io.balsa.raft.internal.client.Durations;
import java.time.Duration;

/** A lock was not free in time. */
public final class LockNotAcquiredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LockNotAcquiredException(String key, Duration wait) {
        super(message(key, wait));
    }

    LockNotAcquiredException(String key, Duration wait, String hint) {
        super(message(key, wait) + " (" + hint + ")");
    }

    private LockNotAcquiredException(String message) {
        super(message);
    }

    /** This failure, for a method whose only duration is easily mistaken for a wait. */
    LockNotAcquiredException withoutWait(String method) {
        return new LockNotAcquiredException(getMessage() + " (the duration in " + method
                + "(key, ttl) is the TTL, not a wait; " + method + "(key, ttl, wait) waits)");
    }

    private static String message(String key, Duration wait) {
        return wait.isZero()
                ? "the lock '" + key + "' is held by another; wait for it, or try later"
                : "the lock '" + key + "' was not free within " + Durations.toMillis(wait)
                        + " ms; wait longer, or try later";
    }
}
