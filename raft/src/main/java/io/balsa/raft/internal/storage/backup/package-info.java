/**
 * What a new generation of a cluster begins with: a backup file, or imported data. Both are outside of any data
 * directory. Begin with {@link io.balsa.raft.internal.storage.backup.BackupFile}.
 *
 * <p>{@link io.balsa.raft.internal.storage.backup.GenerationStart} chooses the generation's first index and term.
 * {@code io.balsa.raft.internal.hosts.backup} fetches backups from a running cluster.
 */
package io.balsa.raft.internal.storage.backup;
