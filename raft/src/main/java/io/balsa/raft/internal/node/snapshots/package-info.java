/**
 * Takes, sends and restores snapshots, and bounds the log by them. {@code SnapshotTaker} cuts one, {@code
 * SnapshotWriter} writes it, and {@code LogRetention} says which entries stay. {@code SnapshotTransfer} serves
 * followers and backups; the package {@code transfer} has its protocol.
 *
 * <p>{@code Recovery} opens what a node has stored, and {@code StoppedReplay} rebuilds the state of a stopped one.
 */
package io.balsa.raft.internal.node.snapshots;
