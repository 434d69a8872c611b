package io.balsa.lock.internal.observers;

import io.balsa.lock.LockLease;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.statemachine.session.Registration;

/**
 * A lease that a close makes invalid, to tell its work to stop. The lock stays held while the close waits for that
 * work.
 */
public interface StoppableLease {
    /** Whether the lease is valid, or is invalid only because of a close that has not yet begun to release it. */
    boolean isStillHeld();

    /** Interrupts work on a virtual thread at a loss, and at a close after its {@link WorkInterrupter#GRACE}. */
    Registration addVirtualWork(WorkInterrupter work);

    /** Like {@link #isStillHeld()}, for any lease. */
    static boolean isStillHeld(LockLease lease) {
        return lease instanceof StoppableLease stoppable ? stoppable.isStillHeld() : lease.isValid();
    }

    /** Interrupts the work when it must stop, until the result is closed. */
    static Registration interruptOnLoss(LockLease lease, WorkInterrupter work) {
        return work.thread().isVirtual() && lease instanceof StoppableLease stoppable
                ? stoppable.addVirtualWork(work)
                : lease.onLost(Urgent.task(work::interrupt));
    }
}
