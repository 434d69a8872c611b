package io.balsa.spring.internal.held;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One leadership of this process, with the threads that run its work. Thread-safe. */
public final class Term implements Held {
    private static final long LONGEST_WAIT_NANOS = TimeUnit.DAYS.toNanos(365);

    private final LockLease lease;
    private final Works works = new Works();
    // Guarded by this.
    private boolean isOver;

    Term(LockLease lease) {
        this.lease = lease;
    }

    @Override
    public LockLease lease() {
        return lease;
    }

    @Override
    public synchronized Optional<Permit> permit() {
        return isOver()
                ? Optional.empty()
                : Optional.of(new Permit(
                        this,
                        works,
                        () -> CompletableFuture.completedFuture(null),
                        () -> new LockLostException(lease.key())));
    }

    /**
     * Begins work on the calling thread, which is interrupted when the leadership ends.
     *
     * @return the work, which the caller closes at its end; null if the leadership has ended
     */
    public synchronized Works.Work begin() {
        return isOver() ? null : works.begin();
    }

    /** The threads that work as the leader. */
    List<Thread> threads() {
        return works.threads();
    }

    /** Whether the leadership has ended, or its work must end. */
    public synchronized boolean isOver() {
        return isOver || !lease.isValid();
    }

    /** Interrupts the work of this leadership, and lets no other work begin. */
    // The close of the election waits for the grace period.
    @SuppressWarnings("FutureReturnValueIgnored")
    synchronized void end() {
        isOver = true;
        if (isStillHeld()) {
            works.interruptForClose(_ -> false);
        } else {
            works.interrupt();
        }
    }

    /** Waits until the work of this leadership has ended. The next leader must not begin before. */
    void awaitEnd() throws InterruptedException {
        works.awaitEnd(LONGEST_WAIT_NANOS);
    }
}
