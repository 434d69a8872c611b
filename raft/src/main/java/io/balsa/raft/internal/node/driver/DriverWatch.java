package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Notices from another thread that the driver is blocked, as it is when a fast disk hangs in a sync. Such a leader can't step down, while the others
 * elect its successor. So this class ends the leadership for the application, until the driver is back and knows its role. Thread-safe.
 */
public final class DriverWatch {
    /** The others have elected a leader by then. */
    private static final int DEPOSED_TIMEOUTS = 2;

    private static final long MIN_DEPOSED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long deposedNanos;
    private final Consumer<Ready.RoleChange> listener;
    private final LeaderFence fence = new LeaderFence();
    private final AtomicLong turns = new AtomicLong();
    private final AtomicLong restNanos = new AtomicLong();
    private volatile boolean isDeposed;

    // Guarded by this.
    private Ready.RoleChange role = new Ready.RoleChange(Role.FOLLOWER, 0, Optional.empty());

    // Used by the watchdog only.
    private long seenTurns;
    private long seenPulse;
    private long stillNanos;

    /** @param listener must not block */
    public DriverWatch(Duration electionTimeout, Consumer<Ready.RoleChange> listener) {
        this.deposedNanos = Math.max(MIN_DEPOSED_NANOS, DEPOSED_TIMEOUTS * electionTimeout.toNanos());
        this.listener = listener;
    }

    /** Notes that the driver begins a turn. */
    void turn() {
        turns.lazySet(turns.get() + 1);
        restNanos.lazySet(0);
    }

    /** Notes when the next turn is due. */
    void rests(long nanos) {
        restNanos.lazySet(nanos);
    }

    /** Passes on a role change of the core. */
    public synchronized void announce(Ready.RoleChange change) {
        role = change;
        isDeposed = false;
        publish(change);
    }

    private void publish(Ready.RoleChange change) {
        fence.roleChanged(change);
        listener.accept(change);
    }

    /** The token of the leadership that the application sees. */
    public LeaderFence fence() {
        return fence;
    }

    /** Whether the core's leadership must not be shown. */
    public boolean isDeposed() {
        return isDeposed;
    }

    /**
     * Notes that the driver runs, and that a majority still follows it. The application has stopped its work, and some
     * of its commands may be in flight, so the leadership goes on as a new one.
     *
     * @param noOpIndex of the entry that the driver has just appended for that
     */
    synchronized void stillLeads(long noOpIndex) {
        if (isDeposed) {
            fence.renewAt(noOpIndex);
            announce(role);
        }
    }

    /**
     * Returns for how long the driver's next turn has been overdue.
     *
     * @param hostPulse keeps changing while the host's heartbeats stand in for a sleeping driver; otherwise 0
     * @param hasRivals whether another member could lead
     */
    public long look(long elapsedNanos, long hostPulse, boolean hasRivals) {
        long nowTurns = turns.get();
        boolean hasMoved = nowTurns != seenTurns || (hostPulse != 0 && hostPulse != seenPulse);
        stillNanos = hasMoved ? 0 : stillNanos + elapsedNanos;
        seenTurns = nowTurns;
        seenPulse = hostPulse;
        long blockedNanos = Math.max(0, stillNanos - restNanos.get());
        if (blockedNanos >= deposedNanos && hasRivals) {
            depose();
        }
        return blockedNanos;
    }

    private synchronized void depose() {
        if (role.role() == Role.LEADER && !isDeposed) {
            isDeposed = true;
            publish(new Ready.RoleChange(Role.FOLLOWER, role.term(), Optional.empty()));
        }
    }
}
