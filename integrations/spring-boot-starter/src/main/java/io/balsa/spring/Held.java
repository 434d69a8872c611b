package io.balsa.spring;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.statemachine.session.Registration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A lock or a leadership under which methods run. Thread-safe. */
interface Held {
    /** The lease that stands for all keys: if possible, one that is released with this call and not with its caller. */
    LockLease lease();

    /** The leases in the order of their keys. */
    default List<LockLease> leases() {
        return List.of(lease());
    }

    default List<String> keys() {
        return leases().stream().map(LockLease::key).toList();
    }

    default Optional<LockLease> leaseOf(String key) {
        return leases().stream().filter(lease -> lease.key().equals(key)).findFirst();
    }

    /** Whether the key is one of these, and still held. */
    default boolean holds(String key) {
        return leaseOf(key).filter(LockLease::isValid).isPresent();
    }

    default boolean isValid() {
        return leases().stream().allMatch(LockLease::isValid);
    }

    /** Calls the listener for each lease that is lost. */
    default Registration onLost(Runnable listener) {
        List<Registration> registrations =
                leases().stream().map(lease -> lease.onLost(listener)).toList();
        return () -> registrations.forEach(Registration::close);
    }

    /** The exception for a loss. The failure of the work is most likely its consequence, and may be null. */
    default LockLostException lost(Throwable failure) {
        LockLostException lost = new LockLostException(leases().stream()
                .filter(lease -> !lease.isValid())
                .findFirst()
                .orElse(lease())
                .key());
        if (failure != null) {
            lost.addSuppressed(failure);
        }
        return lost;
    }

    default void requireValid() {
        if (!isValid()) {
            throw lost(null);
        }
    }

    /** Whether the lease has ended while work still relied on it. */
    default boolean isLost() {
        return !isValid();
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
