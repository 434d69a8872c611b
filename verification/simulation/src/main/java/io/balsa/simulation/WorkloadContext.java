package io.balsa.simulation;

import io.balsa.simulation.history.HistoryRecorder;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** The environment of a {@link Workload} apart from its processes. */
public interface WorkloadContext {
    /** The simulation's time. No process uses it. */
    long nowNanos();

    /** The source of random numbers for a component of the workload. */
    SplittableRandom random(String component);

    /**
     * A recorder for the requests and answers of clients.
     *
     * @param model the name of the model that checks the history; each model has its own history
     */
    HistoryRecorder history(String model);

    /**
     * Ends the run unless a condition holds.
     *
     * @param invariant the stable name of the broken invariant
     */
    void require(boolean condition, String invariant, Supplier<String> detail);
}
