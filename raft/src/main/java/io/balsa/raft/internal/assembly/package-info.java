/**
 * Creates a node from the other packages, and closes its parts in the right order. It chooses the storage and the network, so that
 * {@code internal.node} depends on neither. Only Balsa's own modules use it: applications use
 * {@code io.balsa.raft.RaftGroup}.
 *
 * <p>Begin with {@link io.balsa.raft.internal.assembly.NodeParts}.
 */
package io.balsa.raft.internal.assembly;
