package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Warns once when the cluster denies background work for the client's credentials or permissions. No caller sees that
 * failure, and without the warning its consequences would look like those of an outage. Thread-safe.
 */
public final class DenialWarning {
    private final Log log;

    /** The latest denial since the work last succeeded, or null. */
    private final AtomicReference<String> cause = new AtomicReference<>();

    public DenialWarning(Log log) {
        this.log = log;
    }

    /**
     * Takes the outcome of an attempt. After a success, the next denial is a warning again.
     *
     * @param consequence what the application loses while the denial lasts
     * @param failure null if the attempt has succeeded
     */
    public void note(String consequence, Throwable failure) {
        if (failure == null) {
            cause.set(null);
        } else if (Futures.unwrap(failure) instanceof AccessDeniedException denial
                && cause.getAndSet(denial.getMessage()) == null) {
            log.warn(
                    "{}: {}; restore the user's access, or restart the client with valid credentials",
                    consequence,
                    denial.getMessage());
        }
    }

    /** Why the work is denied; empty if it was not denied since it last succeeded. */
    public Optional<String> cause() {
        return Optional.ofNullable(cause.get());
    }
}
