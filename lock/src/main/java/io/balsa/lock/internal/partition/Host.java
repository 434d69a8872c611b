package io.balsa.lock.internal.partition;

import io.balsa.lock.Partition;
import io.balsa.lock.PartitionWorker;
import io.balsa.raft.port.Clock;
import java.util.Optional;
import java.util.function.Consumer;

/** The clock, threads and random numbers of an instance. The simulator has its own. No method runs its task on the calling thread. */
public interface Host extends Clock {
    /** A call of the application's code. */
    interface Call {
        /** Interrupts the call, unless it has returned. */
        void interrupt();

        /** Announces that the call should return soon, so that a test cluster waits for it before it advances time. */
        default void expectReturn() {}
    }

    /** A number that no other instance draws. */
    long nonce();

    /** Runs a short task after a delay, and returns what cancels it. */
    Runnable schedule(long delayNanos, Runnable task);

    /**
     * Calls the application.
     *
     * @param isLong whether it needs a thread of its own
     * @param done gets what the code has thrown
     */
    Call call(PartitionWorker code, Partition partition, boolean isLong, Consumer<Optional<Throwable>> done);

    /** Stops the timer. */
    default void close() {}
}
