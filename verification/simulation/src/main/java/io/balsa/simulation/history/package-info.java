/**
 * Checks whether clients could tell a cluster from a single copy of the data. It records the requests and answers of all clients as a
 * history, reads and writes histories as files, and checks them for linearizability. A history that fails is explained by a short
 * counterexample, as text or as a timeline.
 *
 * <p>Begin with {@link io.balsa.simulation.history.LinearizabilityChecker}, then {@link io.balsa.simulation.history.Model}. The
 * algorithm (Wing and Gong, with Lowe's cache of states) is in {@code Search}.
 */
package io.balsa.simulation.history;
