/**
 * One server of a Raft group, or of many groups ({@link io.balsa.raft.node.RaftHost}): the tasks, queues and futures around the Raft core.
 * Each task owns one thing, takes its work from a queue and never waits for another task. Begin with {@link
 * io.balsa.raft.node.RaftNode}, then read {@code NodeMachinery}, which makes the parts and connects them.
 *
 * <p>The tasks:
 *
 * <ul>
 *   <li>{@code RaftDriver} owns the core. It turns messages, requests and time into inputs of the core, and carries out the results.
 *   <li>{@code LogWriter} owns the end of the log. It appends what waits and syncs once for all of it. {@code GroupSync} does the sync
 *       for logs that groups share.
 *   <li>{@code Applier} owns the state machine. It applies committed entries and answers proposals and reads.
 *   <li>{@code SnapshotWriter} writes the node's own snapshots. {@code SnapshotTransfer} sends them to other servers and receives
 *       theirs.
 * </ul>
 *
 * <p>A command takes this way: {@code RaftNode.submit}, {@code Admission}, {@code RequestTable}, {@code RaftDriver},
 * {@code ProposalQueue} if it must wait for its turn, {@code ProposalBatcher}, the core, {@code LogWriter} and the
 * transport, the core again, {@code Applier}, {@code AppendedProposals}.
 *
 * <p>A command can meet three limits, and the refusal ({@code Busy}) names the one that it met:
 *
 * <ul>
 *   <li>{@code RequestTable} limits the unanswered requests of the node. The queues behind it need no limits of their own.
 *   <li>The core limits the bytes that are not committed.
 *   <li>{@code LogWriter} limits the bytes that wait for this server's disk. The others may commit entries without it, so the core's limit
 *       does not cover them.
 * </ul>
 *
 * <p>Which task runs on which thread is decided in {@code internal.platform.threads}.
 *
 * <p>Subjects with a narrow edge are below {@code internal.node}, and use nothing of this package. The others share the
 * requests in flight with the driver and the applier, or use internals of a public type such as
 * {@code CompactionPolicy}. Each list begins with the class to read first.
 *
 * <dl>
 *   <dt>Assembly and life cycle
 *   <dd>{@code RaftNode}, {@code NodeMachinery}, {@code NodeDescription}, {@code NodeTasks}, {@code NodeLife},
 *       {@code RaftOptions}, {@code MemoryLimits}, {@code Readiness}, {@code Handover}, {@code ProcessHold}
 *   <dt>Requests of clients
 *   <dd>{@code Admission}, {@code Request}, {@code RequestTable}, {@code Budget}, {@code Callback},
 *       {@code AdminRequest}, {@code NextLeaderRequests}
 *   <dt>The driver
 *   <dd>{@code RaftDriver}, {@code DriverRequests}, {@code DriverTime}, {@code LeaderEntries}, {@code PeerEvents},
 *       {@code PromiseRecord}
 *   <dt>Commands
 *   <dd>{@code Proposal}, {@code ProposalRun}, {@code ProposalQueue}, {@code ProposalBatcher}, {@code ProposalDelay},
 *       {@code CommitWindow}, {@code AppendedProposals}, {@code Backpressure}, {@code LeaderFence}
 *   <dt>The state machine
 *   <dd>{@code Applier}, {@code AppliedState}
 *   <dt>Reads
 *   <dd>{@code ReadRequest}, {@code ReadBatcher}, {@code StateReads}, {@code ReadBacklog}, {@code CallerReads}
 *   <dt>Taking snapshots
 *   <dd>{@code SnapshotTaker}, {@code SnapshotWriter}, {@code SnapshotAttempt}, {@code SnapshotRequests},
 *       {@code CheckpointTask}, {@code CompactionPolicy}, {@code LogRetention}
 *   <dt>Snapshots for followers and backups; {@code internal.node.transfer} has the protocol
 *   <dd>{@code SnapshotTransfer}, {@code ReceivedSnapshot}, {@code SnapshotParts}, {@code SnapshotPartRead},
 *       {@code RateLimit}
 *   <dt>Health
 *   <dd>{@code DriverHealth}, {@code FollowerReports}, {@code Succession}, {@code DriverWatch}, {@code NodeHealth},
 *       {@code NodeConditions}, {@code HealthView}
 *   <dt>Listeners, metrics and tracing
 *   <dd>{@code RoleListener}, {@code RoleAnnouncer}, {@code Leadership}, {@code LeaderHistory}, {@code NodeFigures},
 *       {@code FailureCounts}, {@code TracedCommands}
 *   <dt>Many groups in one process
 *   <dd>{@code RaftHost}, {@code HostBounds}, {@code Reclaimer}, {@code HostedTransport},
 *       {@code Quiescence}, {@code SnapshotBudget}, {@code SnapshotSlot}
 * </dl>
 */
package io.balsa.raft.node;
