package io.balsa.spring;

import io.balsa.lock.LockLease;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import java.util.List;

/** The lock under which the calling thread runs, because of {@link BalsaLock} or {@link LeaderOnly}. */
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
}
