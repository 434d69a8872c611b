/**
 * The settings of a node, and values that it reports. {@link io.balsa.raft.node.RaftOptions} has its timeouts and
 * limits, and {@link io.balsa.raft.node.CompactionPolicy} says when it takes a snapshot.
 */
package io.balsa.raft.node;
