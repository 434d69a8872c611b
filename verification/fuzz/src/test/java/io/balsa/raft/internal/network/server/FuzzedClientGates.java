package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.network.connection.HandshakeAcceptor;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.connection.TlsPort;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;

/** Decides on the Hello of a client as a server does: at the port for clients, or at the port for nodes for a group. */
public final class FuzzedClientGates implements HandshakeAcceptor.Gate {
    private final Door door = new Door();
    private final ClientGate users;
    private final GroupClients groups;

    public FuzzedClientGates(NodeIdentity self, RefusalLog refusals) {
        users = new ClientGate(
                self,
                TlsPort.FOR_CLIENTS,
                said -> door,
                ServiceLimits.DEFAULT,
                ClientCapacity.ofThisProcess(Tls.NONE),
                ProtocolVersions.CURRENT,
                refusals);
        groups = new GroupClients(self, ServiceLimits.DEFAULT, refusals);
    }

    @Override
    public CompletableFuture<HandshakeAcceptor.Decision> decide(Hello hello, Channel channel) {
        return hello.getGroup().isEmpty() ? users.decide(hello, channel) : groups.decide(hello, channel);
    }

    /** Whether a request reached the service without passing the check of its client's credentials. */
    public boolean hasServedRejectedClient() {
        return door.isForced;
    }

    /** Refuses each second secret. */
    private static final class Door implements RaftService {
        private boolean isForced;

        @Override
        public CompletableFuture<RaftService> forClient(ClientIdentity client) {
            boolean isRefused = client.credentials()
                    .filter(proof -> proof.secret().length() % 2 == 1)
                    .isPresent();
            return isRefused
                    ? CompletableFuture.failedFuture(new ClientRefusedException("wrong: " + client.credentials()))
                    : CompletableFuture.completedFuture(
                            request -> CompletableFuture.completedFuture(new ClientResponse.Busy()));
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            isForced = true;
            return CompletableFuture.completedFuture(new ClientResponse.Busy());
        }
    }
}
