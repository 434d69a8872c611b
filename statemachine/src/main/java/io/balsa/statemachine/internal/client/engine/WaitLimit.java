package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Limits the number of waits of a session: for locks, counters and barriers together. */
// The failure of a continuation reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class WaitLimit {
    private static final int MAX_WAITING = 10_000;

    private final AtomicInteger waiting = new AtomicInteger();

    /** Counts a wait until its result is complete. */
    public void enter(String what, CompletableFuture<?> result) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            throw new NotAppliedException(what + " was not sent: too many waits: " + MAX_WAITING
                    + " others of the session are waiting; wait for some of them, or use another session");
        }
        result.whenComplete((value, failure) -> waiting.decrementAndGet());
    }
}
