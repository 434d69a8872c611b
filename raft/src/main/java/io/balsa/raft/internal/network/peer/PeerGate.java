package io.balsa.raft.internal.network.peer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor.Decision;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.tls.PeerCertificate;
import io.balsa.raft.internal.network.wire.FrameChecks;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Decides which servers may connect to this one: servers of the same cluster that were not removed from it. Each node id may have one
 * data directory and one running process (cases 38, 49, 90, 91 and 93). A server that no configuration names yet may connect too,
 * since a new member knows the others before they know it. Thread-safe.
 */
// The handlers of the connection notice when a write or a close fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerGate {
    /** The handler of a connection that was accepted. */
    interface Session extends ChannelHandler {
        /** The time at which the last frame arrived, of {@link System#nanoTime}. */
        long lastReadNanos();
    }

    private record Connected(byte[] bootId, Channel channel, Session session) {}

    private final NodeIdentity self;
    private final ProtocolVersions versions;
    private final Introductions introductions;
    private final Function<Hello, Session> sessions;
    private final int maxFrameBytes;
    private final long aliveNanos;
    private final LongSupplier nanoTime;
    private final Map<NodeId, Connected> connected = new HashMap<>();

    /** When each connected peer last gave a sign of life, if it has given one. */
    private final Map<Channel, Long> signNanos = new HashMap<>();

    private Set<NodeId> removed = Set.of();

    /**
     * @param introductions checks the data directories
     * @param sessions creates the handler of an accepted connection
     * @param aliveNanos a process that was silent for longer may be replaced by another one with the same node id
     */
    PeerGate(
            NodeIdentity self,
            ProtocolVersions versions,
            Introductions introductions,
            Function<Hello, Session> sessions,
            int maxFrameBytes,
            long aliveNanos,
            LongSupplier nanoTime) {
        this.self = self;
        this.versions = versions;
        this.introductions = introductions;
        this.sessions = sessions;
        this.maxFrameBytes = maxFrameBytes;
        this.aliveNanos = aliveNanos;
        this.nanoTime = nanoTime;
    }

    /** Accepts or refuses a server. The channel is closed when another connection of the same server takes its place. */
    synchronized Decision decide(Hello hello, Channel channel) {
        String host = HandshakeAcceptor.hostOf(channel);
        HelloReply reply =
                PeerHandshake.introduce(Handshake.judge(hello, Hello.Kind.PEER, self, versions), introductions.own());
        if (reply.getVerdict() != HelloReply.Verdict.WELCOME) {
            return new Decision(host, reply, null, 0);
        }
        NodeId peer;
        Introduction introduction;
        try {
            peer = FrameChecks.nodeId(hello.getNodeId());
            introduction = PeerHandshake.introduction(hello);
        } catch (MalformedFrameException e) {
            return refuse(
                    host,
                    HelloReply.Verdict.MALFORMED,
                    "the handshake of a server must contain a valid node id and the last marks of its data directory");
        }
        byte[] storeId = hello.getStoreId().toByteArray();
        byte[] bootId = hello.getBootId().toByteArray();
        if (storeId.length != NodeIdentity.ID_BYTES || bootId.length != NodeIdentity.ID_BYTES) {
            return refuse(
                    host,
                    HelloReply.Verdict.MALFORMED,
                    "the handshake of a server must contain a store id and a boot id of " + NodeIdentity.ID_BYTES
                            + " bytes");
        }
        boolean wantsPredecessor = PeerHandshake.isSuccessor(self.nodeId().value(), hello.getWantedNodeId());
        if (peer.equals(self.nodeId())) {
            boolean isItself = Arrays.equals(bootId, self.bootId());
            return refuse(
                            host,
                            HelloReply.Verdict.DUPLICATE_NODE,
                            isItself ? whyConnectedToItself(hello) : "this server is itself node " + peer)
                    .transientIf(isItself && wantsPredecessor);
        }
        if (!hello.getWantedNodeId().isEmpty()
                && !hello.getWantedNodeId().equals(self.nodeId().value())) {
            // Before anything else is done: an accepted connection would replace the one that the caller has to this
            // node.
            return refuse(peer.value(), HelloReply.Verdict.WRONG_NODE, whyWrong(hello))
                    .transientIf(wantsPredecessor);
        }
        if (removed.contains(peer)) {
            return refuse(peer.value(), HelloReply.Verdict.REMOVED, introductions.removed(peer))
                    .transientIf(true);
        }
        Connected present = connected.get(peer);
        boolean taken = present != null && !Arrays.equals(present.bootId(), bootId) && isAlive(present);
        if (taken && !introductions.isStranger(peer, storeId)) {
            // Before the directory is remembered: a copy must not take the place of the directory that is in use.
            return refuse(
                    peer.value(),
                    HelloReply.Verdict.DUPLICATE_NODE,
                    "another process is running with node id " + peer + "; stop one of the two");
        }
        BootstrapVerdict bootstrap =
                hello.getFounding() ? introductions.judgeBootstrap(peer, hello) : BootstrapVerdict.CONSENT;
        Optional<Introductions.Objection> objection =
                introductions.objectionToBootstrap(peer, bootstrap).or(() -> introductions.meet(peer, introduction));
        if (objection.isPresent()) {
            // This is how an empty node learns that it must rejoin. It warns by itself if that needs an operator.
            boolean startsRejoin = objection.get().verdict() == HelloReply.Verdict.OTHER_DIRECTORY
                    && (hello.getFounding() || hello.getJoining());
            return refuse(
                            peer.value(),
                            objection.get().verdict(),
                            objection.get().text())
                    .transientIf(startsRejoin);
        }
        HelloReply accepted = reply.toBuilder()
                .setFounding(introductions.isFounding())
                .setAdded(bootstrap == BootstrapVerdict.ADDED)
                .build();
        return welcome(peer, hello, channel, bootId, accepted, present);
    }

    /** Refuses a connection whose certificate is not a node's. A member that was removed still learns that. */
    synchronized Decision refuseOutsider(Hello hello, Channel channel) {
        Optional<PeerCertificate> ofServer =
                HandshakeAcceptor.certificateOf(channel).filter(PeerCertificate::mayBeOfNode);
        boolean isPeer = hello.getKind() == Hello.Kind.PEER;
        if (isPeer
                && ofServer.isPresent()
                && removed.stream().anyMatch(peer -> peer.value().equals(hello.getNodeId()))) {
            return decide(hello, channel);
        }
        String reason = ofServer.map(certificate ->
                        Frames.printableText("its certificate, for " + new TreeSet<>(certificate.names()))
                                + ", has no name of a node. A new node waits until it is listed or added;"
                                + " or add one of these names to tls.node_names (Java: nodeNames)")
                .orElse(
                        isPeer
                                ? "its certificate is not valid for servers, as that of a node must be"
                                : "it has no certificate that this port takes; the public part of a cluster"
                                        + " key is not enough");
        return new Decision(
                        HandshakeAcceptor.hostOf(channel),
                        Handshake.refuse(self, HelloReply.Verdict.WRONG_KIND, reason).toBuilder()
                                .clearClientAddress()
                                .build(),
                        null,
                        0)
                .transientIf(isPeer && ofServer.isPresent());
    }

    private String whyConnectedToItself(Hello hello) {
        NodeId node = self.nodeId();
        return node.isOnNewDisk() && hasName(hello.getWantedNodeId(), node)
                ? "node " + node + " tried to reach its own former instance, which stays a member until"
                        + " this node has rejoined; the addresses are correct"
                : "node " + node + " connected to itself: a peer is configured with the address of this node";
    }

    private String whyWrong(Hello hello) {
        NodeId there = self.nodeId();
        String wanted = hello.getWantedNodeId();
        if (!hasName(wanted, there)) {
            return "node " + there + " of cluster '" + self.clusterId() + "' answers here, not "
                    + Frames.printable(wanted) + ", whose address is wrong";
        } else if (there.isOnNewDisk()) {
            return hello.getFounding() && introductions.own().joining()
                    ? "node " + there
                            + " has no data and waits to be let back into its cluster; to found a new cluster with it,"
                            + " delete its data directory"
                    : "node " + there + " came back without its earlier data, as " + there.value();
        }
        return "node " + there + " answers here with its former data, not as " + wanted;
    }

    private static boolean hasName(String id, NodeId server) {
        try {
            return NodeId.of(id).name().equals(server.name());
        } catch (IllegalArgumentException noId) {
            return false;
        }
    }

    private Decision welcome(
            NodeId peer, Hello hello, Channel channel, byte[] bootId, HelloReply reply, Connected present) {
        if (present != null) {
            // The old connection is half-open, or the process connects again. Messages that still arrive there are
            // outdated.
            present.channel().close();
        }
        Session session = sessions.apply(hello);
        connected.put(peer, new Connected(bootId, channel, session));
        channel.closeFuture().addListener(closed -> leave(peer, channel));
        return new Decision(peer.value(), reply, session, maxFrameBytes);
    }

    /** The servers that are connected to this one. */
    synchronized Set<NodeId> connected() {
        return Set.copyOf(connected.keySet());
    }

    /** Refuses new connections of these servers. Existing ones stay until {@link #closeRemoved}. */
    synchronized void refuse(Collection<NodeId> removedPeers) {
        removed = Set.copyOf(removedPeers);
    }

    /** Closes the connections of the servers that are refused. */
    synchronized void closeRemoved() {
        for (NodeId peer : removed) {
            Connected present = connected.get(peer);
            if (present != null) {
                present.channel().close();
            }
        }
    }

    /** Notes that a peer's process runs, although its last frame may have arrived long ago. */
    synchronized void signOfLife(NodeId peer) {
        Connected present = connected.get(peer);
        if (present != null) {
            signNanos.put(present.channel(), nanoTime.getAsLong());
        }
    }

    private boolean isAlive(Connected present) {
        long now = nanoTime.getAsLong();
        long readNanos = present.session().lastReadNanos();
        return present.channel().isActive()
                && Math.min(now - readNanos, now - signNanos.getOrDefault(present.channel(), readNanos)) <= aliveNanos;
    }

    private synchronized void leave(NodeId peer, Channel channel) {
        signNanos.remove(channel);
        Connected present = connected.get(peer);
        if (present != null && present.channel() == channel) {
            connected.remove(peer);
        }
    }

    private Decision refuse(String peer, HelloReply.Verdict verdict, String reason) {
        return new Decision(
                peer, PeerHandshake.introduce(Handshake.refuse(self, verdict, reason), introductions.own()), null, 0);
    }
}
