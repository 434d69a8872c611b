/**
 * The data directory of a node: its owner, its lock and its layout. Begin with
 * {@link io.balsa.raft.internal.storage.directory.DataDirectory}, which opens it for a running node.
 *
 * <p>{@link StoppedNode} and {@link StoppedGroup} read it for the tools, and {@link DirectoryOfNewCluster} creates one
 * for a restore. {@link GroupFiles} has the directories of a host of many groups.
 *
 * <table>
 * <caption>Files and classes</caption>
 * <tr><th>File<th>Content<th>Class
 * <tr><td>{@code node.properties}<td>the owner, the store id, the marks, where the log is, and which keys the files
 *     need<td>{@code DirectoryIdentity}
 * <tr><td>{@code lock}<td>the process that uses the directory; the groups of a host share
 *     {@code ../groups.lock}<td>{@code DirectoryLock}
 * <tr><td>{@code hard-state}<td>term and vote<td>{@code HardStateFormat}
 * <tr><td>{@code promise}<td>the longest election timeout on which the lease of a leader may still
 *     rely<td>{@code PromiseFile}
 * <tr><td>{@code state}<td>the store of a state on disk, and its checkpoints<td>{@code StoreDirectory}
 * <tr><td>{@code state-kind}<td>the kind of state that ran last<td>{@code StateKind}
 * <tr><td>{@code founders}<td>the members with which the server began, until the log or a snapshot names
 *     others<td>{@code MembersFile}
 * <tr><td>{@code list-entry}<td>the address of a node that follows its list<td>{@code OwnListEntry}
 * <tr><td>{@code log/mark}<td>the durable mark<td>{@code DurableMark}
 * <tr><td>{@code log/*.segment}, {@code log/*.cq4}<td>log entries<td>{@code SegmentFiles}, {@code LogRecord},
 *     {@code EntryBytes}
 * <tr><td>{@code snapshots/}<td>snapshots, and the received part of the next one<td>{@code SnapshotFiles},
 *     {@code SnapshotFormat}
 * <tr><td>{@code known-peers}<td>the data directory of each other server, to refuse one that was
 *     wiped<td>{@code KnownPeers}
 * <tr><td>{@code known-peers-lineages}<td>the latest marks of these directories, to refuse an old
 *     copy<td>{@code KnownPeers}
 * <tr><td>{@code known-peers-formats}<td>the newest command format that each other server knows<td>{@code KnownFormats}
 * <tr><td>{@code has-users}<td>nothing; it is there while a coordination cluster has users<td>{@code KnownRules}
 * <tr><td>{@code was-lost}<td>the id of a running node that found the directory deleted or
 *     unmounted<td>{@code RecreatedDirectory}
 * </table>
 */
package io.balsa.raft.internal.storage.directory;
