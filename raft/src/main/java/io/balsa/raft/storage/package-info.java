/**
 * Everything that a server keeps on disk. {@link io.balsa.raft.storage.DataDirectory} opens it; begin there.
 *
 * <table>
 * <caption>Where data becomes durable</caption>
 * <tr><th>What<th>Method
 * <tr><td>term and vote<td>{@link io.balsa.raft.storage.FileHardStateStorage#save}
 * <tr><td>log entries<td>{@link io.balsa.raft.storage.SegmentedLogStorage#sync}
 * <tr><td>log entries of groups that share a log<td>{@link io.balsa.raft.storage.SharedGroupLogs#sync}
 * <tr><td>snapshots<td>{@code FileSnapshotStorage.publish}
 * <tr><td>data directories of the other servers<td>{@link io.balsa.raft.storage.KnownPeers#save}
 * </table>
 *
 * <h2>Files of a data directory</h2>
 *
 * <table>
 * <caption>Files and classes</caption>
 * <tr><th>File<th>Content<th>Class
 * <tr><td>{@code node.properties}<td>the owner, the store id, the marks, where the log is, and which keys the files need<td>{@code DirectoryIdentity}
 * <tr><td>{@code lock}<td>the process that uses the directory; the groups of a host share {@code ../groups.lock}<td>{@code DirectoryLock}
 * <tr><td>{@code hard-state}<td>term and vote<td>{@link io.balsa.raft.storage.HardStateFormat}
 * <tr><td>{@code promise}<td>the longest election timeout on which the lease of a leader may still rely<td>{@code PromiseFile}
 * <tr><td>{@code state}<td>the store of a state on disk, and its checkpoints<td>{@link io.balsa.raft.storage.StoreDirectory}
 * <tr><td>{@code state-kind}<td>the kind of state that ran last<td>{@link io.balsa.raft.storage.StateKind}
 * <tr><td>{@code founders}<td>the members with which the server began, until the log or a snapshot names others<td>{@code MembersFile}
 * <tr><td>{@code list-entry}<td>the address of a node that follows its list<td>{@link io.balsa.raft.storage.OwnListEntry}
 * <tr><td>{@code log/mark}<td>the durable mark<td>{@code DurableMark}
 * <tr><td>{@code log/*.segment}, {@code log/*.cq4}<td>log entries<td>{@code SegmentFiles}, {@code LogRecord}, {@link
 *     io.balsa.raft.port.EntryBytes}
 * <tr><td>{@code snapshots/}<td>snapshots, and the received part of the next one<td>{@code SnapshotFiles}, {@code SnapshotFormat}
 * <tr><td>{@code known-peers}<td>the data directory of each other server, to refuse one that was wiped<td>{@link
 *     io.balsa.raft.storage.KnownPeers}
 * <tr><td>{@code known-peers-lineages}<td>the latest marks of these directories, to refuse an old copy<td>{@link
 *     io.balsa.raft.storage.KnownPeers}
 * <tr><td>{@code known-peers-formats}<td>the newest command format that each other server knows<td>{@link
 *     io.balsa.raft.storage.KnownFormats}
 * <tr><td>{@code has-users}<td>nothing; it is there while a coordination cluster has users<td>{@code KnownRules}
 * </table>
 *
 * <p>A backup is a file outside of the data directory ({@link io.balsa.raft.storage.BackupFile}).
 *
 * <p>Each format has a version and a checksum. Small files are replaced as a whole ({@code DurableFiles.replace}).
 *
 * <h2>The durable mark</h2>
 *
 * <p>A crash can leave an incomplete record at the end of the log: a torn tail. No other server relies on it, so recovery cuts it off.
 * A damaged record that was synced may have been acknowledged, so recovery refuses the log. These rules tell the two apart:
 *
 * <ul>
 *   <li>Every record up to the mark was synced.
 *   <li>A batch costs one sync, that of its segment. The mark is moved later, by a sync of its own: when the log is idle, after 1,024
 *       records or 1 MiB, and at both ends of a segment ({@code SyncedTail}).
 *   <li>Each record says how far the log was synced when it was written. So a record behind the mark can prove that earlier ones were
 *       synced ({@code DurabilityProof}).
 *   <li>Neither the mark nor a later record covers the last sync until the mark is moved. If a crash <em>and</em> damage to just these
 *       records happen in that time, they are cut off like a torn tail. DIVERGENCES.md, number 29, has the reasons.
 *   <li>On some disks, one power cut does both: it destroys the whole block that is being written. A padded log ({@code
 *       FileSegmentWriter}) never writes to a block with synced records.
 *   <li>Recovery copies intact records behind the mark to a new segment, because the kernel may hold them only in its cache ({@code
 *       UnprovenTail}).
 * </ul>
 *
 * <h2>Ways to write a log</h2>
 *
 * <p>{@link io.balsa.raft.storage.SegmentLogStorage} writes plain files, past the kernel's cache where the file system supports that
 * ({@code DirectWrites}), and pads them for some disks. {@link io.balsa.raft.storage.ChronicleLogStorage} writes through a Chronicle queue. Both use the same format,
 * so a node can change from one to the other.
 *
 * <h2>Encryption</h2>
 *
 * <p>With {@link io.balsa.raft.storage.EncryptionKeys}, {@code EncryptedLogStorage} encrypts each command before any kind of log stores it.
 * So records, checksums and recovery are the same, and need no key. {@code EncryptedFile} is the format of encrypted snapshots. {@code
 * KeyRegister} knows which keys the files need. Other nodes get entries and snapshots without this encryption, so each node has its own keys.
 *
 * <h2>Shared logs</h2>
 *
 * <p>The groups of one process can share a log, so that one write and one sync cover the entries of all groups ({@link
 * io.balsa.raft.storage.SharedGroupLogs}). This log, the journal, is an ordinary log in a data directory of its own, and each of its
 * entries holds a {@code GroupRecord}. {@code GroupState} knows which records hold the entries of a group; {@code JournalScan} finds
 * them when the journal is opened, which reads all of it. {@code JournalCompaction} deletes old segments and limits the size. A failed
 * write or sync stops all groups of the journal. {@code node.properties} of each group says that its log is there. A directory that has
 * entries in a log of its own keeps that log: neither form can be turned into the other.
 */
package io.balsa.raft.storage;
