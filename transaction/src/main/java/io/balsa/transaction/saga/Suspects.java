package io.balsa.transaction.saga;

import java.util.HashSet;
import java.util.Set;

/**
 * The attempts in flight of steps in which a process has died. One of them may be the cause, and the others would follow it from process to process
 * and share its end. So an attempt that has to be conclusive runs isolated from the other suspects. Thread-safe.
 */
final class Suspects {
    private final Set<TakenSaga> inFlight = new HashSet<>();
    private boolean isIsolated;

    /** Returns false if the attempt has to wait. */
    synchronized boolean enter(TakenSaga saga, boolean isolates) {
        inFlight.remove(saga);
        if (!inFlight.isEmpty() && (isolates || isIsolated)) {
            return false;
        }
        isIsolated = isolates;
        return inFlight.add(saga);
    }

    synchronized void leave(TakenSaga saga) {
        inFlight.remove(saga);
    }
}
