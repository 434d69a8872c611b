package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.platform.threads.Signal;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What the groups of a host share for sending snapshots: one rate, and a few slots. Only a group with a slot has chunks in flight, so the slots
 * bound the memory of this host and of its followers. Groups get them in the order of their requests. Thread-safe.
 */
public final class SnapshotBudget {
    static final int SLOTS = 4;

    private final RateLimit rate;
    private final Set<Signal> holders = new HashSet<>();
    private final Set<Signal> waiting = new LinkedHashSet<>();

    public SnapshotBudget(long bytesPerSecond, long nowNanos) {
        rate = new RateLimit(bytesPerSecond, nowNanos);
    }

    /** Whether a group has a slot. If not, it waits for one, and is signaled when it has got it. */
    synchronized boolean tryAcquire(Signal group) {
        if (holders.size() < SLOTS) {
            holders.add(group);
        } else if (!holders.contains(group)) {
            waiting.add(group);
        }
        return holders.contains(group);
    }

    /** Gives up a slot, or the wait for one. */
    void release(Signal group) {
        Signal next;
        synchronized (this) {
            waiting.remove(group);
            if (!holders.remove(group) || waiting.isEmpty()) {
                return;
            }
            next = waiting.iterator().next();
            waiting.remove(next);
            holders.add(next);
        }
        next.signal();
    }

    /** Notes that bytes are sent now, and returns how long their sender must wait. Each waits for all earlier bytes, so none starves. */
    synchronized long take(int bytes, long nowNanos) {
        rate.take(bytes, nowNanos);
        return rate.nanosUntilFree(nowNanos);
    }
}
