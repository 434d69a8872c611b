package io.balsa.raft.internal.network.server;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.network.tls.PeerCertificate;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Gathers what a port knows of a client: its address, its certificate and its credentials.
 *
 * <p>A client is a member of the cluster if it shows the certificate of a node, at either port; see {@link
 * PeerCertificate#isOfNode}. In plain text, each client of the port for nodes is one. A client with credentials is the
 * user whom they name.
 */
public final class ClientIdentities {
    /** Set for a client at the port for nodes that has not shown the certificate of one. */
    public static final AttributeKey<Boolean> IS_OUTSIDER = AttributeKey.valueOf(ClientIdentities.class, "outsider");

    private ClientIdentities() {}

    /**
     * A client of the port for nodes. With TLS, that port has checked its certificate. Without TLS, only a firewall keeps others out. Only here
     * may a connection say whose requests it carries.
     */
    static ClientIdentity atPortForNodes(Hello hello, Channel channel) {
        if (channel.hasAttr(IS_OUTSIDER)) {
            return ClientIdentity.anonymous(HandshakeAcceptor.hostOf(channel));
        }
        return hello.getForwardedFor().isEmpty()
                ? ClientIdentity.member(HandshakeAcceptor.hostOf(channel))
                : new ClientIdentity(
                        Frames.printable(hello.getForwardedFor()), Optional.empty(), true, Optional.empty(), true);
    }

    /**
     * A client of the port for clients.
     *
     * @param node tells the members of the cluster
     * @return fails with {@link ClientRefusedException} if the node does not know the members yet
     * @throws IllegalArgumentException if the credentials can't be those of any user
     */
    static CompletableFuture<ClientIdentity> atPortForClients(Hello hello, Channel channel, RaftService node) {
        String host = HandshakeAcceptor.hostOf(channel);
        Optional<Credentials> credentials = Handshake.credentials(hello);
        Optional<PeerCertificate> certificate = HandshakeAcceptor.certificateOf(channel);
        Optional<String> name = certificate.flatMap(PeerCertificate::commonName);
        Optional<Tls> tls = Tls.of(channel);
        if (credentials.isEmpty()
                && certificate.filter(PeerCertificate::mayBeOfNode).isPresent()) {
            CompletableFuture<Boolean> isNode = tls.orElseThrow().isOfNode(certificate.get())
                    ? CompletableFuture.completedFuture(true)
                    : isMember(node, certificate.get());
            // Only a member at the port for nodes has no name.
            return isNode.thenApply(isMember -> new ClientIdentity(
                    host,
                    isMember ? Optional.of(name.orElse(ClusterKey.NODE_NAME)) : name,
                    isMember,
                    Optional.empty()));
        }
        ClientIdentity client = new ClientIdentity(host, name, false, credentials);
        return CompletableFuture.completedFuture(
                certificate.isEmpty() && tls.filter(Tls::anonymousNeedUser).isPresent() ? client.onlyAsUser() : client);
    }

    private static CompletableFuture<Boolean> isMember(RaftService node, PeerCertificate certificate) {
        return node.submit(new ClientRequest.Status()).thenApply(response -> {
            if (response instanceof ClientResponse.Unavailable unavailable) {
                throw new ClientRefusedException(unavailable.reason(), true);
            }
            return response instanceof ClientResponse.Status answered
                    && certificate.isOfNode(answered.status().configuration().members().stream()
                            .map(NodeId::name)
                            .toList());
        });
    }
}
