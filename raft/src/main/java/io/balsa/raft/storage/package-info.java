/**
 * Everything that a server keeps on disk. {@link io.balsa.raft.storage.directory.DataDirectory} opens it; begin there.
 * Each package uses only those above it in this table.
 *
 * <table>
 * <caption>Packages</caption>
 * <tr><th>Package<th>Owns
 * <tr><td>{@link io.balsa.raft.storage.files}<td>durable writes, file locks, permissions and disk space
 * <tr><td>this package<td>keys and encryption
 * <tr><td>{@link io.balsa.raft.storage.metadata}<td>term and vote, and what a server remembers of its peers
 * <tr><td>{@link io.balsa.raft.storage.log}<td>segments, their recovery, and the log that groups share
 * <tr><td>{@link io.balsa.raft.storage.snapshot}<td>snapshot files
 * <tr><td>{@link io.balsa.raft.storage.store}<td>a state on disk, and its checkpoints
 * <tr><td>{@link io.balsa.raft.storage.directory}<td>the data directory of a running or stopped node
 * <tr><td>{@link io.balsa.raft.storage.backup}<td>backup files and imported data
 * </table>
 *
 * <table>
 * <caption>Where data becomes durable</caption>
 * <tr><th>What<th>Method
 * <tr><td>term and vote<td>{@link io.balsa.raft.storage.metadata.FileHardStateStorage#save}
 * <tr><td>log entries<td>{@link io.balsa.raft.storage.log.SegmentedLogStorage#sync}
 * <tr><td>log entries of groups that share a log<td>{@code SharedGroupLogs.sync}
 * <tr><td>snapshots<td>{@code FileSnapshotStorage.publish}
 * <tr><td>data directories of the other servers<td>{@code KnownPeers.save}
 * </table>
 *
 * <p>Each format has a version and a checksum. Small files are replaced as a whole ({@code DurableFiles.replace}).
 *
 * <h2>Encryption</h2>
 *
 * <p>{@link io.balsa.raft.storage.EncryptionKey} and {@link io.balsa.raft.storage.EncryptionKeys} are the only types
 * here that applications use. The ciphers share their package, so that the derivation of keys is not public. Begin with
 * {@link io.balsa.raft.storage.DataEncryption}.
 *
 * <p>With keys, {@code EncryptedLogStorage} encrypts each command ({@link io.balsa.raft.storage.EntryCipher}) before
 * any kind of log stores it. So records, checksums and recovery are the same, and need no key.
 * {@link io.balsa.raft.storage.EncryptedFile} is the format of encrypted snapshots. {@code KeyRegister} knows which
 * keys the files need. Other nodes get entries and snapshots without this encryption, so each node has its own keys.
 */
package io.balsa.raft.storage;
