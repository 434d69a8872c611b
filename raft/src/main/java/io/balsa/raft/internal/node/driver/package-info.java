/**
 * Runs the Raft core: turns time, messages and requests into its inputs, and carries out its results. Begin with {@code
 * RaftDriver}. {@code DriverHealth} keeps an unhealthy member from leading.
 */
package io.balsa.raft.internal.node.driver;
