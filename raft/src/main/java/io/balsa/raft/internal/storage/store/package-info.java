/**
 * An application's state on disk, and the checkpoints that replace its snapshots. Begin with
 * {@link io.balsa.raft.internal.storage.store.DiskMachine}, which runs the state.
 * {@link io.balsa.raft.internal.storage.store.ManagedStore} opens, syncs and reopens it.
 *
 * <p>{@link io.balsa.raft.internal.storage.store.CheckpointStorage} makes, sends and receives checkpoints.
 * {@link io.balsa.raft.internal.storage.store.StoreDirectory} has their directories, and the renames that install one.
 */
package io.balsa.raft.internal.storage.store;
