package io.balsa.raft;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.adapter.NodeIdentity;
import io.balsa.raft.adapter.TransportLimits;
import io.balsa.raft.assembly.DirectoryMarks;
import io.balsa.raft.assembly.HeapBounds;
import io.balsa.raft.assembly.NodeData;
import io.balsa.raft.assembly.NodeMemory;
import io.balsa.raft.assembly.NodeSettings;
import io.balsa.raft.assembly.OpenParts;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.network.NettyGroupTransports;
import io.balsa.raft.network.NetworkThreads;
import io.balsa.raft.node.RaftHost;
import io.balsa.raft.node.RaftNode;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.KnownMembers;
import io.balsa.raft.port.SystemClock;
import io.balsa.raft.storage.DataDirectory;
import io.balsa.raft.storage.KnownMembersFile;
import io.balsa.raft.storage.SharedGroupLogs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the parts that the groups of a process share, and starts each group. */
final class GroupsHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupsHost.class);

    /** The queues of one group among many are smaller than those of a group that has the process for itself. */
    private static final long UNDER_WAY_BYTES = 16L << 20;

    private static final long CACHED_BYTES = 1L << 20;
    private static final int MAX_CLOSING = 32;
    private static final long CLOSE_SECONDS = 60;

    private final GroupDescription<?> description;
    private final NodeSettings settings;
    private final RaftOptions options;
    private final OpenParts parts;
    private final GroupPort port;
    private final NettyGroupTransports transports;
    private final RaftHost host;
    private final GroupBootstraps bootstraps;
    private final GroupPeers peers;

    /** The log on disk that all groups share; empty if everything is kept in memory. */
    private final Optional<SharedGroupLogs> logs;

    private final Map<String, OpenParts> groups = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    private GroupsHost(GroupDescription<?> description, Map<NodeId, HostAndPort> members, OpenParts parts) {
        this.description = description;
        this.settings = description.settings;
        // Checked first, so that a wrong option opens nothing.
        this.options = description.checkedOptions(defaults());
        this.parts = parts;
        HostAndPort own = members.get(description.id);
        NodeData data = NodeData.open(parts, settings, settings.dataDirectory().map(path -> path.resolve("logs")));
        NodeIdentity identity = data.identity(own.toString());
        NetworkThreads threads = parts.keep("network threads", NetworkThreads.ofNode(description.id.value()));
        port = GroupPort.open(description, identity, threads, action -> {}, parts);
        transports = parts.keep(
                "connections",
                new NettyGroupTransports(
                        identity,
                        settings.listenAddress(own),
                        members,
                        TransportLimits.DEFAULT,
                        data.openKnownPeers(),
                        port.tls(),
                        threads));
        transports.serve(port.clients());
        peers = GroupPeers.over(transports, options, description.applicationVersion);
        transports.setMemberCommands(new GroupMemberCommands());
        // Must come before any change of the data: if this process was started twice by mistake, the second one fails
        // here.
        transports.listen();
        data.directory().ifPresent(directory -> transports.marked(directory.markStart()));
        logs = data.directory().map(directory -> parts.keep("log", SharedGroupLogs.open(directory)));
        BootstrapConsent consent = new BootstrapConsent(
                settings, group -> directoryOf(group).filter(Files::exists).isPresent());
        bootstraps = parts.keep("bootstraps", new GroupBootstraps(settings, transports, consent));
        host = parts.keep("groups", new RaftHost(description.id, bootstraps, SystemClock.INSTANCE));
        data.directory()
                .ifPresent(directory -> parts.keep(
                        "marks",
                        DirectoryMarks.begin(description.id, directory, this::lastIndexes, transports::marked)));
    }

    static GroupsHost open(GroupDescription<?> description, Map<NodeId, HostAndPort> members) {
        return OpenParts.create("node " + description.id, parts -> new GroupsHost(description, members, parts));
    }

    NodeId id() {
        return description.id;
    }

    /** A number that grows whenever the log of any group grows. */
    private long lastIndexes() {
        return groups.keySet().stream()
                .flatMap(group -> host.node(group).stream())
                .mapToLong(node -> node.status().lastIndex())
                .sum();
    }

    <M> RaftGroup<M> start(String group, Supplier<Replica<M>> newReplica) {
        checkName(group);
        OpenParts own = new OpenParts("group '" + group + "' of node " + description.id);
        if (groups.putIfAbsent(group, own) != null) {
            throw new IllegalArgumentException("node " + description.id + " has already started group '" + group + "'");
        }
        boolean isStarted = false;
        try {
            // Checked only after the group was registered. So a thread that closes all groups either finds this one, or
            // has set this flag.
            if (isClosed) {
                throw new IllegalStateException("node " + description.id + " is closed");
            }
            RaftGroup<M> started = UsedStates.start(newReplica.get(), replica -> start(group, replica, own));
            isStarted = true;
            return started;
        } finally {
            if (!isStarted) {
                end(group, own);
            }
        }
    }

    <M extends DiskState> RaftGroup<M> startOnDisk(String group, DiskState.Opener<M> opener) {
        return start(group, () -> Replica.onDisk(opener, description, group, directoryOf(group)));
    }

    /** The name becomes the name of a directory. */
    private static void checkName(String group) {
        try {
            NodeId.of(group);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + group
                    + "' can't be the name of a group, which has 1 to 64 letters, digits, '.', '_' and '-'");
        }
    }

    private <M> RaftGroup<M> start(String group, Replica<M> replica, OpenParts own) {
        GroupAssembly<M> assembly = new GroupAssembly<>(description, port, group, replica, own);
        NodeData.Storage storage = directoryOf(group)
                .map(path -> openStorage(own, path, group))
                .orElseGet(() -> new NodeMemory().storage());
        bootstraps.prepare(group, storage);
        RaftNode node = host.start(group, builder -> assembly.describe(settings.describe(builder), options)
                .peerDirectory(transports)
                .log(storage.log())
                .hardState(storage.hardState())
                .snapshots(storage.snapshots())
                .knownMembers(knownMembers(group)));
        // The node closes its storage itself. It leaves the storage open if one of its threads is still writing.
        own.release(storage::owns);
        own.keep("node", () -> host.stop(group));
        own.keep("clients", () -> port.clients().end(group));
        return assembly.begin(node, options, peers, () -> end(group, own));
    }

    private Optional<Path> directoryOf(String group) {
        return settings.dataDirectory().map(path -> path.resolve("group-" + group));
    }

    private KnownMembers knownMembers(String group) {
        return settings.dataDirectory()
                .<KnownMembers>map(path -> KnownMembersFile.beside(path, group, settings.clusterId, settings.listed()))
                .orElse(KnownMembers.NONE);
    }

    /** Opens the storage of a group. If a later part can't be opened, the earlier ones are closed. */
    private NodeData.Storage openStorage(OpenParts own, Path path, String group) {
        DataDirectory directory = own.keep(
                        "data directory", DataDirectory.open(path, settings.clusterId, description.id))
                .useKeys(settings.encryption);
        return new NodeData.Storage(
                own.keep("log", directory.openLog(logs.orElseThrow(), group)),
                own.keep("hard state", directory.openHardState()),
                own.keep("snapshots", directory.openSnapshots()));
    }

    private static RaftOptions.Builder defaults() {
        return HeapBounds.ofThisProcess()
                .raftOptions()
                .inboxBytes(UNDER_WAY_BYTES)
                .maxUncommittedBytes(UNDER_WAY_BYTES)
                .maxCachedBytes(CACHED_BYTES);
    }

    private void end(String group, OpenParts own) {
        own.close();
        // Only now may the group start again: until here its directory was locked.
        groups.remove(group, own);
    }

    /** Ends all groups at the same time, because each leader waits for its successor. */
    private void endAll() {
        ExecutorService closing =
                Executors.newFixedThreadPool(MAX_CLOSING, DaemonThreads.named("balsa-closing-" + description.id));
        groups.forEach((group, own) -> closing.execute(() -> end(group, own)));
        closing.shutdown();
        try {
            if (!closing.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("node {}: groups {} did not close in time", description.id, groups.keySet());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        RaftGroup.closeUninterrupted(() -> {
            endAll();
            parts.close();
        });
    }
}
