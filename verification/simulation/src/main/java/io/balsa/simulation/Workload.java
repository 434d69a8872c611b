package io.balsa.simulation;

import io.balsa.raft.core.LogEntry;

/**
 * The clients of one run, and their checks of the group. Everything runs on one thread. A workload must not block, use
 * other random numbers than those that it gets, or read a clock of the system.
 */
public interface Workload {
    /** Called when a process begins. It must do work until it ends or {@link #stop} is called. */
    void begin(ClientProcess process);

    /** Called when a process was killed. Another one may replace it. */
    default void ended(ClientProcess process) {}

    /** Makes the clients send many requests at once, one time. */
    default void hurry() {}

    /** Called when a server is the first to apply an entry. */
    default void applied(LogEntry entry, byte[] result) {}

    /** Starts no new operations. Those that are under way may end. */
    void stop();

    /** The number of successful operations so far. The group is alive while this number grows. */
    long succeeded();

    /** Called after the run, for checks that are possible only then. */
    default void finish() {}
}
