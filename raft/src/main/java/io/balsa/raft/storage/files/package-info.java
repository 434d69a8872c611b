/**
 * What all files of a node need: durable writes, checksums, locks, permissions and disk space. Begin with
 * {@link io.balsa.raft.storage.files.DurableFiles}.
 *
 * <p>{@link io.balsa.raft.storage.files.DiskSpace} and {@link io.balsa.raft.storage.files.RunningCopy} keep a
 * checkpoint from filling the disk that other writers need. What differs between operating systems is in
 * {@link io.balsa.raft.files}.
 */
package io.balsa.raft.storage.files;
