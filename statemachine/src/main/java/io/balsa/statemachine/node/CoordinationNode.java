package io.balsa.statemachine.node;

import io.balsa.raft.NodeBuilder;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.group.settings.NodeBuilderAccess;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.node.Leadership;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.NodeServices;
import io.balsa.raft.port.NodeState;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.Verification;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.assembly.NodeAssembly;
import io.balsa.statemachine.internal.assembly.NodeDescription;
import io.balsa.statemachine.internal.assembly.RunningNode;
import io.balsa.statemachine.internal.tracing.NodeTracingAccess;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.tracing.NodeTracing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One server of a cluster that runs in the process of an application. It has the Raft node with its log, its connections,
 * its state machine and its client port. Thread-safe.
 */
public final class CoordinationNode implements AutoCloseable {
    static {
        CoordinationNodeAccess.install(front -> front.parts, builder -> builder.description);
    }

    private final RunningNode parts;
    private final RaftNode node;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Void> fullyClosed = new CompletableFuture<>();

    private CoordinationNode(RunningNode parts) {
        this.parts = parts;
        this.node = parts.raft();
    }

    /** Begins the description of a node with this name. */
    public static Builder builder(String nodeId) {
        return new Builder(nodeId);
    }

    /** The name of the node. */
    public NodeId id() {
        return node.id();
    }

    /** The address for clients, as {@code host:port}. */
    public String clientAddress() {
        return parts.clientAddress();
    }

    /**
     * Waits until this node can serve a linearizable read: there is a leader, and this node is connected to it. The members
     * of a cluster may start in any order, minutes apart. A new cluster begins when all members have been connected once.
     *
     * @param timeout the longest time to wait
     * @throws io.balsa.raft.port.NotReadyException after the timeout, with the reason for each member that can't be reached; at once if the
     *     node has halted, differs from the majority, was closed or was removed from the cluster; or if the calling thread is interrupted, which it stays
     */
    public void awaitReady(Duration timeout) {
        parts.sessions().awaitReady(timeout);
    }

    /** The present status of the node. */
    public NodeStatus status() {
        return parts.completion().apply(node.status());
    }

    /** How well the node keeps up, and what is wrong with it or other members. Does not wait, even while the node hangs. */
    public Health health() {
        parts.monitor().refresh();
        return node.health();
    }

    /** The metadata that this node was configured with, for each current member that has some. Immutable. */
    public Map<NodeId, Map<String, String>> metadata() {
        return node.metadata();
    }

    /** Whether the cluster works, and how many more failures it survives, as this node knew it a second ago. Sends no request, and does not wait. */
    public ClusterHealth clusterHealth() {
        parts.monitor().refresh();
        return node.clusterHealth();
    }

    /** Where this node is in its life cycle, and when it has last seen each member. Does not wait. */
    public NodeState nodeState() {
        return node.nodeState();
    }

    /** The components that the application keeps with this node, and their health checks. */
    public NodeServices services() {
        return parts.monitor().services();
    }

    /** Like {@link StateClient#generation}, from this node's state: 0 until it has applied the entry that sets it. Does not block. */
    public long generation() {
        return parts.stateMachine().generation();
    }

    /** An upper bound of the bytes of a key's value in this node's state, which may lag behind the leader's. Does not block. */
    public int maxValueBytesOf(String key) {
        return parts.stateMachine().maxValueBytesOf(key);
    }

    /** Unlike {@link #halted}, this completes only in {@link #close}, so the meters of a halted node still show it. */
    CompletionStage<Void> whenClosed() {
        return fullyClosed;
    }

    /** The members of the cluster by the log of this node. The latest change may not be committed yet. */
    public Configuration members() {
        return node.members();
    }

    /** The number of leaders that this node has seen since it started. The first one counts. */
    public long leaderChanges() {
        return node.leaderChanges();
    }

    /** For how long the node has known its present leader; without a leader, for how long it has had none. */
    public Duration leaderUnchanged() {
        return node.figures().leaderUnchanged();
    }

    /** The last leaders known since this node started, at most 100, the latest first. That is the current leader, if {@link #status} has one. */
    public List<Leadership> leaderships() {
        return node.leaderships();
    }

    /** This node and the members that it is connected to. A member counts until a connection to it has failed. */
    public Set<NodeId> reachableMembers() {
        return node.reachableMembers();
    }

    /** The messages that other parts of Balsa than Raft send between the members. */
    public MemberMessages memberMessages() {
        return parts.memberMessages();
    }

    /** Why this node takes no part in its cluster now; see {@link NodeStatus#exclusion}. Cheaper than {@link #status}. */
    public Optional<Exclusion> exclusion() {
        return node.exclusion();
    }

    /**
     * Completed when the node learns that it no longer belongs to the cluster, because it was removed or the others
     * reject it. It keeps running without a leader, so that its status can be read. The application may close it.
     */
    public CompletableFuture<Exclusion> excluded() {
        return node.excluded();
    }

    /**
     * Whether this node must be closed and started again to rejoin, because it has lost its data or was removed while
     * it was down. This is known when {@link #excluded} completes.
     */
    public boolean mustStartAgain() {
        return node.mustStartAgain();
    }

    /**
     * Adds, promotes, demotes, replaces or removes one member, from any member. To add one, start it with {@link Builder#join}, add it as a
     * learner, and promote it. A change that has to wait for a leader, an earlier change or a learner is retried for 10 s. Repeating a finished
     * change succeeds. Take IDs from {@link #members}, since that of a member that has rejoined is not its name.
     *
     * @return completes, on a thread that may block, when the change is committed; {@link #members} of a follower may show it a moment later.
     *     It fails with a {@link io.balsa.raft.client.NotAppliedException} if the change was rejected or this node is closed, or with an
     *     {@link io.balsa.raft.client.OutcomeUnknownException}: then check {@link #members}
     */
    public CompletableFuture<Void> changeMembers(MembershipChange change) {
        Objects.requireNonNull(change, "change");
        return parts.sessions().administer((changes, timeout) -> changes.change(change, timeout));
    }

    /**
     * Transfers the leadership to a voter, from any member. Commands wait meanwhile.
     *
     * @return completes when that voter leads, and this node knows it. It retries and fails like {@link #changeMembers}
     */
    public CompletableFuture<Void> transferLeadership(NodeId voter) {
        Objects.requireNonNull(voter, "voter");
        return parts.sessions().administer((changes, timeout) -> changes.transferLeadership(voter, timeout));
    }

    /** Compares the states of all members at one log index; see {@link io.balsa.raft.RaftGroup#verify}. */
    public CompletableFuture<Verification> verify(Duration timeout) {
        return parts.verifier().verify(timeout, ApplicationThreads.shared());
    }

    /** Opens a session with the default options; see {@link #openSession(SessionOptions)}. */
    public Session openSession() {
        return openSession(SessionOptions.defaults());
    }

    /**
     * Opens a session in this process. Reads that need no leader are served by this node. Close the session before the node.
     *
     * <p>This method may be called right after the start of the node. It waits until the node is ready, see {@link
     * #awaitReady}. The first time it waits for up to 10 minutes, since other members may start later, and after that for
     * the request timeout. {@link SessionOptions.Builder#openTimeout} sets another time. With {@link
     * SessionOptions.Builder#openInBackground} it returns at once.
     *
     * <p>This node serves the session's linearizable reads, also as a follower. While it lags, the leader does.
     *
     * @throws io.balsa.raft.client.RequestException if no session could be opened in time; the message has the reason for
     *     each member that can't be reached
     * @throws IllegalStateException if this node is closed
     */
    public Session openSession(SessionOptions options) {
        return parts.sessions().open(options);
    }

    /**
     * A client without a session in this process, for probes and tools. It reads from this node where the consistency allows it. It is closed
     * with the node.
     *
     * @param options of which the request timeout counts; the others only if a session must be opened
     * @throws IllegalStateException if this node is closed
     */
    public StateClient withoutSession(SessionOptions options) {
        return parts.sessions().withoutSession(options);
    }

    /** Whether the cluster has users, as far as this node knows. Without users, each client may do everything. */
    public boolean hasUsers() {
        return parts.access().rules().hasUsers();
    }

    /** Whether a service instance is registered in the cluster, as far as this node knows. */
    public boolean hasServices() {
        return parts.stateMachine().heapUse().services() > 0;
    }

    /**
     * Completes when the node has stopped: normally after {@link #close}, exceptionally if it halted to protect its data,
     * for example after a failed write. Then the application usually ends its process.
     */
    public CompletableFuture<Void> halted() {
        return node.halted();
    }

    /**
     * Transfers the leadership if the node has it, and stops the node, also on an interrupted thread. Closing twice does nothing.
     *
     * <p>It also closes the open sessions of {@link #openSession}, but does not end them at the cluster. Their locks and
     * services stay until their time to live is over. To release them at once, close the sessions before the node.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            parts.close(() -> fullyClosed.complete(null));
        }
    }

    /** Describes a node and starts it. */
    public static final class Builder extends NodeBuilder<Builder> {
        private final NodeDescription description;

        private Builder(String nodeId) {
            super(nodeId, "balsa");
            description = new NodeDescription(NodeBuilderAccess.settingsOf(this));
        }

        /** Like {@link RaftGroup.Builder#worker}: adds a member that serves its application, but never votes. */
        public Builder worker(String nodeId, String address) {
            description.settings.addWorker(nodeId, address);
            return this;
        }

        /**
         * Like {@link RaftGroup.Builder#followMemberList}: makes the membership follow the {@link #member} list. {@link
         * CoordinationNode#health} says what is pending, and why.
         */
        public Builder followMemberList() {
            description.settings.followsList = true;
            return this;
        }

        /**
         * Like {@link RaftGroup.Builder#restoreLostMembers}: lets a member that has lost its data rejoin without an
         * operator. See also {@link CoordinationNode#mustStartAgain}.
         */
        public Builder restoreLostMembers() {
            description.settings.restoresLost = true;
            return this;
        }

        /**
         * Keeps all data in memory, for tests. Only a node that this same builder starts again finds that data. Any
         * other has lost its votes and its log, which Raft relies on.
         */
        @Override
        public Builder inMemory() {
            NodeMemory memory = new NodeMemory();
            description.settings.keepIn(() -> memory);
            return this;
        }

        /**
         * Tells an observer of the requests of clients, for an audit log. It hears of each request that it wants, of each one that was denied,
         * and of each refused login. The default is {@link AccessObserver#NONE}.
         */
        public Builder accessObserver(AccessObserver observer) {
            description.accessObserver = Objects.requireNonNull(observer, "observer");
            return this;
        }

        /** Adds the work of this node to the traces of its clients. The default traces nothing. */
        public Builder tracing(NodeTracing newTracing) {
            description.tracing = Optional.of(NodeTracingAccess.tracer(newTracing));
            return this;
        }

        /**
         * The port for clients. The default is a free port that the system chooses. Clients connect to the leader, so set it
         * on all nodes if clients in other processes use the cluster. If it is not set, the sessions of other members use
         * the port for members.
         */
        public Builder clientPort(int port) {
            description.clientPort = port;
            return this;
        }

        /** The host name or address for clients. The default is the host of the member address. */
        public Builder clientHost(String host) {
            description.clientHost = Objects.requireNonNull(host, "host");
            return this;
        }

        /** The time between the heartbeats of an idle leader. The default is 100 ms. */
        public Builder heartbeatInterval(Duration interval) {
            description.options.heartbeatInterval(interval);
            return this;
        }

        /**
         * A follower starts an election if it has no leader for a random time between this value and its double. The default
         * is 500 ms. Nodes may have different values. A node that starts with a lower value first waits for the earlier
         * value once, since the lease of a leader may rely on it. Do not lower the value together with an upgrade of Balsa:
         * earlier versions did not store it.
         */
        public Builder electionTimeout(Duration timeout) {
            description.options.electionTimeout(timeout);
            return this;
        }

        /** The timeout for a connection between nodes, and for its handshake. The default is 2 s. */
        public Builder rpcTimeout(Duration timeout) {
            description.rpcTimeout = timeout;
            return this;
        }

        /** How long a leader that is closed waits until another node leads. The default is 2 s; zero does not wait. */
        public Builder handoverTimeout(Duration timeout) {
            description.options.handoverTimeout(timeout);
            return this;
        }

        /** When the node takes a snapshot, and how much of the log it keeps for slow followers. */
        public Builder compaction(CompactionPolicy policy) {
            description.options.compaction(policy);
            return this;
        }

        /** The highest rate at which a leader sends snapshots, in bytes for each second. The default is 64 MiB. */
        public Builder maxSnapshotBytesPerSecond(long bytes) {
            description.options.maxSnapshotBytesPerSecond(bytes);
            return this;
        }

        /** From 1 to 100, which is the default. A node with a lower priority waits longer before it starts an election. */
        public Builder electionPriority(int priority) {
            description.options.electionPriority(priority);
            return this;
        }

        /**
         * How much the speed of two clocks in the cluster may differ, from 0 to 50 percent. Lease reads rely on it. The
         * default is 10.
         */
        public Builder maxClockDriftPercent(int percent) {
            description.options.maxClockDriftPercent(percent);
            return this;
        }

        /**
         * The heap that the replicated state may take, in bytes. The default is a third of the largest heap. The smallest
         * limit of all voters counts. When the state has reached it, the leader refuses commands that would add to the
         * state, with a {@link io.balsa.raft.client.StateFullException}. Set less if the application needs the heap.
         *
         * @param bytes from 1 MiB to half of the largest heap
         */
        public Builder maxStateBytes(long bytes) {
            description.maxStateBytes =
                    MemoryBudget.checkStateBytes(HeapBounds.ofThisProcess().heapBytes(), bytes);
            return this;
        }

        /**
         * Starts the node. It keeps the process running until it is closed or halts, even after {@code main} has returned.
         *
         * @throws IllegalArgumentException if the description is invalid; the message says what is wrong
         * @throws IllegalStateException if the log is {@link LogStorageKind#CHRONICLE} and its library is missing
         * @throws io.balsa.raft.adapter.MissingRuntimeFlagsException if the log is {@link LogStorageKind#CHRONICLE} and the
         *     JVM lacks flags for it
         * @throws io.balsa.raft.adapter.DataDirectoryException if the data directory is in use or damaged, or belongs to
         *     another node
         * @throws java.io.UncheckedIOException if the node can't listen on an address
         */
        public CoordinationNode start() {
            return new CoordinationNode(NodeAssembly.start(description));
        }
    }
}
