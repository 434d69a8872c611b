package io.balsa.raft.port;

import java.time.Duration;
import java.util.Optional;

/**
 * The named components that an application keeps with its node. They are local: the node neither replicates, starts nor closes them. The groups of a host
 * share them. Thread-safe.
 */
public interface NodeServices {
    /** A component that the node checks periodically. One that fails is a warning in {@link Health}, and affects neither readiness nor leadership. */
    @FunctionalInterface
    interface HealthChecker {
        /** Called on a thread for application code, never twice at once. An exception is a failure, and so is a timeout, which does not interrupt the call. */
        boolean isHealthy() throws Exception;
    }

    /**
     * Adds a component, or replaces the one of this name. If it is a {@link HealthChecker}, its checks begin within a second.
     *
     * @throws IllegalArgumentException if the name is blank
     */
    void register(String name, Object service);

    /** Like {@link #register(String, Object)}, with a separate check. */
    void register(String name, Object service, HealthChecker checker);

    /** Removes a component and its warning, and returns whether there was one. */
    boolean unregister(String name);

    /**
     * The component of this name, if any.
     *
     * @throws IllegalArgumentException if it has another type
     */
    <T> Optional<T> get(String name, Class<T> type);

    /**
     * Sets how all components are checked. Durations are rounded up to quarters of a second.
     *
     * @param interval between the starts of two checks; 10 s by default
     * @param timeout after which a check that has not returned is a warning; 5 s by default
     * @param threshold how many consecutive failures are a warning; 1 by default
     * @throws IllegalArgumentException if an argument is not positive
     */
    void configureChecks(Duration interval, Duration timeout, int threshold);
}
