package io.balsa.lock;

import io.balsa.lock.internal.observers.StoppableLease;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * One leadership of a {@link LastingCampaign}, as the lease that the listener gets. Releasing this lease resigns. The campaign
 * releases the lock itself later, when the listener has stopped the leader's work. Thread-safe.
 */
// A lock that can't be released ends with its TTL.
@SuppressWarnings("FutureReturnValueIgnored")
final class Leadership extends ForwardingLease implements StoppableLease {
    private static final Log LOG = Log.of(Leadership.class);

    /** Completed when the leadership is over: with true if this process resigned, false if the lock was lost. */
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    /** Completed when the listener has stopped the leader's work, its time for that is over, or the lock is lost. */
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** Completed when the lock is lost, also after a resignation. The next leader may then be at work. */
    private final CompletableFuture<Void> lost = new CompletableFuture<>();

    private final VirtualWork virtualWork = new VirtualWork();

    /** Whether a close has ended this leadership. It is set before {@link #over} is completed. */
    private volatile boolean isClosing;

    // Guarded by this.
    /** Interrupts the listener's method; null before its call. */
    private WorkInterrupter worker;

    private boolean wasTold;

    Leadership(LockLease lease) {
        super(lease);
    }

    /** Completed when the leadership is over: lost or resigned. */
    CompletableFuture<Boolean> over() {
        return over;
    }

    CompletableFuture<Void> stopped() {
        return stopped;
    }

    CompletableFuture<Void> lost() {
        return lost;
    }

    /** Lets the loss of the lock end the leadership from now on. */
    void begin() {
        lease.onLost(Urgent.task(() -> {
            // First, since the listener may react to the end with a close.
            lost.complete(null);
            stopped.complete(null);
            end(false);
            virtualWork.interrupt();
        }));
    }

    /** Releases the lock, so that the next leader can start. */
    void letGo() {
        lease.releaseAsync();
    }

    /** Whether the listener was called for this leadership. */
    synchronized boolean wasTold() {
        return wasTold;
    }

    /**
     * Ends the leadership of this process.
     *
     * @return false if it had ended before
     */
    boolean resign() {
        // A leadership that was lost just now has to end too.
        boolean didLead = isValid();
        return end(true) && didLead;
    }

    /**
     * Ends the leadership for a close. Further calls do nothing more.
     *
     * @param isResigned false if the lock is as good as lost, because the session is about to end
     * @return completes when no virtual thread is in its grace period any more
     */
    CompletableFuture<Void> endForClose(boolean isResigned) {
        if (!over.isDone()) {
            isClosing = true;
        }
        end(isResigned);
        return virtualWork.interruptForClose();
    }

    /** Ends the leadership and interrupts the listener's method, unless that method made this call. */
    private boolean end(boolean isResigned) {
        // Before the interrupt, because the listener's thread then checks this future for the reason.
        if (!over.complete(isResigned)) {
            return false;
        }
        synchronized (this) {
            if (worker != null && worker.thread() != Thread.currentThread()) {
                worker.interrupt();
            }
        }
        return true;
    }

    /**
     * Calls the listener, unless the leadership is already over.
     *
     * @return false if the listener failed to do the leader's work
     */
    boolean tell(LeadershipListener listener) {
        synchronized (this) {
            if (over.isDone() || !lease.isValid()) {
                return true;
            }
            worker = WorkInterrupter.begin();
            wasTold = true;
        }
        try {
            listener.onElected(this);
            return true;
        } catch (Exception | Error failure) {
            if (over.isDone()) {
                LOG.debug("the work of the leader of '{}' was interrupted", key(), failure);
                return true;
            }
            LOG.error("resigning in election '{}': the work of the leader failed", key(), failure);
            return false;
        } finally {
            worker.close();
        }
    }

    @Override
    public boolean isValid() {
        return !over.isDone() && lease.isValid();
    }

    @Override
    public boolean isStillHeld() {
        return (!over.isDone() || isClosing) && lease.isValid();
    }

    @Override
    public Registration addVirtualWork(WorkInterrupter work) {
        return virtualWork.add(work);
    }

    @Override
    public Duration remaining() {
        return over.isDone() ? Duration.ZERO : lease.remaining();
    }

    @Override
    public boolean renew(Duration ttl) {
        return !over.isDone() && lease.renew(ttl);
    }

    @Override
    public CompletableFuture<Boolean> renewAsync(Duration ttl) {
        return over.isDone() ? CompletableFuture.completedFuture(false) : lease.renewAsync(ttl);
    }

    @Override
    public Registration onLost(Runnable listener) {
        return lease.onLost(Urgent.like(listener, () -> {
            // After a resignation, the lock is held until the work has stopped. A loss in that time is not reported.
            if (!over.getNow(false)) {
                listener.run();
            }
        }));
    }

    @Override
    public boolean release() {
        return resign();
    }

    @Override
    public CompletableFuture<Boolean> releaseAsync() {
        return CompletableFuture.completedFuture(resign());
    }

    @Override
    public void close() {
        resign();
    }
}
