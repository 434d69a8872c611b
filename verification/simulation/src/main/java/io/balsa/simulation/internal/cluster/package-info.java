/**
 * Servers and clients on their machines, and the network between them. Begin with {@code Cluster} and
 * {@code SimulatedNode}.
 *
 * <p>{@code Ledger}, which checks the safety of Raft, and {@code Nemesis}, which injects faults, are here too: the
 * servers call both at their steps, and both inspect the servers.
 */
package io.balsa.simulation.internal.cluster;
