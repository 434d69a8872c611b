package io.balsa.spring.internal.held;

import io.balsa.lock.HeldRun;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.lock.LockLostException.Outcome;
import io.balsa.lock.internal.observers.StoppableLease;
import io.balsa.statemachine.session.Registration;
import java.util.List;
import java.util.Optional;

/** A lock or a leadership under which methods run. Thread-safe. */
public interface Held {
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

    /** Whether each lease is valid, or is invalid only because of a close that has not yet begun to release it. */
    default boolean isStillHeld() {
        return leases().stream().allMatch(StoppableLease::isStillHeld);
    }

    /** Calls the listener for each lease that is lost. */
    default Registration onLost(Runnable listener) {
        List<Registration> registrations =
                leases().stream().map(lease -> lease.onLost(listener)).toList();
        return () -> registrations.forEach(Registration::close);
    }

    /** The exception for a loss at a time when the outcome of the work is not known. */
    default LockLostException lost() {
        return new LockLostException(lostKey());
    }

    /** The exception for a loss during work that has finished. Its value and its failure may be null. */
    default LockLostException lostAfter(Object value, Throwable failure) {
        // Any other outcome is that of a nested call, and would misreport this one.
        if (failure instanceof LockLostException lost
                && (lost.outcome() == Outcome.FAILED || lost.outcome() == Outcome.UNKNOWN)) {
            return lost;
        }
        return LockLostException.of(
                new HeldRun.Lost<>(lostKey(), true, Optional.ofNullable(value), Optional.ofNullable(failure)));
    }

    private String lostKey() {
        return leases().stream()
                .filter(lease -> !lease.isValid())
                .findFirst()
                .orElse(lease())
                .key();
    }

    /** The exception for a loss that keeps the work from starting. */
    default LockLostException lostBeforeStart() {
        return LockLostException.of(new HeldRun.Lost<>(lostKey(), false, Optional.empty(), Optional.empty()));
    }

    /** Whether the lease has ended while work still relied on it. */
    default boolean isLost() {
        return !isValid();
    }

    /** Keeps the lock or leadership for one more call, until the permit is released. Empty if it is too late for that. */
    Optional<Permit> permit();
}
