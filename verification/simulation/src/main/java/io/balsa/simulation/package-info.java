/**
 * Runs a whole cluster of production code in simulated time, on one thread, and injects faults. All random numbers come from a seed, so
 * a failing run can be repeated exactly. Each step is checked against the rules of Raft and the guarantees of Balsa.
 *
 * <p>Begin with {@link io.balsa.simulation.Simulator}, which runs one seed. {@code World} has the simulated time, {@code Nemesis}
 * injects the faults, and {@code Ledger} checks the rules. For a state machine of your own, implement a {@link
 * io.balsa.simulation.Workload}.
 *
 * <p>The machines, workloads and checkers are in the packages below {@code internal}, which are not API.
 */
package io.balsa.simulation;
