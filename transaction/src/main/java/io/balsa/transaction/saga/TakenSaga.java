package io.balsa.transaction.saga;

import io.balsa.statemachine.session.LockGrant;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.saga.SagaStore.Stored;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A saga that takes one of a runner's places. At any time it is parked, or one thread owns it, and only the owner uses its fields. A timer, a worker
 * and a signal may all try to resume it; the first one becomes the owner.
 */
final class TakenSaga {
    final String name;
    final String id;
    final LockGrant lock;

    /** Null until the record names this runner. */
    Stored stored;

    long token;
    /** What has happened, until it is written. */
    UnaryOperator<SagaRecord> news = UnaryOperator.identity();

    boolean mustRead;
    /** The step in flight, for a runner that closes. */
    volatile Optional<Workers.Call> call = Optional.empty();

    // Guarded by this.
    private Optional<Object> ticket = Optional.empty();
    private Optional<Runnable> alarm = Optional.empty();
    private boolean isSignalled;

    TakenSaga(String name, String id, LockGrant lock) {
        this.name = name;
        this.id = id;
        this.lock = lock;
    }

    String key() {
        return SagaKeys.ofRecord(name, id);
    }

    /** The name of the runner in the record. */
    String runner() {
        return SagaKeys.runnerOf(lock.name());
    }

    /**
     * Gives up the ownership.
     *
     * @param setAlarm gets the ticket, and may schedule a task, which is cancelled when the saga is resumed
     * @return the ticket for {@link #resume}; empty if a signal has come, and the caller is still the owner
     */
    synchronized Optional<Object> park(Function<Object, Optional<Runnable>> setAlarm) {
        if (!isSignalled) {
            Object next = new Object();
            alarm = setAlarm.apply(next);
            ticket = Optional.of(next);
        }
        return ticket;
    }

    /** Returns whether the caller has become the owner. */
    synchronized boolean resume(Object withTicket) {
        if (!ticket.equals(Optional.of(withTicket))) {
            return false;
        }
        ticket = Optional.empty();
        alarm.ifPresent(Runnable::run);
        return true;
    }

    /** The record or the runner has changed. Returns whether the caller has become the owner; otherwise the owner will notice. */
    synchronized boolean signal() {
        isSignalled = true;
        return ticket.isPresent() && resume(ticket.get());
    }

    /** Returns whether a signal has come since the last call. */
    synchronized boolean takeSignal() {
        boolean wasSignalled = isSignalled;
        isSignalled = false;
        return wasSignalled;
    }
}
