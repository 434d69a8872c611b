package io.balsa.spring.internal.advice;

import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.Permit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Decides, without blocking, when and whether an asynchronous method runs. */
@FunctionalInterface
interface Admission {
    /**
     * Requests the permit for one call, or one subscription.
     *
     * @param outer the locks and leaderships of the callers, innermost first
     * @param admitted gets the permit, or empty if the call is skipped. The caller adds its continuation first, so that no race decides which
     *     thread runs the method. Cancel it to stop waiting; a lock that is granted later is released
     */
    void request(List<Held> outer, CompletableFuture<Optional<Permit>> admitted);

    /** Passes a permit on, or releases it if the caller has stopped waiting. */
    // If the release fails, the lock expires after its TTL.
    @SuppressWarnings("FutureReturnValueIgnored")
    static void grant(Optional<Permit> permit, CompletableFuture<Optional<Permit>> admitted) {
        if (!admitted.complete(permit)) {
            permit.ifPresent(Permit::release);
        }
    }
}
