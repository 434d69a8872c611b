package io.balsa.raft.internal.assembly;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.members.MemberPolicy;
import io.balsa.raft.internal.members.MemberReconciler;
import io.balsa.raft.internal.members.ReconcilerThread;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.NameProbe;
import io.balsa.raft.internal.network.peer.NettyTransport;
import io.balsa.raft.internal.network.peer.NodeList;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.platform.threads.LoopTaskRunner;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.StateKind;
import io.balsa.raft.internal.storage.log.LogKinds;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownMembersFile;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.raft.port.NodeStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Creates a node with a log and a port of its own: data directory, connections, Raft. Closes the parts in the reverse
 * order. If a part can't be created, closes the earlier ones.
 *
 * <p>Applications use {@code io.balsa.raft.RaftGroup}.
 */
public final class NodeParts implements AutoCloseable {
    private static final Log LOG = Log.of(NodeParts.class);

    /** Ten times what a slow disk that turns needs. */
    private static final long SLOW_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long LONG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeSettings settings;
    private final NodeId name;
    private final OpenParts parts;
    private final NodeData data;
    private final NetworkThreads threads;
    private final LoopTaskRunner runner;
    private NettyTransport transport;
    /** Present if a directory with data got its mark for this start early, to ask the peers about its removal. */
    private Optional<Lineage> probedWith = Optional.empty();
    /** Whether this node has no data, and has learned before its start that the cluster exists. */
    private boolean mustJoin;

    /**
     * Opens a node's data directory.
     *
     * @param parts gets all parts of the node
     * @param tls of the connections to the other members
     * @throws io.balsa.raft.adapter.MissingRuntimeFlagsException if the JVM lacks flags that the kind of log needs
     * @throws io.balsa.raft.adapter.DataDirectoryException if the directory is in use, is damaged, or belongs to
     *     another node
     */
    public NodeParts(NodeSettings settings, OpenParts parts, Supplier<Tls> tls) {
        // Checked first, so that nothing is opened if it fails.
        LogKinds.requireAvailable(settings.logStorage);
        this.settings = settings;
        this.name = settings.id;
        this.parts = parts;
        NodeData opened = NodeData.open(parts, settings, settings.dataDirectory());
        this.threads = parts.keep("network threads", NetworkThreads.ofNode(name.value(), settings.quickContinuations));
        this.runner = new LoopTaskRunner(threads.taskLoop());
        this.data = isAutomatic() ? withUsableId(opened, tls) : opened;
    }

    private boolean isAutomatic() {
        return settings.followsList
                || settings.restoresLost
                || !settings.workers().isEmpty();
    }

    /** Gives the node a new id if its peers say that it has lost its data, or that it was removed although it is listed. */
    private NodeData withUsableId(NodeData opened, Supplier<Tls> tls) {
        DataDirectory directory = opened.directory().orElse(null);
        if (directory == null || name.onNewDisk(directory.storeId()).isEmpty()) {
            return opened;
        }
        boolean hasData;
        try (HardStateStorage votes = directory.openHardState()) {
            hasData = votes.load().term() > 0;
        }
        if (hasData
                && !(settings.followsList
                        && settings.restoresLost
                        && settings.listed().contains(name))) {
            return opened;
        }
        NodeIdentity self = opened.identity("");
        Introduction own = new Introduction(
                self.storeId(),
                directory.markStart(),
                !hasData && (settings.onlyJoins() || !opened.id().equals(name)));
        Map<NodeId, HostAndPort> peers = settings.checkedMembers();
        peers.remove(name);
        // A bootstrap asks only the voters, so it would overlook a cluster of nodes that this list has as workers.
        boolean listsWorkers = !settings.workers().isEmpty();
        NodeList list = new NodeList(list().names(), settings.followsList || listsWorkers);
        NameProbe probe = new NameProbe(self, own, list, hasData, tls.get(), threads);
        if (!hasData) {
            boolean isTaken = probe.isTaken(peers.values());
            mustJoin = listsWorkers && probe.hasFoundCluster();
            return isTaken ? opened.onNewDisk() : opened;
        }
        peers.keySet().removeAll(settings.workers());
        if (probe.isRemoved(peers.values(), opened.openKnownPeers())) {
            return opened.setAside(parts, settings);
        }
        probedWith = Optional.of(own.lineage());
        return opened;
    }

    private NodeList list() {
        return new NodeList(
                new TreeSet<>(
                        settings.voters().keySet().stream().map(NodeId::name).toList()),
                settings.followsList);
    }

    /** Closes everything that belongs to the node. Other parts may be added. */
    public OpenParts all() {
        return parts;
    }

    /** Adds a part, which is closed with the node, before the parts that were added earlier. */
    public <T extends AutoCloseable> T keep(String name, T part) {
        return parts.keep(name, part);
    }

    /**
     * The identity with which the node connects to others.
     *
     * @param clientAddress {@code host:port} where clients reach it; empty if that is not known yet
     */
    public NodeIdentity identity(String clientAddress) {
        return data.identity(clientAddress);
    }

    /** See {@link DataDirectory#checkFiles}. */
    public Optional<Path> checkFiles() {
        return data.directory().flatMap(DataDirectory::checkFiles);
    }

    /** The thread of the node's connections, which also runs Raft. */
    public NetworkThreads threads() {
        return threads;
    }

    /** Runs the node's tasks on these threads. */
    public LoopTaskRunner runner() {
        return runner;
    }

    /**
     * Creates the connections to the other members. The node listens once it is started.
     *
     * @param members the address of each member, including this node
     */
    public NettyTransport connect(
            String clientAddress, Map<NodeId, HostAndPort> members, TransportLimits limits, Tls tls) {
        transport = parts.keep(
                "transport",
                new NettyTransport(
                        identity(clientAddress),
                        settings.listenAddress(members.get(name)),
                        byId(members),
                        limits,
                        data.openKnownPeers(),
                        tls,
                        threads));
        transport.setList(list());
        return transport;
    }

    /** The members that the user has named, with the id of this node in place of its name. */
    private Map<NodeId, HostAndPort> byId(Map<NodeId, HostAndPort> members) {
        Map<NodeId, HostAndPort> byId = new TreeMap<>(members);
        byId.put(data.id(), byId.remove(name));
        return byId;
    }

    /**
     * Starts the node. Call {@link #connect} first.
     *
     * @param description sets the state machine, members and options
     * @throws java.io.UncheckedIOException if the node can't listen on its address
     * @throws io.balsa.raft.port.StorageException if the log, the vote or the snapshots are corrupt, or those of another kind of state
     */
    public RaftNode start(StateKind kind, UnaryOperator<RaftNode.Builder> description) {
        // Must come before any change of the data: if this node was started twice by mistake, the second one fails
        // here.
        transport.listen();
        // Must come before the node starts, because the transport sends the mark to each peer when it connects.
        data.directory().ifPresent(directory -> transport.marked(probedWith.orElseGet(directory::markStart)));
        NodeData.Storage storage;
        try {
            storage = data.openStorage(parts, settings.logStorage);
        } catch (RuntimeException failure) {
            throw settings.withRemedy.apply(failure);
        }
        data.directory().ifPresent(directory -> kind.check(directory.path(), storage.log(), storage.snapshots()));
        NodeId id = data.id();
        MemberPolicy policy = new MemberPolicy(
                settings.followsList, settings.restoresLost, settings.names, settings.commands, settings.workers());
        // The probe may have reached no peer that knows of a removal.
        policy.setRejoinsByRestart(
                probedWith.isPresent() && !settings.voters().keySet().equals(Set.of(name)));
        transport.setMemberCommands(policy);
        RaftNode.Builder builder = settings.describe(RaftNode.builder(id));
        if (mustJoin) {
            builder.initialConfiguration(Configuration.EMPTY);
        }
        RaftNode node = keep(
                "node",
                ofDirectory(description.apply(builder.log(storage.log())
                                .hardState(storage.hardState())
                                .snapshots(storage.snapshots())
                                .transport(transport)
                                .clock(settings.clock)
                                .peerDirectory(transport)
                                // The node closes its storage itself. It leaves the storage open if one of its threads
                                // is still writing.
                                .dutyRunner(runner)))
                        .metadata(settings.metadata())
                        .memberCommands(policy)
                        .build());
        // It closes them itself, or leaves them open when one of its threads still writes.
        parts.release(storage::owns);
        data.directory().ifPresent(directory -> kind.recordIn(directory.path()));
        warnOfDelays(node);
        node.start();
        if (!settings.onlyJoins()) {
            policy.bootstrapRisk(settings.voters().keySet()).ifPresent(risk -> LOG.warn("node {}: {}", name, risk));
        }
        if (!settings.followsList) {
            settings.dataDirectory().ifPresent(OwnListEntry::delete);
        }
        if (isAutomatic()) {
            reconcile(node, policy);
        }
        if (id.isOnNewDisk() && node.members().isEmpty()) {
            node.status().exclusion().ifPresent(waiting -> {
                if (settings.restoresLost || policy.isWorker(id)) {
                    LOG.info("node {} has no data, and waits for the leader to readmit it", id);
                } else {
                    LOG.warn("{}", waiting.detail());
                }
            });
        }
        data.directory()
                .ifPresent(directory -> keep(
                        "marks",
                        DirectoryMarks.begin(id, directory, () -> node.status().lastIndex(), transport::marked)));
        return node;
    }

    private void reconcile(RaftNode node, MemberPolicy policy) {
        Set<NodeId> voters = settings.voters().keySet();
        Optional<ListEntryWriter> entry = settings.dataDirectory()
                .filter(any -> settings.followsList)
                .map(path -> keep(
                        "list entry",
                        new ListEntryWriter(
                                path, node, settings.checkedMembers().get(name), voters.contains(name))));
        Supplier<NodeStatus> status = () -> {
            entry.ifPresent(ListEntryWriter::update);
            return node.status();
        };
        MemberReconciler reconciler = new MemberReconciler(policy, voters, node, transport, settings.clock);
        keep("membership changes", ReconcilerThread.start(reconciler, status, transport.memberMessages()));
    }

    private void warnOfDelays(RaftNode node) {
        data.directory()
                .ifPresent(directory -> node.onSync(new DelayWarning(
                        SystemClock.INSTANCE,
                        SLOW_SYNC_NANOS,
                        "node " + name + ": a sync of the log in " + directory.path(),
                        "Writes wait for it. Give the data directory a faster disk, or one of its own")));
        // A test pauses a node on purpose, by its clock.
        if (settings.clock.equals(SystemClock.INSTANCE)) {
            node.onPause(
                    new DelayWarning(
                            SystemClock.INSTANCE,
                            LONG_PAUSE_NANOS,
                            "node " + name + ": a pause of this process",
                            "Meanwhile it answered no request. Look for long garbage collections, a suspended machine and busy processors"));
        }
    }

    /** Adds to the description of the node what it knows, and how it comes back under its name, if it has lost its data. */
    private RaftNode.Builder ofDirectory(RaftNode.Builder described) {
        data.directory()
                .ifPresent(directory -> described.knownMembers(
                        KnownMembersFile.beside(directory.path(), settings.clusterId, settings.listed())));
        data.directory()
                .filter(directory -> name.onNewDisk(directory.storeId()).isPresent())
                .ifPresent(directory -> described.becomeNewDisk(() -> becomeNewDisk(directory)));
        // A node that came back founds nothing, since its cluster exists.
        return data.id().equals(name)
                ? described
                : described.initialConfiguration(Configuration.EMPTY).unsafeFoundWithout(List.of());
    }

    private void becomeNewDisk(DataDirectory directory) {
        try {
            directory.becomeNewDisk();
        } catch (DataDirectoryException e) {
            // The next start fails too, and ends with this reason.
            LOG.warn("node {} can't come back under its name: {}", name, e.getMessage());
        }
    }

    /** Closes the node and all other parts. A leader first transfers its leadership. Closing twice does nothing. */
    @Override
    public void close() {
        parts.close();
    }
}
