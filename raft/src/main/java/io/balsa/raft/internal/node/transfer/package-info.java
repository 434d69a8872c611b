/**
 * The transfer of one snapshot or checkpoint from a leader to a follower, in chunks. Begin with {@code SnapshotSender}
 * and {@code SnapshotReceiver}. {@code ChunkWindow} bounds the bytes in flight, and {@code CheckpointRequests} has the
 * followers that wait for a checkpoint. Not exported.
 *
 * <p>Only the node's task {@code SnapshotTransfer} uses these classes. That task is not here, since it also answers the
 * requests of clients that save a backup.
 */
package io.balsa.raft.internal.node.transfer;
