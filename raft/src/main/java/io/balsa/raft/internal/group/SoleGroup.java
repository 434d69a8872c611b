package io.balsa.raft.internal.group;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.HeapBounds;
import io.balsa.raft.internal.assembly.NodeParts;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.group.calls.GroupPort;
import io.balsa.raft.internal.group.news.GroupPeers;
import io.balsa.raft.internal.group.replica.Replica;
import io.balsa.raft.internal.group.replica.UsedStates;
import io.balsa.raft.internal.group.settings.SoleGroupSettings;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.NettyTransport;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.backup.ImportedState;
import io.balsa.raft.internal.storage.backup.ImportedStore;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.node.RaftOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Starts a member whose process has only this group, or creates its data directory from an application's data. */
public final class SoleGroup {
    /** Enough for the time since 1970, and still a {@code long} in nanoseconds. */
    private static final Duration MAX_IMPORTED_TIME =
            ChronoUnit.YEARS.getDuration().multipliedBy(200);

    private SoleGroup() {}

    /**
     * Starts the member of a group that has its process to itself.
     *
     * @param newReplica is called once the settings have been checked
     */
    public static <M> RunningMember<M> start(SoleGroupSettings description, Supplier<Replica<M>> newReplica) {
        // Checked first, so that a wrong setting opens nothing.
        Map<NodeId, HostAndPort> members = description.checkedMembers();
        RaftOptions options =
                description.checkedOptions(HeapBounds.ofThisProcess().raftOptions());
        Tls tls = description.openTls(members);
        return UsedStates.start(
                newReplica.get(),
                replica -> OpenParts.create(
                        "node " + description.id,
                        parts -> start(
                                description,
                                new NodeParts(description.node, parts, () -> tls),
                                replica,
                                members,
                                options,
                                tls)));
    }

    private static <M> RunningMember<M> start(
            SoleGroupSettings description,
            NodeParts parts,
            Replica<M> replica,
            Map<NodeId, HostAndPort> members,
            RaftOptions options,
            Tls tls) {
        NodeSettings settings = description.node;
        NodeIdentity identity = parts.identity(members.get(description.id).toString());
        GroupPort port =
                GroupPort.open(description, identity, tls, parts.threads(), parts.runner()::beforeSync, parts.all());
        GroupAssembly<M> assembly = new GroupAssembly<>(
                description,
                identity.nodeId(),
                settings.dataDirectory(),
                port,
                GroupLayout.ONLY_GROUP,
                replica,
                parts.all());
        NettyTransport connections = parts.connect(port.address(), members, description.transportLimits, port.tls());
        port.clients().serveOnly(GroupLayout.ONLY_GROUP);
        connections.serve(port.clients());
        GroupPeers peers = GroupPeers.over(connections, port, options, description.applicationVersion);
        RaftNode node = parts.start(
                replica.kindIn(settings.dataDirectory()),
                builder -> assembly.describe(
                        builder.transport(settings.transport.apply(connections)), options, UnaryOperator.identity()));
        RunningMember<M> group = assembly.begin(
                node,
                options,
                peers,
                Optional.empty(),
                service -> new BackupNotesService(service, node, connections::storeOf, ""),
                parts::close);
        port.monitor().lostFiles().watchHost(parts::checkFiles);
        parts.keep("monitor", port.monitor().start(connections.memberMessages(), connections, parts.runner()::watch));
        return group;
    }

    public static void importStore(NodeSettings settings, Path database, Duration time) {
        String address = settings.checkedMembers().get(settings.id).toString();
        ImportedStore.createMember(
                database,
                millisOf(time),
                importTarget(settings),
                settings.clusterId,
                settings.id,
                address,
                settings.encryption);
    }

    public static <M> void importState(
            NodeSettings settings, Supplier<Replica<M>> newReplica, M loaded, Duration time) {
        String address = settings.checkedMembers().get(settings.id).toString();
        Path target = importTarget(settings);
        // Without a state, M is Void, which has no instances.
        Replica<M> replica = newReplica.get();
        if (replica.store().isPresent()) {
            throw new IllegalArgumentException(
                    "node '" + settings.id + "' has a state on disk; close the database, and use importStore(…)");
        }
        ImportedState.createMember(
                output -> replica.writeSnapshotOf(loaded, output),
                millisOf(time),
                target,
                settings.clusterId,
                settings.id,
                address,
                settings.encryption);
    }

    private static long millisOf(Duration time) {
        if (time.isNegative() || time.compareTo(MAX_IMPORTED_TIME) > 0) {
            throw new IllegalArgumentException("a group's time must begin between 0 and 200 years, not at " + time);
        }
        return time.toMillis();
    }

    private static Path importTarget(NodeSettings settings) {
        return settings.dataDirectory()
                .filter(any -> !settings.joining)
                .orElseThrow(() -> new IllegalArgumentException(
                        "an import begins a new group on disk; remove join() and inMemory() from node '" + settings.id
                                + "'"));
    }
}
