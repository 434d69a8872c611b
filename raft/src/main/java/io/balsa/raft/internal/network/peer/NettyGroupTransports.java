package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.server.GroupClients;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.transport.GroupNames;
import io.balsa.raft.internal.port.transport.GroupTransports;
import io.balsa.raft.internal.port.transport.LinkSource;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.port.MemberMessages;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Carries the messages of many groups between servers over TCP. All groups of a process share its port, its connections, its node id
 * and its data directory. Each frame names its group.
 *
 * <p>The process connects to every server that is a member of at least one group. It refuses servers that were removed from all groups.
 * The port is open from the start of the first group until {@link #close}. A group that sends a lot leaves room in the queues for the
 * others. Thread-safe.
 */
public class NettyGroupTransports implements LinkSource, GroupTransports, PeerDirectory, FallibleTask {
    private static final Log LOG = Log.of(NettyGroupTransports.class);

    /** The name of the group of a process that has only one. */
    static final String ONLY_GROUP = "";

    /** The prefix of the member messages with health reports; the group follows. Earlier versions ignore them. */
    static final String REPORT_TOPIC = "health/";

    private final NodeIdentity self;
    private final TransportLimits limits;
    private final NetworkThreads threads;
    private final boolean ownsThreads;
    private final KnownPeers knownPeers;
    private final GroupTable groups;
    private final PeerConnections connections;
    /** Servers that have left some group since the last {@link #disconnectFormerMembers}. */
    private final Set<NodeId> formerMembers = ConcurrentHashMap.newKeySet();

    private final Object refusing = new Object();
    private volatile boolean hostsReplicas;
    private volatile boolean closed;

    /**
     * Transports with a thread of their own.
     *
     * @param bind where this server listens; port 0 for any free one
     * @param peers the known addresses of the servers. This server tells the others its own entry. An address that only the
     *     configuration of a group has may be older, and is tried when these fail
     * @param knownPeers stores which data directories the peers have
     */
    public NettyGroupTransports(
            NodeIdentity self,
            HostAndPort bind,
            Map<NodeId, HostAndPort> peers,
            TransportLimits limits,
            KnownPeers knownPeers) {
        this(
                self,
                bind,
                peers,
                limits,
                knownPeers,
                ProtocolVersions.CURRENT,
                Tls.NONE,
                NetworkThreads.ofNode(self.nodeId().value()),
                true,
                System::nanoTime);
    }

    /** Transports on shared threads, which this object does not close. */
    public NettyGroupTransports(
            NodeIdentity self,
            HostAndPort bind,
            Map<NodeId, HostAndPort> peers,
            TransportLimits limits,
            KnownPeers knownPeers,
            Tls tls,
            NetworkThreads threads) {
        this(self, bind, peers, limits, knownPeers, ProtocolVersions.CURRENT, tls, threads, false, System::nanoTime);
    }

    NettyGroupTransports(
            NodeIdentity self,
            HostAndPort bind,
            Map<NodeId, HostAndPort> peers,
            TransportLimits limits,
            KnownPeers knownPeers,
            ProtocolVersions versions,
            Tls tls,
            NetworkThreads threads,
            boolean ownsThreads,
            LongSupplier logClock) {
        this.self = Objects.requireNonNull(self, "self");
        this.limits = Objects.requireNonNull(limits, "limits");
        this.knownPeers = Objects.requireNonNull(knownPeers, "knownPeers");
        this.threads = threads;
        this.ownsThreads = ownsThreads;
        this.groups = new GroupTable(self.nodeId());
        this.connections = new PeerConnections(
                self,
                Objects.requireNonNull(bind, "bind"),
                peers,
                limits,
                knownPeers,
                versions,
                threads,
                groups,
                Objects.requireNonNull(tls, "tls"),
                new RefusalLog(LOG, logClock),
                logClock);
    }

    // ---- groups ----------------------------------------------------------------------------------------------------

    @Override
    public Transport of(String group) {
        GroupNames.check(group);
        return add(group);
    }

    /** The transport of a process that has a single group. Its frames have an empty group name. */
    NettyGroupTransport onlyGroup() {
        return add(ONLY_GROUP);
    }

    private NettyGroupTransport add(String name) {
        if (closed) {
            throw new IllegalStateException("the transports of node " + self.nodeId() + " are closed");
        }
        NettyGroupTransport group = new NettyGroupTransport(name, this);
        groups.add(group);
        return group;
    }

    /**
     * Says that groups come and go here. The server then stays connected to these hosts and to former members. A member with an id such as
     * {@code n1.disk-00000001} is a later replica on the host {@code n1}.
     */
    public void hostReplicas(Set<NodeId> hosts) {
        hostsReplicas = true;
        hosts.forEach(connections::connectTo);
    }

    /** Stays connected to one more host. Its other known addresses are tried first. */
    public void addHost(NodeId host, String address) {
        knownPeers.exempt(Set.of(host));
        connections.learnAddress(host, null, address);
        connections.connectTo(host);
    }

    /** Stops dialing a host that is down, until it connects by itself. */
    public void forgetHost(NodeId host) {
        if (connections.obstacle(host).isPresent() && rejectedDiskOf(host).isEmpty()) {
            connections.disconnectFrom(host);
        }
    }

    /** The store ID with which a host runs now, if this one rejects it for knowing another. */
    public Optional<String> rejectedDiskOf(NodeId host) {
        return connections.connectionTo(host).flatMap(PeerConnection::rejectedDisk);
    }

    /** Why a host that runs is not connected, if the cause is a certificate or a TLS setting. */
    public Optional<String> distrustOf(NodeId host) {
        return connections.connectionTo(host).flatMap(PeerConnection::distrust);
    }

    /** Whether a peer rejects the data directory of this host now. */
    public boolean isOwnDiskRejected() {
        return connections.isOwnDiskRejected();
    }

    /** The store ID of this server's data directory, or that of a peer's; see {@link KnownPeers#storeOf}. */
    public Optional<String> storeOf(NodeId server) {
        return server.equals(self.nodeId())
                ? Optional.of(HexFormat.of().formatHex(self.storeId()))
                : knownPeers.storeOf(server);
    }

    /** See {@link KnownPeers#hasMet}. */
    public boolean hasMet(NodeId host) {
        return knownPeers.hasMet(host);
    }

    /** Sets what is called before a peer is accepted with another data directory, as it is while all groups here still bootstrap. */
    public void onExchangedDisk(Consumer<NodeId> listener) {
        knownPeers.onExchange(listener);
    }

    /** See {@link KnownPeers#replace}. */
    public void replaceDisk(NodeId host, String storeId) {
        if (knownPeers.replace(host, storeId)) {
            connections.connectionTo(host).ifPresent(PeerConnection::connectNow);
        }
    }

    private NodeId hostOf(NodeId member) {
        return hostsReplicas && member.isOnNewDisk() ? NodeId.of(member.name()) : member;
    }

    /** Accepts and opens connections even before a group has started. */
    public synchronized void connect() {
        listen();
        connections.begin();
    }

    /** Starts a group, and the port with the first one. */
    void begin(NettyGroupTransport group) {
        synchronized (this) {
            listen();
            groups.start(group);
        }
        refuseRemoved();
        connections.begin();
        // Connections that other groups have opened.
        connections.connected().forEach(group::welcome);
    }

    /** The configuration of a group has changed. */
    void membersChanged(Configuration before, Configuration now) {
        knownPeers.exempt(now.members());
        knownPeers.exempt(now.removed());
        now.members().forEach(member -> {
            connections.learnAddress(
                    member, before.addresses().get(member), now.addresses().get(member));
            connections.connectTo(member);
        });
        refuseRemoved();
        if (groups.find(ONLY_GROUP).isPresent()) {
            // With many groups, a removed server may still be a member of another.
            knownPeers.forgetMarks(now.removed());
        }
        boolean hasLost = !before.members().stream().allMatch(now::isMember)
                || !before.removed().containsAll(now.removed());
        formerMembers.addAll(before.members());
        if (hasLost) {
            scheduleDisconnect();
        }
    }

    void end(NettyGroupTransport group) {
        // The port closes after the groups. Until then, handshakes must still be judged by their members.
        if (closed || !groups.remove(group)) {
            return;
        }
        connections.forgetGroup(group.name());
        refuseRemoved();
        formerMembers.addAll(group.members().members());
        scheduleDisconnect();
    }

    void send(NettyGroupTransport group, Message message) {
        NodeId receiver = hostOf(message.to());
        if (!connections.send(receiver, group.name(), message)
                && !group.members().removed().contains(receiver)) {
            // The group has not read its configuration yet, but answers servers that have connected to it.
            connections.connectTo(receiver);
            connections.send(receiver, group.name(), message);
        }
    }

    boolean sendReport(String group, NodeId to, byte[] report) {
        return memberMessages().send(REPORT_TOPIC + group, hostOf(to), report);
    }

    @Override
    public void flush() {
        connections.flush();
    }

    // ---- members that left -----------------------------------------------------------------------------------------

    private void refuseRemoved() {
        // One at a time, so that the newest result is set last.
        synchronized (refusing) {
            connections.refuse(groups.removedFromAll());
        }
    }

    /** Removed members need the connection for one more idle timeout, to learn that they were removed. */
    // Either the task runs, or the threads end and close every connection.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void scheduleDisconnect() {
        if (closed || hostsReplicas) {
            return;
        }
        try {
            threads.nextLoop()
                    .schedule(this::disconnectFormerMembers, limits.idleTimeoutMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the network threads have ended", e);
        }
    }

    /** Servers that have become members again in the meantime stay connected. */
    private void disconnectFormerMembers() {
        formerMembers.addAll(groups.ignoreRemoved());
        formerMembers.removeIf(groups::isMember);
        formerMembers.forEach(connections::disconnectFrom);
        formerMembers.clear();
        connections.closeRemoved();
    }

    // ---- the port --------------------------------------------------------------------------------------------------

    /**
     * Accepts clients of groups at the same port. They do not reduce the number of servers that may connect. Must be called before {@link
     * #listen}. The client address in the identity of this server should be the address of this port.
     */
    public void serve(GroupClients clients) {
        connections.serve(Objects.requireNonNull(clients, "clients"));
    }

    /**
     * Opens the port. Connections wait until the first group starts. Without this call, the start of the first group opens the port.
     *
     * @throws java.io.UncheckedIOException if this server can't listen on the address
     */
    public synchronized void listen() {
        if (closed) {
            throw new IllegalStateException("the transports of node " + self.nodeId() + " are closed");
        }
        connections.listen();
    }

    /** The port on which this server listens. */
    public int port() {
        return connections.port();
    }

    // ---- peers -----------------------------------------------------------------------------------------------------

    /** Changes the address of a peer. Its other known addresses are tried when it does not answer there. */
    public void setPeer(NodeId peer, HostAndPort address) {
        connections.setAddress(peer, address);
    }

    /** Connects to a peer with a known address, even before a configuration names it. */
    void connectTo(NodeId peer) {
        connections.connectTo(peer);
    }

    /** The most likely address of a server; empty if none is known. */
    public Optional<String> addressOf(NodeId server) {
        return connections.addresses().of(server).stream().findFirst().map(HostAndPort::toString);
    }

    /** The current addresses of members that answer at another one than the configuration has. */
    Map<NodeId, String> moved(Configuration configuration) {
        return connections.moved(configuration);
    }

    /** See {@link Transport#tryAddress}. */
    public Optional<String> tryAddress(NodeId member, String address) {
        return connections.tryAddress(member, HostAndPort.parse(address));
    }

    /** See {@link Transport#onNewDisks}. */
    public Map<NodeId, String> onNewDisks() {
        return connections.onNewDisks();
    }

    @Override
    public Map<NodeId, String> brokenLinks() {
        return connections.brokenLinks();
    }

    @Override
    public boolean votesWith(NodeId peer) {
        return groups.haveVoters(self.nodeId(), peer);
    }

    /** Why a peer can't be reached; empty if it can. */
    public Optional<Obstacle> obstacle(NodeId peer) {
        return connections.obstacle(peer);
    }

    /** See {@link io.balsa.raft.internal.port.transport.Identification#accepted}. */
    Set<NodeId> accepted() {
        return knownPeers.accepted();
    }

    /** See {@link io.balsa.raft.internal.port.transport.Identification#giveUp}. */
    void giveUp(NodeId peer) {
        knownPeers.giveUp(peer);
    }

    /** The messages that other parts of Balsa than Raft send between the members. */
    public MemberMessages memberMessages() {
        return connections.memberMessages();
    }

    /** The number of messages that were dropped since their group had not started here. */
    public long droppedOfUnknownGroups() {
        return groups.droppedOfUnknownGroups();
    }

    /**
     * The address at which a peer accepts clients of its groups; empty if it does not.
     *
     * @param clientAddress where that peer accepts all other clients
     */
    public Optional<HostAndPort> groupAddressBeside(String clientAddress) {
        return connections.facts().servingGroupsBeside(clientAddress).flatMap(this::groupAddressOf);
    }

    /** Tells whether the peer with this client address accepts one connection for all its groups. Earlier versions announce no command format. */
    public BooleanSupplier sharesConnections(String clientAddress) {
        Optional<NodeId> peer = connections.facts().servingGroupsBeside(clientAddress);
        return () -> peer.isPresent() && commandFormatOf(peer.get()) > 0;
    }

    /** The address at which a peer accepts clients of its groups; empty if it does not. */
    public Optional<HostAndPort> groupAddressOf(NodeId peer) {
        return connections.facts().isServingGroups(peer)
                ? connections.addresses().of(peer).stream().findFirst()
                : Optional.empty();
    }

    /** Makes the hints of this server say that it forwards the requests of clients. */
    public void setForwarding() {
        connections.facts().setForwarding();
    }

    @Override
    public long bootIdOf(NodeId server) {
        return connections.facts().bootIdOf(hostOf(server));
    }

    /** Identifies the process of a server that connected last, or this one; 0 if none has. Known before its first message arrives. */
    public long processOf(NodeId server) {
        return connections.facts().processOf(hostOf(server));
    }

    /** Sets the commands that refused servers are told to use; without this call, those of the tool {@code balsa}. */
    public void setMemberCommands(MemberCommands commands) {
        connections.introductions().setMemberCommands(commands);
    }

    /** Sets the list of a server with one group, which it compares with those of its peers before a bootstrap. */
    public void setList(NodeList list) {
        connections.introductions().setList(list);
    }

    /** Tells the peers that the data directory of this server has a new mark; see {@link DataDirectory#addMark}. */
    public void marked(Lineage lineage) {
        connections.introductions().marked(lineage);
    }

    /** Tells the peers how many bytes of heap the replicated state may use on this server. */
    public void setMaxStateBytes(long bytes) {
        connections.facts().setMaxStateBytes(bytes);
    }

    /** Tells the peers the newest command format that the state machine of this server can read. */
    public void setCommandFormat(int format) {
        connections.facts().setCommandFormat(format);
    }

    @Override
    public String clientAddressOf(NodeId peer) {
        return connections.facts().clientAddressOf(hostOf(peer));
    }

    @Override
    public long maxStateBytesOf(NodeId server) {
        return connections.facts().maxStateBytesOf(server);
    }

    @Override
    public int commandFormatOf(NodeId server) {
        return connections.facts().commandFormatOf(hostOf(server));
    }

    /** See {@link PeerFacts#stores}. */
    public List<Long> peerStores() {
        return connections.facts().stores.toList();
    }

    // ---- the end ---------------------------------------------------------------------------------------------------

    @Override
    public Optional<String> failure() {
        return connections.saver.failure();
    }

    @Override
    public void close() {
        if (markClosed()) {
            groups.all().forEach(NettyGroupTransport::close);
            connections.close();
            if (ownsThreads) {
                threads.close();
            }
        }
        connections.saveKnownPeers();
    }

    private synchronized boolean markClosed() {
        boolean isFirst = !closed;
        closed = true;
        return isFirst;
    }
}
