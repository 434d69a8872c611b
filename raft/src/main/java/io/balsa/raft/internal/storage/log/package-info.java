/**
 * The durable log. Begin with {@link SegmentedLogStorage}; {@code LogRecovery} recovers it after a crash.
 *
 * <h2>The durable mark</h2>
 *
 * <p>A crash can leave an incomplete record at the end of the log: a torn tail. No other server relies on it, so
 * recovery cuts it off. A damaged record that was synced may have been acknowledged, so recovery refuses the log. These
 * rules tell the two apart:
 *
 * <ul>
 *   <li>Every record up to the mark was synced.
 *   <li>A batch costs one sync, that of its segment. The mark is moved later, by a sync of its own: when the log is
 *       idle, after 1,024 records or 1 MiB, and at both ends of a segment ({@code SyncedTail}).
 *   <li>Each record says how far the log was synced when it was written. So a record behind the mark can prove that
 *       earlier ones were synced ({@code DurabilityProof}).
 *   <li>Neither the mark nor a later record covers the last sync until the mark is moved. If a crash <em>and</em>
 *       damage to just these records happen in that time, they are cut off like a torn tail. DIVERGENCES.md, number 29,
 *       has the reasons.
 *   <li>On some disks, one power cut does both: it destroys the whole block that is being written. A padded log
 *       ({@code FileSegmentWriter}) never writes to a block with synced records.
 *   <li>Recovery copies intact records behind the mark to a new segment, because the kernel may hold them only in its
 *       cache ({@code UnprovenTail}).
 * </ul>
 *
 * <h2>Ways to write a log</h2>
 *
 * <p>{@code SegmentLogStorage} writes plain files, past the kernel's cache where the file system supports that
 * ({@code DirectWrites}), and pads them for some disks. {@code ChronicleLogStorage} writes through a Chronicle queue.
 * Both use the same format, so a node can change from one to the other.
 *
 * <h2>Shared logs</h2>
 *
 * <p>The groups of one process can share a log, so that one write and one sync cover the entries of all groups
 * ({@link SharedGroupLogs}). This log, the journal, is an ordinary log in a data directory of its own, and each of its
 * entries holds a {@code GroupRecord}. {@code GroupState} knows which records hold the entries of a group; {@code
 * JournalScan} finds them when the journal is opened, which reads all of it. {@code JournalCompaction} deletes old
 * segments and limits the size. A failed write or sync stops all groups of the journal. {@code node.properties} of each
 * group says that its log is there. A directory that has entries in a log of its own keeps that log: neither form can
 * be turned into the other.
 */
package io.balsa.raft.internal.storage.log;
