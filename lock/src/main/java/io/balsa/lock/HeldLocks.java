package io.balsa.lock;

import io.balsa.statemachine.session.Registration;

/** The locks under which the work of {@link DistributedLock#withLock} runs. The loss of one counts as the loss of all. Thread-safe. */
public interface HeldLocks {
    /**
     * The fencing token of the only key.
     *
     * @throws IllegalStateException if there are several keys
     * @throws UnsupportedCapabilityException without {@link Capability#FENCING}
     */
    long token();

    /**
     * The lease of a key, for its token, a fence or a transaction's condition. Don't release it.
     *
     * @throws IllegalArgumentException if the key is not one of these locks
     */
    LockLease lease(String key);

    /** Whether all locks are still held. Local and cheap, like {@link LockLease#isValid}. */
    boolean isValid();

    /**
     * Calls a listener once, on another thread, when the work must stop: a lock is lost, the maximum hold time has passed, or the
     * {@link DistributedLock} is closed. That may have happened already.
     *
     * @return removes the listener; you may ignore it
     */
    Registration onLost(Runnable listener);
}
