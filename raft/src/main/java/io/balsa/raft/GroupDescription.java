package io.balsa.raft;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.NodeMemory;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.BatchingExecutor;
import io.balsa.raft.internal.group.workers.WorkerPool;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.platform.pools.RetryingExecutor;
import io.balsa.raft.internal.port.TaskLoop;
import io.balsa.raft.internal.storage.log.LogKinds;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The settings of a node that takes part in one group or in many.
 *
 * @param <B> the builder itself
 */
abstract class GroupDescription<B extends GroupDescription<B>> {
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    final NodeId id;
    final NodeSettings settings;
    Duration requestTimeout = REQUEST_TIMEOUT;
    boolean hasQuickState;
    int applicationVersion;
    OptionalInt maxConnections = OptionalInt.empty();
    TransportLimits transportLimits = TransportLimits.DEFAULT;

    /** Gets the name of the group and a command. */
    Optional<BiConsumer<String, byte[]>> validator = Optional.empty();

    private Optional<Executor> executor = Optional.empty();
    private UnaryOperator<RaftOptions.Builder> options = UnaryOperator.identity();

    GroupDescription(String nodeId, String clusterId) {
        this.settings = new NodeSettings(nodeId, clusterId);
        this.id = settings.id;
        settings.withRemedy = failure -> HostDamage.withRemedy(
                failure, "restore a backup; or, while a majority of the members is intact, " + wayOut());
    }

    abstract B self();

    /** This node's member of a group, in messages. */
    abstract String nameOf(String group);

    /** What to do if the data of a member is corrupt. */
    abstract String wayOut();

    /**
     * Adds a member. This node must be among the members. All members must get the same list.
     *
     * <p>At the first start, these are the founders of the group. Later, the data of the node say who the members are, and this list only where
     * to find them. If it differs, the node logs a warning with the way to change the members.
     *
     * @param address {@code host:port} where the other members reach it. No other port is needed
     * @throws IllegalArgumentException if the member was already added with another address
     */
    public B member(String nodeId, String address) {
        settings.addMember(nodeId, address);
        return self();
    }

    /**
     * Sets the metadata of a listed member, which {@link RaftGroup#metadata} and the operators' tools show. It is not
     * replicated, so give every node that of all members. With the key {@code zone}, health warns if the loss of one zone would cost the quorum.
     */
    public B metadata(String nodeId, Map<String, String> metadata) {
        settings.setMetadata(nodeId, metadata);
        return self();
    }

    /** The directory for the data that must survive a restart. It is created if it does not exist. */
    public B dataDirectory(Path directory) {
        settings.keepIn(directory);
        return self();
    }

    /**
     * How the node writes the log in its {@link #dataDirectory}. Each kind reads the logs of the others, so it may change at each start, and differ
     * between members. The groups of a {@link RaftGroups} share one log. Default: {@link LogStorageKind#SEGMENT}.
     *
     * <p>A start that can't work fails before it touches a file: with an {@link IllegalArgumentException} if another kind is combined with {@link
     * #inMemory}; for {@link LogStorageKind#CHRONICLE}, with an {@link IllegalStateException} that names the missing dependency or JVM flags, or with a
     * {@link io.balsa.raft.adapter.DataDirectoryException} on a system other than Linux.
     */
    public B logStorage(LogStorageKind kind) {
        settings.logStorage = Objects.requireNonNull(kind, "kind");
        return self();
    }

    /** Keeps everything in memory, for tests. After a restart, such a node has lost its votes and its log. */
    public B inMemory() {
        settings.keepIn(NodeMemory::new);
        return self();
    }

    /**
     * The name of the cluster. All members must have the same one, and it must not change while the data exists.
     * Members refuse connections from another cluster. If several applications run on the same machines, give each its
     * own name: then a wrong address does no harm.
     */
    public B clusterId(String newClusterId) {
        settings.clusterId = Objects.requireNonNull(newClusterId, "clusterId");
        return self();
    }

    /** The host on which the node listens, for example {@code 0.0.0.0}. Default: the host of its member address. */
    public B listenHost(String host) {
        settings.listenHost = Objects.requireNonNull(host, "host");
        return self();
    }

    /**
     * How many clients may connect to this node. Further ones are rejected; operators and other members have a reserve. Default: as many as fit
     * into the memory budget. The node lowers the number to what the process's limit of open files allows.
     *
     * @throws IllegalArgumentException if it is less than 1
     */
    public B maxConnections(int max) {
        if (max < 1) {
            throw new IllegalArgumentException("the limit of client connections must be at least 1, not " + max);
        }
        maxConnections = OptionalInt.of(max);
        return self();
    }

    /**
     * The timeout for connecting to another member, and for the handshake. Default: 2 s and 5 s.
     *
     * @throws IllegalArgumentException if it is less than 1 ms, or more than 10 minutes
     */
    public B rpcTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofMinutes(10)) > 0) {
            throw new IllegalArgumentException("the RPC timeout must be from 1 ms to 10 minutes, not " + timeout);
        }
        transportLimits = transportLimits
                .withConnectTimeoutMillis(timeout.toMillis())
                .withHandshakeTimeoutMillis(timeout.toMillis());
        return self();
    }

    /**
     * Encrypts all connections between members by TLS, and demands a certificate of each. All members need it, usually
     * as {@link TlsOptions#clusterKey}. Default: plain text, which is allowed only on loopback, or with {@link
     * #insecure()}. The start fails with a {@link io.balsa.raft.tls.TlsFileException} if a file can't be used.
     */
    public B tls(TlsOptions options) {
        settings.security.tls = Optional.of(options);
        return self();
    }

    /**
     * Lets the node listen beyond loopback without {@link #tls}, where anyone who reaches it can read and change
     * everything. Without either, such a node refuses to start. The environment variable {@code BALSA_INSECURE=true}
     * does the same.
     */
    public B insecure() {
        return insecure(InsecureMode.OPEN);
    }

    /**
     * Like {@link #insecure()}; or, together with {@link #tls}, one of the steps by which a running cluster moves from
     * plain text to TLS.
     */
    public B insecure(InsecureMode mode) {
        settings.security.insecure = Optional.of(mode);
        return self();
    }

    /**
     * Lets certificates of your own CA count as those of nodes if they are valid for servers, and have one of these as
     * their common name or as a host. Those with this node's own subject, or with a member's ID or host, always count.
     * A wildcard that covers a member's host counts only if it is listed here, or this node's own certificate has it.
     * A cluster key needs no names.
     */
    public B nodeNames(String... names) {
        settings.security.addNodeNames(List.of(names));
        return self();
    }

    /**
     * With {@link #tls}, lets a {@link RaftGroupClient} connect with a client certificate of the CA. It may propose and query, but not change the
     * members or the leader, take a backup, or act as a member. Default: every connection needs a certificate like those of the members.
     *
     * <p>A file from {@code balsa key client} has such a certificate. Together with {@link
     * TlsOptions#withAnonymousClients}, a client needs none, which beyond loopback also takes {@link #insecure()}.
     */
    public B acceptClientCertificates() {
        settings.security.clientsAmongNodes = true;
        return self();
    }

    /**
     * Encrypts commands and snapshots in the data directory. Default: plain text. It may change at each start: new data needs the current key,
     * and the keys of older data must be given too. Each member may have keys of its own.
     */
    public B encryption(EncryptionKeys keys) {
        settings.encryption = Objects.requireNonNull(keys, "keys");
        return self();
    }

    /**
     * Like {@link #encryption(EncryptionKeys)}, which a named module can't call.
     *
     * @param key encrypts new data: 64 hexadecimal digits, as {@code openssl rand -hex 32} prints them
     * @param earlierKeys those that older data may still need
     * @throws IllegalArgumentException if a key is malformed or given twice
     */
    public B encryption(String key, String... earlierKeys) {
        return encryption(EncryptionKeys.parse(key, earlierKeys));
    }

    /**
     * Says that every call to the state, and every function that reads it, takes microseconds and never blocks. They then run on the node's own
     * thread or on the reading one, which saves two thread switches per call. Default: other threads call the state.
     *
     * <p>A call that is slow nevertheless delays heartbeats and votes, with {@link RaftGroups} also those of other groups, and can cause an election.
     */
    public B quickState() {
        hasQuickState = true;
        return self();
    }

    /**
     * Takes no snapshot when a member closes, so its next start replays all commands since the latest regular one. By
     * default, a state in memory that has changed is saved then, within 10 s for all groups of a host, so that a new
     * build does not apply those commands again.
     *
     * <p>This is also the way back from a snapshot that this build can't read. The member then sets it aside, warns,
     * and replays the log into a new object, if the log reaches back to a readable snapshot or to its first entry. A
     * {@code StateMachine} exists only once, so its start fails one more time, and the next one replays the log.
     */
    public B withoutSnapshotOnClose() {
        settings.snapshotsOnClose = false;
        return self();
    }

    /**
     * Declares the version of the application, for {@link RaftGroup#lowestApplicationVersion}. Raise it when the state learns a new command.
     *
     * @param version at least 0, which is the default
     */
    public B applicationVersion(int version) {
        if (version < 0) {
            throw new IllegalArgumentException("the application version must be at least 0, not " + version);
        }
        applicationVersion = version;
        return self();
    }

    /**
     * Makes the node wait until it is added to an existing group; see {@link RaftGroup#changeMembers}. Add the existing
     * members and this node with {@link #member}. It has no effect on a group of which the node has data. With {@link RaftGroups}, it still applies to all other groups.
     */
    public B join() {
        settings.joining = true;
        return self();
    }

    /**
     * Allows a new group to begin without another member, because that member will never start. Otherwise a new group
     * begins when all its members have met once; later, a majority is enough. Set this on each of the other members.
     *
     * <p>Dangerous: if the absent member has data of this group, a second, empty group begins beside the old one, and
     * the old state is lost. This setting has no effect on a node that has data.
     */
    public B unsafeFoundWithout(String nodeId) {
        settings.foundWithout(nodeId);
        return self();
    }

    /**
     * The timeout of calls that have none of their own. It includes the wait for a leader. A slow link that is moving data extends it by up to
     * 2 minutes. Default: 10 s.
     */
    public B requestTimeout(Duration timeout) {
        requestTimeout = checkedTimeout(timeout);
        return self();
    }

    static Duration checkedTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException("the request timeout must be at least 1 ms, not " + timeout);
        }
        return timeout;
    }

    /**
     * Completes futures and calls listeners. Default: a few threads of the node, on which your code may block.
     *
     * <p>With {@code Runnable::run}, your code runs on the threads of the node, or on the thread that calls it. It must not block there, not even in
     * {@code join}: the node would stop until it returns. {@link RaftGroup.Builder#quickContinuations} does not have this danger.
     */
    public B executor(Executor newExecutor) {
        executor = Optional.of(new RetryingExecutor(newExecutor));
        return self();
    }

    /**
     * Changes the options of Raft, such as timeouts and the interval of snapshots. The default values suit most uses.
     */
    public B options(UnaryOperator<RaftOptions.Builder> change) {
        options = Objects.requireNonNull(change, "change");
        return self();
    }

    /** Checks the settings before anything is opened, and returns the addresses of the members. */
    Map<NodeId, HostAndPort> checkedMembers() {
        Map<NodeId, HostAndPort> members = settings.checkedMembers();
        if (settings.dataDirectory().isEmpty() && settings.logStorage != LogStorageKind.SEGMENT) {
            throw new IllegalArgumentException("node '" + id + "' keeps its log in memory, so it can't use logStorage("
                    + settings.logStorage + "); remove that, or replace inMemory() by dataDirectory(…)");
        }
        LogKinds.requireAvailable(settings.logStorage);
        return members;
    }

    /** See {@link io.balsa.raft.internal.assembly.NodeSecurity#open}. */
    Tls openTls(Map<NodeId, HostAndPort> members) {
        return settings.security.open(settings, members.get(id), List.of());
    }

    /** Adds the {@link #rpcTimeout} to the limits of a connection on which this node is a client of another. */
    ServiceConnectionLimits connectionLimits(ServiceConnectionLimits limits, ClientPurpose purpose) {
        return new ServiceConnectionLimits(
                limits.maxFrameBytes(),
                limits.requestTimeoutMillis(),
                transportLimits.connectTimeoutMillis(),
                transportLimits.handshakeTimeoutMillis(),
                limits.keepAliveMillis(),
                limits.retryMillis(),
                purpose);
    }

    /** The application's executor. By default, threads that end with these parts. */
    Executor callbacks(OpenParts parts) {
        return executor.orElseGet(() -> {
            WorkerPool threads = new WorkerPool(id.value());
            parts.keep("callbacks", threads::close);
            return threads;
        });
    }

    /**
     * Completes the futures of calls. An executor of the application gets each answer as a task of its own.
     *
     * @param beforeSync runs an action before the network thread syncs a log; may do nothing
     */
    Executor answers(NetworkThreads threads, Consumer<Runnable> beforeSync, Executor callbacks) {
        if (executor.isPresent()) {
            return callbacks;
        }
        Executor answers = batch -> {
            try {
                callbacks.execute(batch);
            } catch (RejectedExecutionException hasEnded) {
                // Futures must complete after the node was closed too, and a continuation may wait for this thread.
                ApplicationThreads.shared().execute(batch);
            }
        };
        // Each batches the tasks of its own loop, and passes all others on.
        for (TaskLoop loop : threads.taskLoops()) {
            answers = new BatchingExecutor(loop, beforeSync, answers);
        }
        return answers;
    }

    /** Whether the executor of the {@link #answers} is Balsa's pool, which may get many of them as one task. */
    boolean batchesAnswers() {
        return executor.isEmpty() && !settings.quickContinuations;
    }

    /**
     * @param defaults the options that the application may change
     * @throws IllegalArgumentException if an option is out of its range; the message names it
     */
    RaftOptions checkedOptions(RaftOptions.Builder defaults) {
        return checkedOptions(defaults, UnaryOperator.identity());
    }

    /** @param ofGroup changes them further, for one of many groups */
    RaftOptions checkedOptions(RaftOptions.Builder defaults, UnaryOperator<RaftOptions.Builder> ofGroup) {
        return ofGroup.apply(options.apply(defaults)).build();
    }
}
