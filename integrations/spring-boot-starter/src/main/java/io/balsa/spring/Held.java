package io.balsa.spring;

import io.balsa.lock.LockLease;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A lock or a leadership under which methods run. Thread-safe. */
interface Held {
    LockLease lease();

    /** Whether the lease has ended while work still relied on it. */
    default boolean isLost() {
        return !lease().isValid();
    }

    /** Keeps the lock or leadership for one more call, until the permit is released. Empty if it is too late for that. */
    Optional<Permit> permit();

    /** Keeps the lock or leadership until the future is completed too, unless it is too late for that. */
    // If the release fails, the lock expires after its TTL.
    @SuppressWarnings("FutureReturnValueIgnored")
    default void keepFor(CompletionStage<?> work) {
        permit().ifPresent(permit -> work.whenComplete((value, failure) -> permit.release()));
    }
}
