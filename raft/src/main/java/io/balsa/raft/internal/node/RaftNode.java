package io.balsa.raft.internal.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.heap.HaltReason;
import io.balsa.raft.internal.base.heap.PrimitiveTables;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.node.driver.RaftDriver;
import io.balsa.raft.internal.node.durability.GroupSync;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.node.health.HealthView;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.leadership.RoleListener;
import io.balsa.raft.internal.node.lifecycle.NodeLife;
import io.balsa.raft.internal.node.membership.MemberMetadata;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.internal.node.requests.NodeFigures;
import io.balsa.raft.internal.node.snapshots.SnapshotBudget;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.platform.pools.RetryingExecutor;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.internal.port.storage.GroupLogs;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.storage.KnownMembers;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.node.Leadership;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeState;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.NotReadyException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.StateMachine;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * One server of a Raft group. It replicates commands to a {@link StateMachine} and answers reads from it. It leaves
 * requests to {@link NodeRequests}, and its start and end to {@link StartStop}. Thread-safe.
 *
 * <p>The node owns its storages and its transport, and closes them. If a sync, the state machine or an invariant fails, the node halts: it
 * answers all pending requests and closes the transport, so that the others elect a leader. {@link #halted()} then gives the cause. A node
 * can't be started again.
 *
 * <p>Futures of {@link #submit} are completed on threads of Raft, so their continuations must not block. Futures of {@link #propose},
 * {@link #read} and {@link #halted} are completed on the executor of the builder, which also calls role listeners.
 */
public final class RaftNode implements RaftService, HealthView.Node, AutoCloseable {
    private final NodeDescription description;
    private final NodeId id;
    private final NodeLife life;
    final NodeMachinery machinery;
    private final RaftDriver driver;
    private final MembershipWatch membership;
    private final HealthView health;
    private final CallerReads callerReads;
    final NodeRequests requests;
    private final StartStop startStop;
    private final CompletableFuture<Exclusion> excluded = new CompletableFuture<>();

    private RaftNode(NodeDescription description) {
        PrimitiveTables.requireAgrona();
        description.check();
        this.description = description;
        this.id = description.id;
        this.life = new NodeLife(id, new RetryingExecutor(description.executor), description.daemon);
        this.machinery =
                new NodeMachinery(description, life, exclusion -> life.tell(() -> excluded.complete(exclusion)));
        this.driver = machinery.driver;
        this.membership = machinery.membership;
        this.health = new HealthView(
                this,
                machinery.groupName(),
                life,
                driver,
                description.monitor,
                description.clock,
                description.directory,
                description.metadata);
        this.callerReads = new CallerReads(this, life, machinery);
        driver.health().listen(health::announce, machinery.health::diverged);
        this.requests = new NodeRequests(description, life, machinery, health, this::status);
        this.startStop = new StartStop(description, life, machinery, health, callerReads, this);
        machinery.applier.offer(requests::submitBatch);
    }

    /** Returns a builder for a node with this name. */
    public static Builder builder(NodeId id) {
        return new Builder(id);
    }

    /** The name of this node. */
    @Override
    public NodeId id() {
        return id;
    }

    /**
     * Starts to take part in the group. Call this once. The process keeps running until the node is closed or halts, also after {@code main}
     * has returned.
     *
     * @throws java.io.UncheckedIOException if the transport's address can't be listened on; the node is closed then
     */
    public void start() {
        startStop.start();
    }

    /**
     * Sends a request to this node only. The request is refused if it needs the leader and this node does not lead. The future is completed
     * on a thread of Raft.
     */
    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return requests.submit(request, LeaderFence.NONE);
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return requests.submitAll(commands, LeaderFence.NONE, responses);
    }

    /**
     * Sets the listener for this node's leaderships. Internal; applications call {@code RaftGroup.onLeadership}.
     *
     * @param listener gets the current fencing token and then each change, in order, on a thread of Raft; 0 stands for
     *     no leadership. With a token it gets a service that appends commands during that leadership or never
     */
    public void followLeadership(ObjLongConsumer<RaftService> listener) {
        machinery.fence.listen(
                token -> listener.accept(token == LeaderFence.NONE ? null : requests.boundTo(token), token));
    }

    /**
     * Proposes a command. It is applied if this node leads and keeps the leadership.
     *
     * @param command copied, so the caller may change it afterwards
     * @return completed on the executor, always normally, with the outcome of the command
     */
    public CompletableFuture<ClientResponse> propose(byte[] command) {
        return requests.onExecutor(command.length, new ClientRequest.Propose(command.clone()));
    }

    /**
     * Reads from the state machine of this node.
     *
     * @param minIndex for {@link ReadConsistency#SESSION}, see {@link ClientRequest.Read#minIndex()}
     * @param timeout how long it may take, including the time in the state machine
     * @return completed on the executor, always normally, with the answer or the reason why there is none
     */
    public CompletableFuture<ClientResponse> read(
            ReadConsistency consistency, long minIndex, byte[] query, Duration timeout) {
        return requests.onExecutor(
                query.length, new ClientRequest.Read(consistency, minIndex, query, timeout.toMillis()));
    }

    /**
     * Runs a query on the calling thread, beside other such queries and never beside a call of the node to its state machine. Blocks until the
     * state is as recent as the consistency requires. Internal; applications call {@code RaftGroup.readShared}.
     *
     * @param minIndex see {@link #read}
     * @param timeoutNanos bounds the wait, not the query
     * @param unserved is called instead of the query, with the reason
     */
    public <R> R readShared(
            ReadConsistency consistency,
            long minIndex,
            long timeoutNanos,
            Supplier<R> query,
            Function<String, R> unserved) {
        return callerReads.read(consistency, minIndex, timeoutNanos, query, unserved);
    }

    /**
     * Like a local {@link #readShared}, but the function runs between two entries on the state's own thread, beside no
     * reader. Internal.
     */
    public <R> R runExclusively(long timeoutNanos, Supplier<R> function, Function<String, R> unserved) {
        return callerReads.runExclusively(timeoutNanos, function, unserved);
    }

    /** Whether the calling thread is in a command or a read, so that this node applies nothing until it returns. */
    public boolean isStateHeldByCurrentThread() {
        var readers = machinery.applier.readers();
        return readers.isExcludedByCurrentThread() || readers.includesCurrentThread();
    }

    /**
     * Changes the members of the group, if this node leads. Only one change can be under way.
     *
     * @return completed on the executor, always normally, with {@link ClientResponse.Done} when the change is committed, or with the reason
     *     why it is not
     */
    public CompletableFuture<ClientResponse> changeMembership(MembershipChange change) {
        return requests.onExecutor(0, new ClientRequest.ChangeMembership(change));
    }

    /**
     * Transfers the leadership to another server, if this node leads.
     *
     * @param target the next leader; empty for the server that is most up to date
     * @return completed on the executor, always normally, with {@link ClientResponse.Done} when another server leads, or with the reason why
     *     none does
     */
    public CompletableFuture<ClientResponse> transferLeadership(Optional<NodeId> target) {
        return requests.onExecutor(0, new ClientRequest.TransferLeadership(target));
    }

    /** Runs an action between two entries, alone with the state. It may take long, and its failure halts the node. */
    public void runOnState(Runnable action) {
        machinery.applier.validate(action);
    }

    /** The writer of this node's snapshots, for the tasks of a layered state. Internal. */
    public SnapshotWriter snapshotWriter() {
        return machinery.snapshotWriter.orElseThrow();
    }

    /** See {@link SnapshotWriter#compactThrough}. */
    public void compactThrough(long snapshotIndex, long compactedIndex) {
        machinery.snapshotWriter.ifPresent(
                writer -> writer.compactThrough(snapshotIndex, compactedIndex, machinery.applier::lastApplied));
    }

    /**
     * Takes a snapshot now, unless the latest one has all applied entries.
     *
     * @return completed on the executor with the index of the durable snapshot, or with the reason why none could be written
     * @throws IllegalStateException if the node has no snapshot storage
     */
    public CompletableFuture<Long> takeSnapshot() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        CompletableFuture<?> unused = machinery
                .snapshotWriter
                .orElseThrow(() -> new IllegalStateException("node " + id + " has no snapshot storage"))
                .request(machinery.applier.lastApplied())
                .whenComplete((index, failure) -> life.tell(() -> {
                    if (failure == null) {
                        result.complete(index);
                    } else {
                        result.completeExceptionally(failure);
                    }
                }));
        return result;
    }

    /**
     * Waits until this node can serve a strong read, which needs a leader that this node can reach. Nodes of a group may start in any order,
     * minutes apart.
     *
     * @param timeout how long to wait at most
     * @throws NotReadyException when the time is over; the message names each member that can't be reached, and why. Thrown at once if the
     *     node has halted, was closed, differs from the majority, or takes no part in its group any more. Also thrown if the calling thread is interrupted, whose
     *     interrupt status stays set
     */
    public void awaitReady(Duration timeout) {
        machinery.readiness.await(timeout);
    }

    /** Why this node can't serve a strong read, in the words of {@link #awaitReady}. For use after a read has failed. Does not wait. */
    public String whyNotReady() {
        return machinery.readiness.why();
    }

    /** The members of the group by this node's log, including a change that is not committed yet. */
    @Override
    public Configuration members() {
        return driver.observed().configuration();
    }

    /** How many elections of a leader this node has heard of since it started. The first leader counts. */
    @Override
    public long leaderChanges() {
        return machinery.announcer.leaderChanges();
    }

    /** The last leaders that this node has known since it started, at most 100, the latest first. */
    public List<Leadership> leaderships() {
        return machinery.leaders.leaderships();
    }

    /** Figures for metrics. Does not wait, and costs the node's requests nothing. */
    public NodeFigures figures() {
        return new NodeFigures(
                machinery.admission.figures(), machinery.leaders.unchanged(), machinery.logWriter.queuedBytes());
    }

    /** Whether this node would now serve a {@code LEASE} read without a round trip. For monitoring, from any thread: the lease may expire at once. */
    public boolean hasReadLease() {
        return machinery.lease.isValid();
    }

    /** For how long this node has applied no entry. Meanwhile the clock of its state stands still. */
    public Duration idle() {
        return machinery.applier.idle();
    }

    /**
     * Measures how long the log's syncs take, for metrics. On a log that groups share, a node reports the sync of each of its batches.
     *
     * @param nanos called from now on after each sync, on the thread that synced, so it must be quick. If it throws an exception, it is not
     *     called any more
     */
    public void onSync(LongConsumer nanos) {
        machinery.logWriter.syncs().add(nanos);
    }

    /**
     * Measures for how long this node stood still although it had work: the process was stopped, collected garbage, or found no free
     * processor.
     *
     * @param nanos called like the listener of {@link #onSync}, after each pause of some 25 ms or more
     */
    public void onPause(LongConsumer nanos) {
        machinery.driver.pauses().add(nanos);
    }

    /**
     * Measures for how long commands wait in front of this leader's log, because its links, disks or state are busy.
     *
     * @param nanos called like the listener of {@link #onSync}, for each command that had to wait, or once for several
     *     that arrived together
     */
    public void onCommandWait(LongConsumer nanos) {
        machinery.driver.waits().add(nanos);
    }

    /**
     * The members that this node has a connection to, and itself. A member counts as reachable until the first attempt to connect to it
     * has failed.
     */
    @Override
    public Set<NodeId> reachableMembers() {
        return driver.health().reachable(members());
    }

    /** The leader that this node follows or is; empty if it knows none, or takes no part. Cheaper than {@link #status}. */
    @Override
    public Optional<LeaderHint> leader() {
        return life.isRunning() && exclusion().isEmpty() ? machinery.leaderHint() : Optional.empty();
    }

    /** The status of this node. A node that has stopped is a follower without a leader. */
    @Override
    public NodeStatus status() {
        Observed observed = driver.observed();
        boolean stopped = life.hasStopped();
        return new NodeStatus(
                description.clusterId,
                id,
                stopped ? Role.FOLLOWER : observed.role(),
                observed.term(),
                stopped ? Optional.empty() : machinery.leaderHint(),
                observed.configuration(),
                observed.commitIndex(),
                machinery.applier.lastApplied(),
                observed.snapshotIndex(),
                observed.firstIndex(),
                observed.lastIndex(),
                stopped ? List.of() : driver.progress(),
                membership.exclusion(),
                Optional.empty(),
                BalsaVersion.known(),
                machinery.clientAddresses(observed.configuration().members()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** How well this node keeps up, and what is wrong with it or other members. Does not wait, even while the node hangs. */
    public Health health() {
        return health.health();
    }

    /** The metadata that this node was configured with, for each current member that has some. Immutable. */
    public Map<NodeId, Map<String, String>> metadata() {
        return description.metadata.of(members());
    }

    /** Whether the cluster works, and how many more failures it survives, as this node knew it a second ago. Sends no request, and does not wait. */
    public ClusterHealth clusterHealth() {
        return health.verdict();
    }

    /** Where this node is in its life cycle, and when it has last seen each member. Does not wait. */
    public NodeState nodeState() {
        return health.state();
    }

    /** Why this node takes no part in its group now; empty as long as it knows of no reason. */
    @Override
    public Optional<Exclusion> exclusion() {
        return membership.exclusion();
    }

    /**
     * Completed, on the executor, when this node takes no part in its group any more, because it was removed or the others refuse it. The
     * node keeps running as a follower without a leader, so that its status can be read. The application may close it.
     */
    public CompletableFuture<Exclusion> excluded() {
        return excluded.copy();
    }

    /**
     * Whether this node has lost its data, or was removed while it was down and is to rejoin, and so must be closed and started again. It then waits to be let back in under its name, as a new
     * member. Known when {@link #excluded()} completes.
     */
    public boolean mustStartAgain() {
        return membership.mustStartAgain();
    }

    /**
     * Completed, on the executor, when the node has stopped: normally after {@link #close}, and exceptionally, with the cause, after a halt.
     * Applications usually end their process after a halt.
     */
    public CompletableFuture<Void> halted() {
        return life.halted();
    }

    /**
     * Stops the node: answers pending requests, ends its threads, and closes the storages and the transport. A leader first transfers its
     * leadership, see {@link RaftOptions#handoverTimeout()}. Closing twice does nothing. A node can be closed at any time, also during an
     * election or after a halt.
     */
    @Override
    public void close() {
        startStop.close();
    }

    /** The first step of {@link #close}. It waits for a successor only once per term. */
    void handOver() {
        startStop.handOver();
    }

    /**
     * Takes the snapshot of {@link #close} without blocking. Internal, for a simulator that has only one thread. The
     * node takes no snapshot afterwards.
     *
     * @return completed on a thread of Raft
     */
    public CompletableFuture<?> takeLastSnapshot() {
        return machinery.snapshotWriter.orElseThrow().requestLast(machinery.applier.lastApplied());
    }

    /** Collects the parts and options of a node. */
    public static final class Builder {
        private final Log logger = Log.ofReplica(RaftNode.class);
        private final NodeDescription description;

        private Builder(NodeId id) {
            description = new NodeDescription(id);
        }

        /** The name of the node's cluster; {@code balsa} unless set. */
        public Builder clusterId(String value) {
            description.clusterId = Objects.requireNonNull(value, "clusterId");
            return this;
        }

        /** All voting members of a new group, including this node; only this node unless set. */
        public Builder voters(Collection<NodeId> value) {
            return initialConfiguration(Configuration.of(List.copyOf(value)));
        }

        /**
         * The members of a new group, the same on all of them. Once this node has data, the data say who the members are. A list that
         * differs then causes a warning, and its addresses still help to find the members. Use {@link Configuration#EMPTY} for a node that
         * joins a group. It then waits for a message of that group's leader.
         */
        public Builder initialConfiguration(Configuration value) {
            description.configuration = Objects.requireNonNull(value, "initialConfiguration");
            return this;
        }

        /**
         * Names voters of a new group that will never start, so that the others need not wait for them. Dangerous: if such a server has data
         * of this group, the others have founded a second, empty group. It has no effect once this node has data.
         */
        public Builder unsafeFoundWithout(Collection<NodeId> value) {
            description.absentFounders = Set.copyOf(value);
            return this;
        }

        /** The {@linkplain RaftNode#metadata metadata} of members, by {@link NodeId#name}. Don't modify the inner maps afterwards. */
        public Builder metadata(Map<String, Map<String, String>> value) {
            description.metadata = new MemberMetadata(value);
            return this;
        }

        /** Stores the log. The node owns and closes it. */
        public Builder log(LogStorage value) {
            description.log = value;
            return this;
        }

        /** Stores term and vote. The node owns and closes it. */
        public Builder hardState(HardStateStorage value) {
            description.hardStates = value;
            return this;
        }

        /** Stores snapshots. Without it, none are taken or received. The node owns and closes it. */
        public Builder snapshots(SnapshotStorage value) {
            description.snapshots = Optional.of(value);
            return this;
        }

        /**
         * Keeps entries and snapshots in progress within their shares of a budget, and reports their use there. Limits of the options are
         * lowered to fit. Without a budget, only the options apply.
         */
        public Builder memory(MemoryBudget value) {
            description.memory = Optional.of(value);
            return this;
        }

        /** Sends messages to the other servers. The node owns and closes it. */
        public Builder transport(Transport value) {
            description.transport = value;
            return this;
        }

        /** The replicated state. */
        public Builder stateMachine(StateMachine value) {
            description.stateMachine = value;
            return this;
        }

        /** The node's clock. */
        public Builder clock(Clock value) {
            description.clock = value;
            return this;
        }

        /** Knows where the other servers take clients; without it, clients are not directed to the leader. */
        public Builder peerDirectory(PeerDirectory value) {
            description.directory = Objects.requireNonNull(value, "peerDirectory");
            return this;
        }

        /** {@code host:port} where this node takes clients. The other servers direct clients there while this node leads. */
        public Builder clientAddress(String value) {
            Objects.requireNonNull(value, "clientAddress");
            return clientAddress(() -> value);
        }

        /** Like {@link #clientAddress(String)}, for a port that is known only later. The supplier must not block or return null. */
        public Builder clientAddress(Supplier<String> value) {
            description.clientAddress = Objects.requireNonNull(value, "clientAddress");
            return this;
        }

        /**
         * Gives the node's tasks their threads; each has a thread of its own unless set. See {@link
         * io.balsa.raft.internal.platform.threads}.
         */
        public Builder dutyRunner(TaskRunner value) {
            description.taskRunner = Objects.requireNonNull(value, "dutyRunner");
            return this;
        }

        /** Whether the process may end while the node runs, after {@code main} has returned; {@code false} unless set. */
        public Builder daemon(boolean value) {
            description.daemon = value;
            return this;
        }

        /**
         * Lets a server without data come back under its name when the others know another data directory by it.
         *
         * @param value gives the data directory another id, durably. The node must be started again after that, see {@link
         *     RaftNode#mustStartAgain}
         */
        public Builder becomeNewDisk(Runnable value) {
            description.becomeNewDisk = Optional.of(value);
            return this;
        }

        /** Remembers the members for the case that this node loses its data; without it, the list of the caller must name them all. */
        public Builder knownMembers(KnownMembers value) {
            description.knownMembers = Objects.requireNonNull(value, "knownMembers");
            return this;
        }

        /** Derives the runner of the node's tasks from the {@link #dutyRunner}, which still runs its watchdog. Internal; Balsa's groups add their threads with it. */
        public Builder wrapDutyRunner(UnaryOperator<TaskRunner> value) {
            description.wrapRunner = Objects.requireNonNull(value, "wrapDutyRunner");
            return this;
        }

        /** Adds the findings of the node's host to its own. Internal; Balsa's builders set it. */
        public Builder monitor(HostMonitor value) {
            description.monitor = Optional.of(value);
            return this;
        }

        /**
         * Reads the session and the sequence number of a command whose format is not that of a group, so that sessions
         * can take turns at the leader's log. It must be quick, and accept any bytes. Internal; the coordination
         * service sets it.
         */
        public Builder envelopes(Function<byte[], CommandEnvelope> value) {
            description.envelopes = Objects.requireNonNull(value, "envelopes");
            return this;
        }

        /** Gives the task that syncs a log that groups share; without it, the node syncs the log itself. */
        Builder groupSyncs(Function<GroupLogs, Optional<GroupSync>> value) {
            description.groupSyncs = value;
            return this;
        }

        /** The limits on sending snapshots that the node shares with other groups. */
        Builder snapshotBudget(SnapshotBudget value) {
            description.snapshotBudget = Optional.of(value);
            return this;
        }

        /** Timeouts and limits. */
        public Builder options(RaftOptions value) {
            description.options = Objects.requireNonNull(value, "options");
            return this;
        }

        /** The commands that messages recommend; those of the tool {@code balsa} unless set. */
        public Builder memberCommands(MemberCommands value) {
            description.memberCommands = Objects.requireNonNull(value, "memberCommands");
            return this;
        }

        /** Called after each change of role, term or leader. A second listener replaces the first. */
        public Builder onRoleChange(RoleListener value) {
            description.roleListener = Objects.requireNonNull(value, "roleListener");
            return this;
        }

        /** Runs callbacks of the application; the executor of {@link CompletableFuture}'s async methods unless set. */
        public Builder executor(Executor value) {
            description.executor = Objects.requireNonNull(value, "executor");
            return this;
        }

        /**
         * Makes the node and reads its storages, but does not start it.
         *
         * @throws io.balsa.raft.port.StorageException if a storage is damaged
         * @throws IllegalArgumentException if an option is wrong; the message names it
         */
        public RaftNode build() {
            NodeDescription copy = description.copy();
            try {
                return new RaftNode(copy);
            } catch (RuntimeException | Error failure) {
                copy.closeParts(failure);
                if (HaltReason.isFullHeap(failure)) {
                    logger.error("node {} can't start: {}", copy.id, HaltReason.of(failure));
                }
                throw failure;
            }
        }
    }
}
