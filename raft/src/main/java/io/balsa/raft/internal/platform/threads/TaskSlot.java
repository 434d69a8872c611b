package io.balsa.raft.internal.platform.threads;

import java.util.function.Consumer;

/** Runs one {@link Task}, until it is stopped or throws anything. */
public interface TaskSlot extends Signal {
    /**
     * Starts the task: {@code onStart}, then a turn whenever it was signalled, did something in the last turn, or its idle time is
     * over. Call this once. If the system can't start the thread, this throws its error, and the task has ended.
     *
     * @param onFailure called with the exception or error that ends the task, on the thread that met it; {@code onClose} follows
     */
    void start(Task task, Consumer<Throwable> onFailure);

    /** Ends the task after its current turn. Does nothing if it was not started. */
    void stop();

    /**
     * Waits for the task to end.
     *
     * @return whether it has ended or was never started, or the caller runs in it
     */
    boolean join(long millis) throws InterruptedException;

    /** Whether the caller runs in this task. */
    boolean isCurrent();

    /** How many drivers have recently been waiting for this task's thread, on average. Only the task itself may ask. */
    default long queuedDrivers() {
        return 0;
    }
}
