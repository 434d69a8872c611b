package io.balsa.raft.internal.client;

import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.Clock;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The machine of a client, as far as the client depends on it: its clock, timers that go by this clock, and the way to the servers. A test
 * provides one that it can disturb. Thread-safe.
 */
public interface ClientMachine extends Clock {
    /** The machine on which this process runs. */
    static ClientMachine here() {
        return ThisMachine.INSTANCE;
    }

    /** A timer for timeouts that only concern this process; see {@link ThreadTimer#ThreadTimer(String)}. */
    default ThreadTimer timer(String threadName) {
        return new ThreadTimer(threadName);
    }

    /** A timer for the ends of leases; see {@link ThreadTimer#ThreadTimer(String, Clock)}. */
    default ThreadTimer leaseTimer(String threadName) {
        return new ThreadTimer(threadName, this);
    }

    /** Runs the turns of a client's loop on a thread. A test that moves the clock must know when they are done. */
    default Executor loopOn(Executor thread) {
        return thread;
    }

    /** Runs tasks of a library over the client, which may block. A test that moves the clock lets them finish first, unless they hang. */
    default Executor workOn(Executor threads) {
        return threads;
    }

    /** Adds an event of this client to the story of a test. Outside tests, the text is never built. */
    default void report(Supplier<String> event) {}

    /**
     * The way to a server.
     *
     * @param address {@code host:port}
     * @param server if it is {@link AutoCloseable}, so is the way, which closes it
     */
    default RaftService wayTo(String address, RaftService server) {
        return server;
    }
}
