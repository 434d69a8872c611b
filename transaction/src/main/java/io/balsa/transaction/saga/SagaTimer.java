package io.balsa.transaction.saga;

import io.balsa.raft.internal.client.ClientMachine;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.port.SystemClock;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The time of sagas. It goes by the machine of the session, so that a test can advance it. Thread-safe. */
final class SagaTimer {
    private final ClientMachine machine;
    private final ThreadTimer timer;
    private volatile boolean isClosed;

    SagaTimer(ClientMachine machine) {
        this.machine = machine;
        this.timer = machine.timer("balsa-sagas");
    }

    /** The time of day, as records have it. */
    long nowMillis() {
        long movedMillis = TimeUnit.NANOSECONDS.toMillis(machine.movedNanos());
        return SystemClock.INSTANCE.timeOfDay().toEpochMilli() + movedMillis;
    }

    /**
     * Runs a short task after a delay, unless this timer is closed before.
     *
     * @return cancels the task
     * @throws RejectedExecutionException if it is already closed
     */
    Runnable schedule(Runnable task, long delayMillis) {
        if (isClosed) {
            throw new RejectedExecutionException("the sagas are closed");
        }
        return timer.schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), task);
    }

    /** Runs a short task at an interval, until this timer is closed. */
    void repeat(Runnable task, long intervalMillis) {
        timer.schedule(TimeUnit.MILLISECONDS.toNanos(intervalMillis), () -> {
            repeat(task, intervalMillis);
            task.run();
        });
    }

    boolean isClosed() {
        return isClosed;
    }

    void close() {
        isClosed = true;
        timer.close();
    }
}
