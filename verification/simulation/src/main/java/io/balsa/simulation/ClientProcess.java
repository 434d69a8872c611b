package io.balsa.simulation;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.Clock;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * One simulated client process with its own clock, for a {@link Workload}. The simulator may pause or end it at any
 * time.
 */
public interface ClientProcess extends Clock {
    /** The name of the process, different for each one. */
    String name();

    /** The source of random numbers for what this process does. */
    SplittableRandom random();

    /** The simulation's time at which this client's clock shows a time. */
    long worldNanosAt(long clockNanos);

    /** Runs a task after a delay on its own clock, unless the process has ended by then. */
    void after(Duration delay, Runnable task);

    /** Creates a client that can reach the servers. */
    RaftClient connect();

    /** The time and threads of one session; see {@link io.balsa.statemachine.session.Session#overAsync}. */
    SessionRuntime sessionRuntime();

    /** Whether the process has ended. */
    boolean isGone();

    /**
     * Adds a line to the trace.
     *
     * @param what creates the line; called only if lines are wanted
     */
    void note(Supplier<String> what);

    /** Adds a value to the hash of the trace, so that it must be the same in each run of a seed. */
    void witness(long value);
}
