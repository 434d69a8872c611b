/**
 * One server of a Raft group, or of many groups ({@link RaftHost}): the tasks, queues and futures around the Raft core.
 * Each task owns one thing, takes its work from a queue and never waits for another task. Begin with {@link RaftNode},
 * then read {@code NodeMachinery}, which makes the parts and connects them. The parts are in the packages below this
 * one, and use nothing of it.
 *
 * <p>The tasks:
 *
 * <ul>
 *   <li>{@code RaftDriver}, in {@code driver}, owns the core. It turns messages, requests and time into inputs of the
 *       core, and carries out the results.
 *   <li>{@code LogWriter}, in {@code durability}, owns the end of the log. It appends what waits and syncs once for all
 *       of it. {@code GroupSync} does the sync for logs that groups share.
 *   <li>{@code Applier}, in {@code apply}, owns the state machine. It applies committed entries and answers proposals
 *       and reads.
 *   <li>{@code SnapshotWriter}, in {@code snapshots}, writes the node's own snapshots. {@code SnapshotTransfer} sends
 *       them to other servers and receives theirs.
 * </ul>
 *
 * <p>A command takes this way: {@code NodeRequests}, {@code Admission}, {@code RequestTable}, {@code RaftDriver},
 * {@code ProposalQueue} if it must wait for its turn, {@code ProposalBatcher}, the core, {@code LogWriter} and the
 * transport, the core again, {@code Applier}, {@code AppendedProposals}.
 *
 * <p>A command can meet three limits, and the refusal ({@code Busy}) names the one that it met:
 *
 * <ul>
 *   <li>{@code RequestTable} limits the unanswered requests of the node. The queues behind it need no limits of their
 *       own.
 *   <li>The core limits the bytes that are not committed.
 *   <li>{@code LogWriter} limits the bytes that wait for this server's disk. The others may commit entries without it,
 *       so the core's limit does not cover them.
 * </ul>
 *
 * <p>Which task runs on which thread is decided in {@code internal.platform.threads}.
 */
package io.balsa.raft.internal.node;
