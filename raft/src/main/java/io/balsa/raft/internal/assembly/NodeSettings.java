package io.balsa.raft.internal.assembly;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.members.SettingNames;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.raft.port.Clock;
import io.balsa.raft.storage.EncryptionKeys;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The settings that each node has, whatever state it replicates: its members, its data and its address. The builders for applications
 * set them, and explain them there.
 */
public final class NodeSettings {
    public final NodeId id;
    public final NodeSecurity security = new NodeSecurity();
    public String clusterId;
    public LogStorageKind logStorage = LogStorageKind.SEGMENT;
    public EncryptionKeys encryption = EncryptionKeys.NONE;
    /** Empty for the host of the node's own address. */
    public String listenHost = "";
    /** A test may set one that it moves. */
    public Clock clock = SystemClock.INSTANCE;
    /** Whether the node waits to be added to an existing group. */
    public boolean joining;
    /** Whether the membership follows the lists of the nodes. */
    public boolean followsList;
    /** Whether the node, while it leads, lets members rejoin that have lost their data. */
    public boolean restoresLost;
    /** For messages. */
    public SettingNames names = SettingNames.JAVA;
    /** For messages. */
    public MemberCommands commands = MemberCommands.TOOL;
    /** Adds the remedy to a failure to open the log, the vote or the snapshots. */
    public UnaryOperator<RuntimeException> withRemedy = UnaryOperator.identity();
    /** Whether the thread of the node may run continuations of the application. */
    public boolean quickContinuations;

    public boolean snapshotsOnClose = true;

    /** Empty for as many client connections as fit into the memory budget. */
    public OptionalInt maxConnections = OptionalInt.empty();
    /** A test may change the connections to the other members. */
    public UnaryOperator<Transport> transport = UnaryOperator.identity();

    private final Map<NodeId, String> members = new TreeMap<>();
    private final Set<NodeId> workers = new TreeSet<>();
    private final Set<NodeId> absentFounders = new TreeSet<>();
    private Map<String, Map<String, String>> metadata = Map.of();
    private Optional<Path> dataDirectory = Optional.empty();
    private Optional<Supplier<NodeMemory>> memory = Optional.empty();

    public NodeSettings(String nodeId, String clusterId) {
        this.id = NodeId.of(nodeId);
        this.clusterId = clusterId;
    }

    /**
     * Adds a member.
     *
     * @throws IllegalArgumentException if it was already added with another address or role
     */
    public void addMember(String nodeId, String address) {
        add(NodeId.of(nodeId), address, false);
    }

    /** Like {@link #addMember}, for a member that never votes. */
    public void addWorker(String nodeId, String address) {
        add(NodeId.of(nodeId), address, true);
        workers.add(NodeId.of(nodeId));
    }

    private void add(NodeId member, String address, boolean isWorker) {
        if (members.containsKey(member) && workers.contains(member) != isWorker) {
            throw new IllegalArgumentException(
                    "'" + member + "' is listed both as a voting member and as a worker; list it once");
        }
        String earlier = members.putIfAbsent(member, Objects.requireNonNull(address, "address"));
        if (earlier != null && !earlier.equals(address)) {
            throw new IllegalArgumentException("member '" + member + "' is named twice, at " + earlier + " and at "
                    + address
                    + "; give each member a name of its own, or name this one once, with its present address");
        }
    }

    /**
     * Lets a new group begin without a member.
     *
     * @throws IllegalArgumentException if it is this node itself
     */
    public void foundWithout(String nodeId) {
        NodeId absent = NodeId.of(nodeId);
        if (absent.equals(id)) {
            throw new IllegalArgumentException("node '" + id + "' can't found a cluster without itself");
        }
        absentFounders.add(absent);
    }

    /** Replaces the metadata of a member. */
    public void setMetadata(String nodeId, Map<String, String> entries) {
        Map<String, Map<String, String>> all = new HashMap<>(metadata);
        all.put(NodeId.of(nodeId).name(), Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(entries))));
        all.values().removeIf(Map::isEmpty);
        metadata = Map.copyOf(all);
    }

    /** By the members' names. Immutable, so all groups of a host share it. */
    public Map<String, Map<String, String>> metadata() {
        return metadata;
    }

    public void keepIn(Path directory) {
        dataDirectory = Optional.of(directory);
        memory = Optional.empty();
    }

    /** Keeps the data in memory instead of a directory. */
    public void keepIn(Supplier<NodeMemory> newMemory) {
        dataDirectory = Optional.empty();
        memory = Optional.of(newMemory);
    }

    /** Empty for a node that keeps everything in memory. */
    public Optional<Path> dataDirectory() {
        return dataDirectory;
    }

    NodeMemory memory() {
        return memory.map(Supplier::get).orElseGet(NodeMemory::new);
    }

    /** The nodes that the application has named. */
    public Set<NodeId> listed() {
        return new TreeSet<>(members.keySet());
    }

    Set<NodeId> workers() {
        return new TreeSet<>(workers);
    }

    /** The addresses of the listed nodes that are not workers. */
    Map<NodeId, String> voters() {
        Map<NodeId, String> voters = new TreeMap<>(members);
        voters.keySet().removeAll(workers);
        return voters;
    }

    /** Whether the node never bootstraps a group. */
    boolean onlyJoins() {
        return joining || !voters().containsKey(id);
    }

    /** Whether the node, without data, would bootstrap a group and need no other's consent. */
    public boolean isSoleVoter() {
        return !onlyJoins() && voters().size() == 1;
    }

    /**
     * Checks the settings, and parses the addresses of the members.
     *
     * @throws IllegalArgumentException if there is no place for the data, an address is malformed, two members have the same one, or this
     *     node neither is among them nor is leaving them
     */
    public Map<NodeId, HostAndPort> checkedMembers() {
        if (dataDirectory.isEmpty() && memory.isEmpty()) {
            throw new IllegalArgumentException(
                    "node '" + id + "' needs a data directory; to keep everything in memory, call inMemory()");
        }
        Map<NodeId, HostAndPort> addresses = new TreeMap<>();
        Map<HostAndPort, NodeId> owners = new HashMap<>();
        members.forEach((member, text) -> {
            HostAndPort address = parse(member, text);
            addresses.put(member, address);
            NodeId other = address.port() == 0 ? null : owners.put(address, member);
            if (other != null) {
                throw new IllegalArgumentException("members '" + other + "' and '" + member
                        + "' have the same address, " + address + "; give each its own");
            }
        });
        if (!workers.isEmpty() && voters().isEmpty()) {
            throw new IllegalArgumentException("all listed nodes are workers; a cluster needs at least one voter");
        }
        if (followsList && !addresses.isEmpty() && !addresses.containsKey(id)) {
            dataDirectory
                    .flatMap(directory -> OwnListEntry.read(directory, id.name()))
                    .ifPresent(own -> addresses.put(id, own.address()));
        }
        if (!addresses.containsKey(id)) {
            throw new IllegalArgumentException(
                    "node '" + id + "' must be one of the members, which are " + addresses.keySet());
        }
        for (String name : metadata.keySet()) {
            if (members.keySet().stream().noneMatch(member -> member.name().equals(name))) {
                throw new IllegalArgumentException("'" + name + "' has metadata, but is not one of the members "
                        + addresses.keySet() + "; correct the name, or remove its metadata");
            }
        }
        return addresses;
    }

    private static HostAndPort parse(NodeId member, String address) {
        try {
            return HostAndPort.parse(address);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("member '" + member + "': " + e.getMessage(), e);
        }
    }

    /** Where the node listens, whose own address the other members know. */
    public HostAndPort listenAddress(HostAndPort own) {
        return listenHost.isEmpty() ? own : new HostAndPort(listenHost, own.port());
    }

    /** Adds the name of the cluster and the founders to the description of a node. */
    public RaftNode.Builder describe(RaftNode.Builder node) {
        return node.clusterId(clusterId)
                .initialConfiguration(onlyJoins() ? Configuration.EMPTY : Configuration.of(voters()))
                .unsafeFoundWithout(absentFounders);
    }
}
