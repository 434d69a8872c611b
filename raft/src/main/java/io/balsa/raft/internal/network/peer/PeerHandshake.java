package io.balsa.raft.internal.network.peer;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.metadata.Introduction;
import java.util.List;

/** The part of the handshake that only servers need: each one describes its data directory to the other. */
final class PeerHandshake {
    private PeerHandshake() {}

    /**
     * The first frame that a server sends to another.
     *
     * @param introduction describes the data directory of this server
     * @param peerAddress where this server accepts connections of other servers; empty if it does not know its own address
     * @param wanted the server that should answer
     */
    static Hello hello(
            NodeIdentity self,
            Introduction introduction,
            String peerAddress,
            NodeId wanted,
            ProtocolVersions versions) {
        return Handshake.hello(versions)
                .setKind(Hello.Kind.PEER)
                .setClusterId(self.clusterId())
                .setNodeId(self.nodeId().value())
                .setStoreId(ByteString.copyFrom(introduction.storeId()))
                .setLineageNumber(introduction.lineage().number())
                .addAllLineageMarks(introduction.lineage().marks())
                .setJoining(introduction.joining())
                .setBootId(ByteString.copyFrom(self.bootId()))
                .setClientAddress(self.clientAddress())
                .setPeerAddress(peerAddress)
                .setWantedNodeId(wanted.value())
                .build();
    }

    /** Adds to a reply what only servers need: the description of this server's data directory, and the messages that it takes. */
    static HelloReply introduce(HelloReply reply, Introduction introduction) {
        return reply.toBuilder()
                .setLineageNumber(introduction.lineage().number())
                .addAllLineageMarks(introduction.lineage().marks())
                .setJoining(introduction.joining())
                .setTakesMemberMessages(true)
                .build();
    }

    /** Whether the server that responds has rejoined under the name of the wanted one, whose ID stays in use until it is replaced. */
    static boolean isSuccessor(String responding, String wanted) {
        try {
            NodeId there = NodeId.of(responding);
            return there.isOnNewDisk()
                    && !responding.equals(wanted)
                    && there.name().equals(NodeId.of(wanted).name());
        } catch (IllegalArgumentException noId) {
            return false;
        }
    }

    /** The data directory of a server that connects to this one. */
    static Introduction introduction(Hello hello) throws MalformedFrameException {
        return introduction(
                hello.getStoreId(), hello.getLineageNumber(), hello.getLineageMarksList(), hello.getJoining());
    }

    /** The data directory of a server that answers this one. The store id is empty if the server does not send it. */
    static Introduction introduction(HelloReply reply) throws MalformedFrameException {
        return introduction(
                reply.getStoreId(), reply.getLineageNumber(), reply.getLineageMarksList(), reply.getJoining());
    }

    private static Introduction introduction(ByteString storeId, long number, List<Long> marks, boolean joining)
            throws MalformedFrameException {
        try {
            return new Introduction(storeId.toByteArray(), new Lineage(number, marks), joining);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("an invalid lineage", e);
        }
    }
}
