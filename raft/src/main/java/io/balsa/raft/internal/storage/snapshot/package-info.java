/**
 * Snapshot files: their format, and how a node writes, sends, receives and verifies them. Begin with
 * {@link io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage}, then
 * {@link io.balsa.raft.internal.storage.snapshot.SnapshotFormat}.
 *
 * <p>{@link io.balsa.raft.internal.storage.snapshot.FormerLog} is the first snapshot of a restored group.
 */
package io.balsa.raft.internal.storage.snapshot;
