package io.balsa.raft.internal.client;

import io.balsa.raft.internal.base.logging.Log;
import java.time.Duration;

/** Schedules the next delivery to a listener of a current state that has thrown, after a backoff. Thread-safe. */
public final class Redelivery {
    private static final Log LOG = Log.of(Redelivery.class);

    private final String subject;
    private final Runnable again;
    private final ListenerFailures failures = new ListenerFailures();

    /** Cancels the scheduled delivery; null if there is none. Guarded by this, like the other mutable state. */
    private Runnable cancel;

    private boolean isClosed;

    /**
     * @param subject what the listener follows, for the log
     * @param again delivers what the listener has missed. It runs on a thread where it may block
     */
    public Redelivery(String subject, Runnable again) {
        this.subject = subject;
        this.again = again;
    }

    /** Logs a failure of the listener. Further failures share the delivery that it schedules. */
    public synchronized void failed(Throwable failure) {
        if (isClosed) {
            LOG.error("{}: the listener failed", subject, failure);
        } else if (cancel == null) {
            long delayNanos = failures.backoffNanos(subject, failure, System.nanoTime());
            cancel = ApplicationThreads.schedule(Duration.ofNanos(delayNanos), this::deliver);
        } else {
            LOG.debug("{}: the listener failed during its backoff", subject, failure);
        }
    }

    private void deliver() {
        synchronized (this) {
            cancel = null;
            if (isClosed) {
                return;
            }
        }
        again.run();
    }

    /** Schedules no further delivery. */
    public synchronized void close() {
        isClosed = true;
        if (cancel != null) {
            cancel.run();
        }
    }
}
