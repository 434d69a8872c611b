/**
 * What all files of a node need: durable writes, checksums, locks, permissions and disk space. Begin with
 * {@link io.balsa.raft.internal.storage.files.DurableFiles}.
 *
 * <p>{@link DiskSpace} and {@link RunningCopy} keep a checkpoint from filling the disk that other writers need. What
 * differs between operating systems is in {@link io.balsa.raft.internal.platform.files}.
 */
package io.balsa.raft.internal.storage.files;
