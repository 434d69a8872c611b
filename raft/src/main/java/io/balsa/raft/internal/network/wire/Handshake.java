package io.balsa.raft.internal.network.wire;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.port.Credentials;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The first frames of every connection, see {@code handshake.proto}: the part that clients and servers share.
 * {@code PeerHandshake} has the rest.
 */
public final class Handshake {
    public static final int MAX_FRAME_BYTES = TransportLimits.MIN_FRAME_BYTES;

    private static final int MAGIC = 0x42414c53;

    private Handshake() {}

    /**
     * The first frame of a client.
     *
     * @param group the wanted group, at a port that serves several; empty elsewhere
     */
    public static Hello clientHello(
            String clusterId, String group, Optional<Credentials> credentials, ProtocolVersions versions) {
        Hello.Builder hello = hello(versions)
                .setKind(Hello.Kind.CLIENT)
                .setClusterId(clusterId)
                .setGroup(group);
        credentials.ifPresent(proof -> hello.setUser(proof.user()).setSecret(proof.secret()));
        return hello.build();
    }

    /**
     * The credentials that a client sent; empty if there are none.
     *
     * @throws IllegalArgumentException if they can't be those of any user
     */
    public static Optional<Credentials> credentials(Hello hello) {
        return hello.getUser().isEmpty() && hello.getSecret().isEmpty()
                ? Optional.empty()
                : Optional.of(new Credentials(hello.getUser(), hello.getSecret()));
    }

    /** The fields that every Hello has. */
    public static Hello.Builder hello(ProtocolVersions versions) {
        return Hello.newBuilder().setMagic(MAGIC).setMinVersion(versions.min()).setMaxVersion(versions.max());
    }

    /** Fails if the other side does not speak this protocol at all. It gets no answer then. */
    public static void checkMagic(Hello hello) throws MalformedFrameException {
        FrameChecks.require(hello.getMagic() == MAGIC, "a first frame of another protocol");
    }

    public static HelloReply refuse(NodeIdentity self, HelloReply.Verdict verdict, String reason) {
        return reply(self, verdict).setReason(reason).build();
    }

    static HelloReply welcome(NodeIdentity self, int version) {
        return reply(self, HelloReply.Verdict.WELCOME).setVersion(version).build();
    }

    private static HelloReply.Builder reply(NodeIdentity self, HelloReply.Verdict verdict) {
        return HelloReply.newBuilder()
                .setVerdict(verdict)
                .setClusterId(self.clusterId())
                .setNodeId(self.nodeId().value())
                .setStoreId(ByteString.copyFrom(self.storeId()))
                .setClientAddress(self.clientAddress());
    }

    /**
     * Makes the checks that clients and servers have in common: protocol version, kind of port, and cluster.
     *
     * @param expected the kind that this port is for
     * @return WELCOME with the protocol version of the connection, or the refusal
     */
    public static HelloReply judge(Hello hello, Hello.Kind expected, NodeIdentity self, ProtocolVersions versions) {
        OptionalInt version = versions.newestCommon(hello.getMinVersion(), hello.getMaxVersion());
        if (version.isEmpty()) {
            return unsupported(hello, self, versions);
        }
        if (hello.getKind() != expected) {
            return refuse(
                    self,
                    HelloReply.Verdict.WRONG_KIND,
                    expected == Hello.Kind.PEER
                            ? "this is the port for the other servers; clients connect to "
                                    + (self.clientAddress().isEmpty() ? "another" : self.clientAddress())
                            : "this is the port for clients, not for other servers");
        }
        boolean anyCluster =
                expected == Hello.Kind.CLIENT && hello.getClusterId().isEmpty();
        if (!anyCluster && !hello.getClusterId().equals(self.clusterId())) {
            return refuse(
                    self,
                    HelloReply.Verdict.WRONG_CLUSTER,
                    "this is cluster '" + self.clusterId() + "', not '" + Frames.printable(hello.getClusterId()) + "'");
        }
        return welcome(self, version.getAsInt());
    }

    private static HelloReply unsupported(Hello hello, NodeIdentity self, ProtocolVersions versions) {
        String reason = "this server speaks protocol versions " + versions.min() + " to " + versions.max()
                + ", the other side " + Integer.toUnsignedString(hello.getMinVersion()) + " to "
                + Integer.toUnsignedString(hello.getMaxVersion());
        if (Integer.compareUnsigned(hello.getMaxVersion(), versions.min()) < 0) {
            reason += "; upgrade that side to " + versions.upgradeFrom(hello.getMaxVersion());
        }
        return reply(self, HelloReply.Verdict.UNSUPPORTED_VERSION)
                .setReason(reason)
                .setMaxVersion(versions.max())
                .build();
    }

    /** The reason of a refusal, without control characters. If the server is too old, it says how to upgrade that. */
    public static String reasonOf(HelloReply refusal, ProtocolVersions versions) {
        String reason = Frames.printableText(refusal.getReason());
        if (refusal.getVerdict() != HelloReply.Verdict.UNSUPPORTED_VERSION) {
            return reason;
        }
        // A server that names no version speaks at most 2, and none that was offered.
        int serverMax = refusal.getMaxVersion() == 0 ? Math.min(2, versions.min() - 1) : refusal.getMaxVersion();
        return Integer.compareUnsigned(serverMax, versions.min()) < 0
                ? reason + "; upgrade the server to " + versions.upgradeFrom(serverMax)
                : reason;
    }

    /**
     * The answer of a server that accepted the connection.
     *
     * @param clientAddress {@code host:port} where the server accepts clients; empty if unknown
     * @param reply all that the server sent
     */
    public record Welcome(int version, String clusterId, NodeId nodeId, String clientAddress, HelloReply reply) {}

    /** Reads and checks a reply with verdict WELCOME. */
    public static Welcome readWelcome(HelloReply reply, ProtocolVersions versions) throws MalformedFrameException {
        FrameChecks.require(
                versions.newestCommon(reply.getVersion(), reply.getVersion()).isPresent(),
                "a welcome in a protocol version that was not offered");
        return new Welcome(
                reply.getVersion(),
                reply.getClusterId(),
                FrameChecks.nodeId(reply.getNodeId()),
                address(reply.getClientAddress()),
                reply);
    }

    /** An address that another side sent; empty if it is invalid. */
    public static String address(String text) {
        if (text.isEmpty()) {
            return "";
        }
        try {
            return HostAndPort.parse(text).toString();
        } catch (IllegalArgumentException e) {
            // A server with a wrong client address can still vote, and clients can find it by other addresses.
            return "";
        }
    }
}
