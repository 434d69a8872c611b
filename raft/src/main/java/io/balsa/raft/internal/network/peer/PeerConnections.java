package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.connection.ConnectionPipeline;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.Listener;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.connection.TlsPort;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.server.ClientIdentities;
import io.balsa.raft.internal.network.server.GroupClients;
import io.balsa.raft.internal.network.wire.FrameChecks;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * All connections between this server and its peers: a port that accepts theirs ({@link PeerGate}, {@link InboundPeer}), and one {@link
 * PeerConnection} to each of them. A server sends its messages only on connections that it opened itself. Thread-safe.
 */
final class PeerConnections {
    private final NodeIdentity identity;
    private final HostAndPort bind;
    private final TransportLimits limits;
    private final ProtocolVersions versions;
    private final NetworkThreads threads;
    private final GroupTable groups;
    private final Tls tls;
    private final RefusalLog refusals;
    private final LongSupplier clock;
    final KnownPeersSaver saver;
    private final Introductions introductions;
    private final PeerFacts facts;
    private final NettyMemberMessages memberMessages;
    private final PeerGate gate;
    /** The address of this server for its peers; empty if it does not know it. */
    private final String ownAddress;

    private final PeerAddresses addresses = new PeerAddresses();
    private final Map<NodeId, PeerConnection> connections = new ConcurrentHashMap<>();
    /** Null if the port is for peers only. */
    private volatile GroupClients clients;

    private volatile Listener listener;
    private volatile boolean begun;
    private volatile boolean closed;

    PeerConnections(
            NodeIdentity identity,
            HostAndPort bind,
            Map<NodeId, HostAndPort> peers,
            TransportLimits limits,
            KnownPeers knownPeers,
            ProtocolVersions versions,
            NetworkThreads threads,
            GroupTable groups,
            Tls tls,
            RefusalLog refusals,
            LongSupplier clock) {
        this.identity = identity;
        this.bind = bind;
        this.limits = limits;
        this.versions = versions;
        this.threads = threads;
        this.groups = groups;
        this.tls = tls;
        this.refusals = refusals;
        this.clock = clock;
        this.saver = new KnownPeersSaver(identity.nodeId(), knownPeers);
        this.facts = new PeerFacts(identity, knownPeers.formats());
        this.memberMessages = new NettyMemberMessages(identity.nodeId());
        this.introductions = new Introductions(identity, knownPeers, groups);
        this.ownAddress = Optional.ofNullable(peers.get(identity.nodeId()))
                .map(HostAndPort::toString)
                .orElse("");
        peers.forEach(addresses::putFirst);
        tls.knowMembersBy(addresses::namesWithHeard);
        this.gate = new PeerGate(
                identity,
                versions,
                introductions,
                this::accept,
                limits.maxFrameBytes(),
                // A live peer sends several keep-alives in this time.
                TimeUnit.MILLISECONDS.toNanos(limits.idleTimeoutMillis() / 2),
                System::nanoTime);
    }

    // ---- what the connections have in common -----------------------------------------------------------------------

    NodeId self() {
        return identity.nodeId();
    }

    TransportLimits limits() {
        return limits;
    }

    ProtocolVersions versions() {
        return versions;
    }

    Tls tls() {
        return tls;
    }

    NetworkThreads threads() {
        return threads;
    }

    RefusalLog refusals() {
        return refusals;
    }

    /** The time by which a failure counts as lasting. */
    long nanoTime() {
        return clock.getAsLong();
    }

    PeerAddresses addresses() {
        return addresses;
    }

    GroupTable groups() {
        return groups;
    }

    /** The facts that servers tell each other about themselves. */
    PeerFacts facts() {
        return facts;
    }

    /** The messages of other parts of Balsa than Raft. */
    NettyMemberMessages memberMessages() {
        return memberMessages;
    }

    /** The checks of data directories. */
    Introductions introductions() {
        return introductions;
    }

    // ---- the port --------------------------------------------------------------------------------------------------

    /** Accepts clients of groups at the same port. They do not reduce the number of peers that may connect. */
    synchronized void serve(GroupClients newClients) {
        if (listener != null) {
            throw new IllegalStateException("the port is already open");
        }
        clients = newClients;
    }

    /** Opens the port, if it is not open. Connections wait in the kernel until {@link #begin}. */
    synchronized void listen() {
        if (listener == null) {
            listener = Listener.open(threads, bind, limits.maxConnections(), this::initialize);
        }
    }

    /** Accepts connections, and connects to the peers. */
    synchronized void begin() {
        if (!begun && !closed) {
            begun = true;
            listener.accept();
            connections.values().forEach(PeerConnection::connectNow);
        }
    }

    int port() {
        Listener opened = listener;
        if (opened == null) {
            throw new IllegalStateException("not listening");
        }
        return opened.port();
    }

    private void initialize(SocketChannel channel) {
        GroupClients served = clients;
        ConnectionPipeline.ofListener(
                channel,
                tls,
                TlsPort.FOR_NODES,
                limits.idleTimeoutMillis(),
                new HandshakeAcceptor(this::decide, refusals, "peer", limits.handshakeTimeoutMillis()),
                served == null ? ImmediateExecutor.INSTANCE : served.tlsWork());
    }

    private CompletableFuture<HandshakeAcceptor.Decision> decide(Hello hello, Channel channel) {
        if (!tls.mayBeNode(channel)) {
            boolean isClient = hello.getKind() == Hello.Kind.CLIENT;
            if (!isClient || !tls.admitsAmongNodes(channel)) {
                return CompletableFuture.completedFuture(gate.refuseOutsider(hello, channel));
            }
            channel.attr(ClientIdentities.IS_OUTSIDER).set(true);
        }
        GroupClients served = clients;
        return served != null && hello.getKind() == Hello.Kind.CLIENT
                ? served.decide(hello, channel)
                : CompletableFuture.completedFuture(gate.decide(hello, channel));
    }

    /** Creates the handler for a peer that the gate let in. */
    private InboundPeer accept(Hello hello) {
        NodeId peer = NodeId.of(hello.getNodeId());
        facts.takesClientsAt(peer, Handshake.address(hello.getClientAddress()));
        facts.runs(peer, hello.getBootId().toByteArray());
        facts.stores.add(hello.getStoreId().asReadOnlyByteBuffer().getLong());
        facts.servesGroups(peer, hello.getServesGroups());
        Optional<HostAndPort> newAddress = Optional.of(Handshake.address(hello.getPeerAddress()))
                .filter(said -> !said.isEmpty())
                .map(HostAndPort::parse)
                .filter(said -> said.port() != 0 && addresses.putSaid(peer, said));
        PeerConnection connection = connections.get(peer);
        if (connection == null) {
            // No configuration of this server names the peer yet, but its messages need answers.
            connectTo(peer);
        } else if (newAddress.isPresent()) {
            connection.prefer(newAddress.get());
        } else {
            // The peer is running, so there is no reason to wait longer.
            connection.connectNow();
        }
        return new InboundPeer(identity.nodeId(), peer, new Arrivals(peer), refusals);
    }

    private final class Arrivals implements InboundPeer.Receiver {
        private final NodeId peer;

        Arrivals(NodeId peer) {
            this.peer = peer;
        }

        @Override
        public void onMessage(String group, Message message) {
            groups.deliver(group, message);
        }

        @Override
        public void onKeepAlive(PeerFrame.KeepAlive news) throws MalformedFrameException {
            if (facts.hear(peer, news)) {
                saver.formatsChanged();
            }
            Introductions.Heard heard = introductions.hear(peer, news);
            if (heard.hasFirstReport()) {
                saver.saveSoon();
            }
            if (heard.contradictsOwn()) {
                // The peer accepted this server before it knew of that mark. It rejects the next handshake.
                connectionTo(peer).ifPresent(PeerConnection::reconnect);
            }
            addresses.hear(peer, news.getMemberNamesList());
            if (news.getSlowFrames()) {
                signOfLife(peer, news);
            }
        }

        @Override
        public List<Integer> stoppedGroups() {
            return groups.stoppedHashes();
        }

        @Override
        public void onSlowFrames() {
            connectionTo(peer).ifPresent(PeerConnection::probe);
        }

        @Override
        public void onMemberMessage(PeerFrame.MemberMessage message) {
            if (message.getTopic().startsWith(NettyGroupTransports.REPORT_TOPIC)) {
                String group = message.getTopic().substring(NettyGroupTransports.REPORT_TOPIC.length());
                groups.deliverReport(group, peer, message.getData().toByteArray());
            } else {
                memberMessages.arrived(peer, message);
            }
        }
    }

    // ---- connections to the peers ----------------------------------------------------------------------------------

    /** Connects to a peer, if an address is known and there is no connection yet. */
    synchronized void connectTo(NodeId peer) {
        if (closed
                || peer.equals(identity.nodeId())
                || connections.containsKey(peer)
                || addresses.of(peer).isEmpty()) {
            return;
        }
        PeerConnection connection = new PeerConnection(this, peer);
        connections.put(peer, connection);
        if (begun) {
            connection.connectNow();
        }
    }

    /** Sends a message at the next {@link #flush}. Returns false if this server does not connect to the receiver. */
    boolean send(NodeId receiver, String group, Message message) {
        PeerConnection connection = connections.get(receiver);
        if (connection != null && !closed) {
            connection.outbox().send(group, message);
        }
        return connection != null;
    }

    void flush() {
        for (PeerConnection connection : connections.values()) {
            connection.outbox().flush();
        }
    }

    /** The peers that accept messages now. */
    Collection<NodeId> connected() {
        return connections.values().stream()
                .filter(PeerConnection::isConnected)
                .map(PeerConnection::peer)
                .toList();
    }

    /** Drops the waiting messages of a group that has ended. */
    void forgetGroup(String group) {
        connections.values().forEach(connection -> connection.outbox().forget(group));
    }

    void disconnectFrom(NodeId peer) {
        PeerConnection connection = connections.remove(peer);
        if (connection != null) {
            connection.close();
        }
    }

    /** Accepts no new connections of these servers, which were removed. Existing ones stay until {@link #closeRemoved}. */
    void refuse(Collection<NodeId> removed) {
        gate.refuse(removed);
    }

    /** Closes the connections of the servers that are refused. */
    void closeRemoved() {
        gate.closeRemoved();
    }

    Optional<PeerConnection> connectionTo(NodeId peer) {
        return Optional.ofNullable(connections.get(peer));
    }

    boolean isOwnDiskRejected() {
        return connections.values().stream().anyMatch(PeerConnection::rejectsOwnDisk);
    }

    /** Why a peer can't be reached; empty if it can. */
    Optional<Obstacle> obstacle(NodeId peer) {
        return Optional.ofNullable(connections.get(peer)).flatMap(PeerConnection::obstacle);
    }

    /**
     * See {@link io.balsa.raft.internal.port.transport.LinkSource#brokenLinks}. Of the servers that had one name, only
     * one can run.
     */
    Map<NodeId, String> brokenLinks() {
        Map<NodeId, String> broken = new TreeMap<>();
        connections.forEach((peer, connection) ->
                connection.whyBroken().ifPresent(cause -> broken.put(NodeId.of(peer.name()), cause)));
        if (!broken.isEmpty()) {
            broken.remove(NodeId.of(self().name()));
            connected().forEach(peer -> broken.remove(NodeId.of(peer.name())));
        }
        return broken;
    }

    // ---- addresses -------------------------------------------------------------------------------------------------

    /** Changes the address of a peer. Its other known addresses are tried when this one does not answer. */
    void setAddress(NodeId peer, HostAndPort address) {
        addresses.putFirst(peer, address);
        PeerConnection connection = connections.get(peer);
        if (connection != null) {
            connection.moveTo(address);
        }
    }

    /**
     * Takes over the address of a member in a new configuration.
     *
     * @param before its address in the previous configuration; null if it had none
     * @param now null if it has none
     */
    void learnAddress(NodeId member, String before, String now) {
        if (now == null || now.equals(before)) {
            return;
        }
        try {
            HostAndPort address = HostAndPort.parse(now);
            if (before == null) {
                // The configuration may come from an old snapshot, so other addresses are more likely to be right.
                addresses.putLast(member, address);
            } else {
                addresses.putFirst(member, address);
                Optional.ofNullable(connections.get(member)).ifPresent(connection -> connection.prefer(address));
            }
        } catch (IllegalArgumentException e) {
            refusals.warn(member.value(), "ADDRESS", "can't connect to node " + member + ": " + e.getMessage());
        }
    }

    /** Finds members that answer at another address than the configuration has, and returns these addresses. */
    Map<NodeId, String> moved(Configuration configuration) {
        Map<NodeId, String> moved = new TreeMap<>();
        configuration.addresses().forEach((member, address) -> Optional.ofNullable(connections.get(member))
                .flatMap(PeerConnection::connectedTo)
                .filter(present -> addresses.isSaid(member, present) && present.isMoveFrom(address))
                .ifPresent(present -> moved.put(member, present.toString())));
        return moved;
    }

    /**
     * See {@link io.balsa.raft.internal.port.transport.Transport#tryAddress}. A connection to another address of the
     * member stays.
     */
    Optional<String> tryAddress(NodeId member, HostAndPort address) {
        addresses.putFirst(member, address);
        connectTo(member);
        PeerConnection connection = connections.get(member);
        if (connection == null) {
            return Optional.of("this server is closing");
        }
        Optional<HostAndPort> present = connection.connectedTo();
        if (present.isEmpty()) {
            connection.prefer(address);
            return Optional.of(connection.whyNotAt(address).orElse("there is no answer yet"));
        }
        return present.filter(there -> !there.equals(address)).map(there -> "it answers at " + there);
    }

    /** See {@link io.balsa.raft.internal.port.transport.Transport#onNewDisks}. */
    Map<NodeId, String> onNewDisks() {
        Map<NodeId, String> found = new TreeMap<>();
        for (NodeId peer : gate.connected()) {
            if (peer.isOnNewDisk()) {
                addresses.of(peer).stream().findFirst().ifPresent(address -> found.put(peer, address.toString()));
            }
        }
        return found;
    }

    // ---- called by the connections ---------------------------------------------------------------------------------

    /** The first frame on a connection to a peer. */
    Hello hello(NodeId peer) {
        Hello.Builder hello = PeerHandshake.hello(identity, introductions.own(), ownAddress, peer, versions).toBuilder()
                .setServesGroups(clients != null)
                .setFounding(groups.areFounding());
        return introductions.list().addTo(hello);
    }

    /** The frame that is sent several times in each idle timeout. */
    PeerFrame keepAlive(boolean hasSlowFrames) {
        return PeerFrame.newBuilder()
                .setKeepAlive(facts.addTo(introductions.news())
                        .setSlowFrames(hasSlowFrames)
                        .addAllMemberNames(tls.checksNames() ? addresses.names() : List.of())
                        .addAllStoppedGroups(hasSlowFrames ? groups.stoppedHashes() : List.of()))
                .build();
    }

    /** See {@link io.balsa.raft.internal.port.transport.Transport.Receiver#onSignOfLife}. */
    void signOfLife(NodeId peer, PeerFrame.KeepAlive sign) {
        gate.signOfLife(peer);
        memberMessages.signOfLife(peer);
        groups.signOfLife(peer, Set.copyOf(sign.getStoppedGroupsList()));
    }

    /** Whether the server that answered is the wanted one. */
    boolean isInThisCluster(NodeId peer, Handshake.Welcome welcome) {
        return welcome.nodeId().equals(peer) && welcome.clusterId().equals(identity.clusterId());
    }

    /** Why this server refuses the data directory of a peer that has accepted the connection; empty if it does not. */
    Optional<String> objection(NodeId peer, HelloReply reply) throws MalformedFrameException {
        if (reply.getFounding() && introductions.judgeBootstrap(peer) == BootstrapVerdict.NOT_MET) {
            // Its directory must not be remembered, or it would count as met when it connects.
            return introductions
                    .objectionToBootstrap(peer, BootstrapVerdict.NOT_MET)
                    .map(Introductions.Objection::text);
        }
        Introduction introduction = PeerHandshake.introduction(reply);
        return introduction.storeId().length == 0
                ? Optional.empty()
                : introductions.reach(peer, introduction).map(Introductions.Objection::text);
    }

    /** A peer has accepted the connection of this server. */
    void connected(NodeId peer, String clientAddress) {
        facts.takesClientsAt(peer, clientAddress);
        groups.connected(peer);
    }

    /**
     * Another server answers at the address of a peer. If it came back under the name of that peer, connects to it by its own id.
     *
     * @param address where it answered
     */
    void meetSuccessor(NodeId peer, HelloReply reply, HostAndPort address) {
        if (reply.getVerdict() != HelloReply.Verdict.WRONG_NODE
                || !reply.getClusterId().equals(identity.clusterId())) {
            return;
        }
        try {
            NodeId there = FrameChecks.nodeId(reply.getNodeId());
            boolean isSuccessor = !there.equals(peer)
                    && there.name().equals(peer.name())
                    && !groups.removedFromAll().contains(there);
            if (isSuccessor) {
                addresses.putLast(there, address);
                connectTo(there);
                if (!groups.isMember(peer)) {
                    disconnectFrom(peer);
                }
            }
        } catch (MalformedFrameException e) {
            refusals.warn(
                    peer.value(), "MALFORMED", "the server at the address of node " + peer + " sent " + e.getMessage());
        }
    }

    /**
     * A peer refused the connection of this server.
     *
     * @return whether it will always refuse it; the groups were told then
     */
    boolean refused(NodeId peer, HelloReply reply, String text) {
        Optional<Refusal> refusal = introductions.refusal(peer, reply, text);
        refusal.ifPresent(forGood -> groups.refused(peer, forGood));
        return refusal.isPresent();
    }

    // ---- the end ---------------------------------------------------------------------------------------------------

    /** Closes the port and all connections. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        connections.values().forEach(PeerConnection::close);
        Listener opened = listener;
        if (opened != null) {
            opened.close();
        }
    }

    /** Saves for the last time which data directories the peers have. Called after {@link #close}. */
    void saveKnownPeers() {
        saver.end();
        // A node that halts closes the network on one of its threads, which must not wait. Its owner closes it once
        // more.
        if (!threads.isCurrentThreadOneOfThem()) {
            saver.awaitEnd();
        }
    }
}
