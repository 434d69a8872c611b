package io.balsa.spring;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.PositionSaves;
import java.util.List;
import java.util.Objects;

/** The lock or leadership under which the calling thread runs. */
public final class CurrentLock {
    private CurrentLock() {}

    /**
     * The lease of the innermost method with {@link BalsaLock} or {@link LeaderOnly} that the calling thread runs. Its token is larger
     * than the tokens of all earlier holders, so the protected resource can refuse those. Do not close the lease. It is closed when the
     * method ends. Continuations of a future and operators of a publisher may run on other threads: call this method before them, or use
     * {@link ReactiveCurrentLock}. With several keys, it is the lease of the first in sorted order, whose token is valid only for that key.
     *
     * @throws IllegalStateException if the thread is in no such method
     */
    public static LockLease lease() {
        List<Held> held = HeldByThread.all();
        if (held.isEmpty()) {
            throw new IllegalStateException(
                    "this thread has no lock: call lease() within a method with @BalsaLock or"
                            + " @LeaderOnly, on the same thread; the method must be called through its bean, not from the same object");
        }
        return held.get(0).leases().get(0);
    }

    /**
     * Like {@link #lease()}, for one of the {@link BalsaLock#keys} of this method or its callers.
     *
     * @throws IllegalStateException if the thread does not run under this key
     */
    public static LockLease lease(String key) {
        return HeldByThread.leaseAmong(HeldByThread.all(), key);
    }

    /**
     * Runs an action that saves how far the calling thread's work has come, and lets its transactions commit even after
     * a close has told that work to stop. Any other transaction is rolled back then, since its result may be
     * incomplete. Call it within {@link DistributedLock#withLock}, or a method with {@link BalsaLock} or
     * {@link LeaderOnly}. Without a lock, it just runs the action.
     *
     * <pre>{@code
     * while (held.isValid()) {
     *     importNextRecord();
     * }
     * CurrentLock.savePosition(() -> positions.save(position));
     * }</pre>
     *
     * <p>The action must begin and commit its own transaction, on this thread. If it joins an enclosing one, it is
     * rolled back with that. So call this method between transactions, and save only progress that is committed.
     *
     * @throws LockLostException from the action's commit, which is rolled back, if the lock is lost, its maximum hold
     *     time has passed, or the close has stopped waiting for the work
     */
    public static void savePosition(Runnable action) {
        PositionSaves.run(Objects.requireNonNull(action, "action"));
    }
}
