package io.balsa.raft.internal.network.peer;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.FrameChecks;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Describes the data directory of this server to its peers, and checks theirs: each node id must keep its directory, and the directory must
 * not be an old copy. Thread-safe.
 */
final class Introductions {
    /** The state of the groups of this server. It may change at any time. */
    interface Groups {
        /** Whether all groups wait to be founded. */
        boolean areFounding();

        /** Whether this server has no data of any group, and waits to be added. */
        boolean areJoining();

        boolean isVoter(NodeId peer);

        /** Whether a peer is a member of any group. */
        default boolean isMember(NodeId peer) {
            return isVoter(peer);
        }

        /** A server with many groups consents to the connection; each of its groups decides about its own bootstrap. */
        default BootstrapVerdict judgeBootstrap(NodeId peer, boolean hasMet) {
            return BootstrapVerdict.CONSENT;
        }
    }

    /** Why a peer is refused, as it is told. */
    record Objection(HelloReply.Verdict verdict, String text) {}

    private final NodeIdentity self;
    private final KnownPeers knownPeers;
    private final Groups groups;
    private volatile NodeList list = NodeList.UNKNOWN;
    private volatile Lineage lineage;
    private volatile MemberCommands commands = MemberCommands.TOOL;

    Introductions(NodeIdentity self, KnownPeers knownPeers, Groups groups) {
        this.self = self;
        this.knownPeers = knownPeers;
        this.groups = groups;
        this.lineage = self.lineage();
    }

    /** Sets the commands that refused peers are told to use. */
    void setMemberCommands(MemberCommands newCommands) {
        commands = newCommands;
    }

    void setList(NodeList newList) {
        list = newList;
    }

    NodeList list() {
        return list;
    }

    /** The data directory of this server has a new mark. */
    void marked(Lineage newLineage) {
        lineage = newLineage;
    }

    /** The latest marks of all known data directories, for the next keep-alive. The peer may not have seen these directories since. */
    PeerFrame.KeepAlive.Builder news() {
        PeerFrame.KeepAlive.Builder news = PeerFrame.KeepAlive.newBuilder();
        addLatest(news, self.nodeId(), self.storeId(), lineage.latest());
        knownPeers.forEachLatest((peer, storeId, latest) -> {
            if (groups.isVoter(peer)) {
                addLatest(news, peer, storeId, latest);
            }
        });
        return news;
    }

    private static void addLatest(PeerFrame.KeepAlive.Builder news, NodeId node, byte[] storeId, Lineage latest) {
        if (latest.number() > 0) {
            news.addLatestMarks(PeerFrame.LatestMark.newBuilder()
                    .setNodeId(node.value())
                    .setStoreId(ByteString.copyFrom(storeId))
                    .setNumber(latest.number())
                    .setMark(latest.marks().get(0)));
        }
    }

    /**
     * What follows from the marks in a keep-alive.
     *
     * @param hasFirstReport whether they are the first of a server that this one has not met
     * @param contradictsOwn whether this server's own directory lacks one of them, so that the peer now knows it to be
     *     a copy
     */
    record Heard(boolean hasFirstReport, boolean contradictsOwn) {}

    /** Reads the marks in a keep-alive of an accepted peer. */
    Heard hear(NodeId from, PeerFrame.KeepAlive news) throws MalformedFrameException {
        boolean hasFirstReport = false;
        boolean contradictsOwn = false;
        for (PeerFrame.LatestMark latest : news.getLatestMarksList()) {
            NodeId node = FrameChecks.nodeId(latest.getNodeId());
            FrameChecks.require(latest.getNumber() > 0, "a mark without a number");
            byte[] storeId = latest.getStoreId().toByteArray();
            Lineage mark = new Lineage(latest.getNumber(), List.of(latest.getMark()));
            if (node.equals(self.nodeId())) {
                contradictsOwn |= own().lacks(storeId, mark);
            } else {
                hasFirstReport |= knownPeers.hear(node, storeId, mark, node.equals(from));
            }
        }
        return new Heard(hasFirstReport, contradictsOwn);
    }

    /** See {@link KnownPeers#marksOf}. */
    List<Lineage> marksOf(NodeId peer) {
        return knownPeers.marksOf(peer);
    }

    /** The description of this server's own directory. */
    Introduction own() {
        return new Introduction(self.storeId(), lineage, groups.areJoining());
    }

    /** Checks the data directory of a peer that connects to this server. Empty if it is accepted. See {@link KnownPeers#meet}. */
    Optional<Objection> meet(NodeId peer, Introduction introduction) {
        knownPeers.forgetFormer(peer, groups::isMember);
        return objection(peer, knownPeers.meet(peer, introduction, groups.areFounding(), groups.isVoter(peer)));
    }

    /** Checks the data directory of a peer to which this server connects. See {@link KnownPeers#reach}. */
    Optional<Objection> reach(NodeId peer, Introduction introduction) {
        return objection(peer, knownPeers.reach(peer, introduction, groups.areFounding(), groups.isVoter(peer)));
    }

    BootstrapVerdict judgeBootstrap(NodeId peer) {
        return groups.judgeBootstrap(peer, knownPeers.hasMet(peer));
    }

    /**
     * Also compares the lists. Initial members with different lists could form two majorities. A server that waits to join can't tell whether the
     * cluster exists, so it consents only to a peer that must also ask every node in this server's list.
     */
    BootstrapVerdict judgeBootstrap(NodeId peer, Hello hello) {
        BootstrapVerdict verdict = judgeBootstrap(peer).orJoin(hello.getMayJoin());
        Set<String> theirs = Set.copyOf(hello.getListedList());
        if (verdict != BootstrapVerdict.CONSENT
                || theirs.isEmpty()
                || list.names().isEmpty()) {
            return verdict;
        }
        String name = self.nodeId().name();
        boolean makesWorkerVote = theirs.contains(name) && !list.names().contains(name);
        boolean conflicts = groups.areFounding()
                ? !theirs.equals(list.names())
                : groups.areJoining() && (makesWorkerVote || !theirs.containsAll(list.names()));
        return conflicts ? BootstrapVerdict.OTHER_LIST : verdict;
    }

    boolean isFounding() {
        return groups.areFounding();
    }

    /** Why a peer that wants to bootstrap a cluster may not connect; empty if it may. The peer retries. */
    Optional<Objection> objectionToBootstrap(NodeId peer, BootstrapVerdict verdict) {
        String cluster = "cluster '" + self.clusterId() + "'";
        return switch (verdict) {
            case CONSENT, ADDED -> Optional.empty();
            case NOT_A_MEMBER -> mustJoin(peer, cluster + " exists already, and node " + peer + " is not in it;");
            case NOT_LISTED ->
                mustJoin(
                        peer,
                        "node " + self.nodeId() + " bootstraps " + cluster + " without node " + peer
                                + "; give all initial members the same list, or");
            case OTHER_LIST ->
                mustJoin(
                        peer,
                        "node " + self.nodeId() + " has another list, " + list.names()
                                + "; give all initial members the same list, or");
            case UNKNOWN ->
                mustJoin(
                        peer,
                        cluster + " exists already, and node " + self.nodeId()
                                + " does not know its members yet; unless node " + peer + " is one,");
            case NOT_MET ->
                Optional.of(new Objection(
                        HelloReply.Verdict.UNKNOWN_NODE,
                        cluster + " exists already, and its voter " + peer
                                + " has no data; if the cluster was restored from a copy," + " restore that on node "
                                + peer + " too; otherwise start the members that have met it"));
        };
    }

    private Optional<Objection> mustJoin(NodeId peer, String why) {
        String join = list.isFollowed()
                ? " wait: "
                : " let the node join (cluster.join: true in its configuration, balsa.join in Spring Boot, join() in a"
                        + " program), and add it: ";
        return Optional.of(
                new Objection(HelloReply.Verdict.UNKNOWN_NODE, why + join + commands.add(peer, Optional.empty())));
    }

    /** Whether this server knows another data directory under the id of a peer. */
    boolean isStranger(NodeId peer, byte[] storeId) {
        return !groups.areFounding() && knownPeers.isStranger(peer, storeId);
    }

    private Optional<Objection> objection(NodeId peer, KnownPeers.Verdict verdict) {
        return switch (verdict) {
            case KNOWN -> Optional.empty();
            case OTHER_DIRECTORY ->
                Optional.of(new Objection(
                        HelloReply.Verdict.OTHER_DIRECTORY,
                        "the data directory of node " + peer
                                + " is not the one that this cluster knows under this id: it was wiped, copied or exchanged; "
                                + "if its right directory is lost, "
                                + commands.wayBack(peer)));
            case OLD_DIRECTORY ->
                Optional.of(new Objection(
                        HelloReply.Verdict.OLD_DIRECTORY,
                        "the data directory of node " + peer
                                + " is an old copy: this cluster has seen a later state of it; start the node"
                                + " with its latest directory; if that is lost or refused too, "
                                + commands.wayBack(peer)));
            case DIVIDED_DIRECTORY ->
                Optional.of(new Objection(
                        HelloReply.Verdict.DIVIDED_DIRECTORY,
                        "two copies of the data directory of node " + peer
                                + " have been in use in this cluster, so neither of them has all data of the node; "
                                + commands.wayBack(peer)));
            case GIVEN_UP ->
                Optional.of(new Objection(
                        HelloReply.Verdict.OTHER_DIRECTORY,
                        "this cluster was founded without node " + peer + ", and takes no data of it; "
                                + commands.wayBack(peer)));
            case TOO_MANY ->
                Optional.of(new Objection(
                        HelloReply.Verdict.UNKNOWN_NODE,
                        "too many servers that are not members have connected to node " + self.nodeId()
                                + "; stop what starts them under new names, and restart that node"));
            case NOT_SAVED ->
                Optional.of(new Objection(
                        HelloReply.Verdict.UNKNOWN_NODE,
                        "this server can't store the identity of node " + peer + ": " + knownPeers.whyNotSaved()));
        };
    }

    /** Refuses a server that was removed from all groups. */
    String removed(NodeId peer) {
        return "node " + peer + " was removed from this cluster, and its data can't come back; "
                + commands.wayBack(peer);
    }

    /** Whether a peer refuses this server for good, and why. Empty if a later attempt may succeed. */
    Optional<Refusal> refusal(NodeId peer, HelloReply reply, String text) {
        boolean stranger = isStranger(peer, reply.getStoreId().toByteArray());
        return switch (reply.getVerdict()) {
            case REMOVED -> Optional.of(new Refusal(Refusal.Kind.REMOVED, stranger, text));
            case OTHER_DIRECTORY -> Optional.of(new Refusal(Refusal.Kind.OTHER_DIRECTORY, stranger, text));
            case OLD_DIRECTORY -> Optional.of(new Refusal(Refusal.Kind.OLD_DIRECTORY, stranger, text));
            case DIVIDED_DIRECTORY -> Optional.of(new Refusal(Refusal.Kind.DIVIDED_DIRECTORY, stranger, text));
            default -> Optional.empty();
        };
    }
}
