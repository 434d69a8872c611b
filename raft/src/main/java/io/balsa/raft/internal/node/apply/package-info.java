/**
 * Owns the state machine: applies committed entries and snapshots in order, and gives reads their turns between them.
 * Begin with {@code Applier}.
 */
package io.balsa.raft.internal.node.apply;
