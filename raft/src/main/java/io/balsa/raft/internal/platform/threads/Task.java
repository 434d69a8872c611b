package io.balsa.raft.internal.platform.threads;

/**
 * A part of a node that works in turns and says how long it can sleep between them. Its {@link TaskRunner} never calls it from two
 * threads at once, and each call sees what the previous one wrote. A turn may block on a disk.
 */
public interface Task {
    /** Called once, before the first turn. */
    default void onStart() {}

    /**
     * One turn.
     *
     * @return how much was done; 0 if it needs no further turn before a signal or the end of its idle time
     */
    int doWork();

    /** How long the task can sleep unless it is signalled; {@link Long#MAX_VALUE} if it only waits for signals. */
    long idleNanos();

    /** Whether the next turn may take so long that it should not run beside other tasks. Called from any thread. */
    default boolean mayTakeLong() {
        return false;
    }

    /** Whether no client waits for the next turn, so that other tasks can go first. Called from any thread. */
    default boolean mayWait() {
        return false;
    }

    /** Called once, after the last turn, also if a turn failed. */
    default void onClose() {}
}
