package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.network.server.TieredShare.Tier;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The connections of a server that wait for memory for an answer. Each has at most one place in the queue, so one with many reads does not
 * delay the others. Clients that read slowly come last. Thread-safe.
 */
final class AnswerTurns {
    /** A connection that waits. */
    interface Waiter {
        /** The bytes are charged now, and the waiter must release them. Called on any thread, and must not block. */
        void granted(long bytes);
    }

    private final TieredShare responses;
    // Guarded by this.
    private final Map<Waiter, Long> fast = new LinkedHashMap<>();
    private final Map<Waiter, Long> slow = new LinkedHashMap<>();
    // Written while holding the lock.
    private volatile boolean hasFast;
    private volatile boolean hasAny;

    AnswerTurns(TieredShare responses) {
        this.responses = responses;
    }

    /** Charges a large answer if it fits, and no connection that comes first waits. */
    boolean tryCharge(long bytes, boolean isSlow) {
        return isSlow
                ? !hasAny && responses.tryCharge(Tier.SLOW, bytes)
                : !hasFast && responses.tryCharge(Tier.LARGE, bytes);
    }

    void await(Waiter waiter, long bytes, boolean isSlow) {
        synchronized (this) {
            (isSlow ? slow : fast).put(waiter, bytes);
            changed();
        }
        grant();
    }

    synchronized void leave(Waiter waiter) {
        fast.remove(waiter);
        slow.remove(waiter);
        changed();
    }

    /** Serves the waiters whose answers fit now. */
    void grant() {
        for (Runnable next = hasAny ? chargeFirst() : null; next != null; next = chargeFirst()) {
            next.run();
        }
    }

    private synchronized Runnable chargeFirst() {
        if (!hasAny) {
            return null;
        }
        Map<Waiter, Long> queue = hasFast ? fast : slow;
        Waiter first = queue.keySet().iterator().next();
        long bytes = queue.get(first);
        if (!responses.tryCharge(hasFast ? Tier.LARGE : Tier.SLOW, bytes)) {
            return null;
        }
        leave(first);
        return () -> first.granted(bytes);
    }

    private void changed() {
        hasFast = !fast.isEmpty();
        hasAny = hasFast || !slow.isEmpty();
    }
}
