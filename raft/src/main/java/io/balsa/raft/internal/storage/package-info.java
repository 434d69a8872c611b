/**
 * Everything that a server keeps on disk. {@link io.balsa.raft.internal.storage.directory.DataDirectory} opens it;
 * begin there. Each package uses only those above it in this table.
 *
 * <table>
 * <caption>Packages</caption>
 * <tr><th>Package<th>Owns
 * <tr><td>{@link io.balsa.raft.internal.storage.files}<td>durable writes, file locks, permissions and disk space
 * <tr><td>{@link io.balsa.raft.internal.storage.encryption}<td>the formats of encrypted entries and files
 * <tr><td>{@link io.balsa.raft.internal.storage.metadata}<td>term and vote, and what a server remembers of its peers
 * <tr><td>{@link io.balsa.raft.internal.storage.log}<td>segments, their recovery, and the log that groups share
 * <tr><td>{@link io.balsa.raft.internal.storage.snapshot}<td>snapshot files
 * <tr><td>{@link io.balsa.raft.internal.storage.store}<td>a state on disk, and its checkpoints
 * <tr><td>{@link io.balsa.raft.internal.storage.directory}<td>the data directory of a running or stopped node
 * <tr><td>{@link io.balsa.raft.internal.storage.backup}<td>backup files and imported data
 * </table>
 *
 * <table>
 * <caption>Where data becomes durable</caption>
 * <tr><th>What<th>Method
 * <tr><td>term and vote<td>{@link io.balsa.raft.internal.storage.metadata.FileHardStateStorage#save}
 * <tr><td>log entries<td>{@link io.balsa.raft.internal.storage.log.SegmentedLogStorage#sync}
 * <tr><td>log entries of groups that share a log<td>{@code SharedGroupLogs.sync}
 * <tr><td>snapshots<td>{@code FileSnapshotStorage.publish}
 * <tr><td>data directories of the other servers<td>{@code KnownPeers.save}
 * </table>
 *
 * <p>Each format has a version and a checksum. Small files are replaced as a whole ({@code DurableFiles.replace}).
 */
package io.balsa.raft.internal.storage;
