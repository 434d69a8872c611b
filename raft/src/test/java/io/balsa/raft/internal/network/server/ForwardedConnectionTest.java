package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.network.peer.RecordingReceiver;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.port.ClientResponse;
import io.balsa.testrules.TestTimeouts;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a leader takes a connection that says whose requests it carries. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ForwardedConnectionTest {
    private static final HostAndPort ANY_PORT = new HostAndPort("127.0.0.1", 0);
    private static final String CLIENT = "192.0.2.7";

    private final NodeIdentity self = NodeIdentity.ofThisRun("shop", NodeId.of("n1"), NodeIdentity.randomId(), "");

    private final GroupClients members = new GroupClients(self, ServiceLimits.DEFAULT);

    private volatile ClientIdentity identity;
    private volatile String thread;

    private final RaftService service = new RaftService() {
        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            thread = Thread.currentThread().getName();
            return CompletableFuture.completedFuture(new ClientResponse.Done());
        }

        @Override
        public CompletableFuture<RaftService> forClient(ClientIdentity client) {
            identity = client;
            return CompletableFuture.completedFuture(this);
        }
    };

    @AutoClose
    private final NettyServiceServer clientPort =
            new NettyServiceServer(self, ANY_PORT, service, ServiceLimits.DEFAULT);

    @AutoClose
    private final NettyGroupTransports memberPort =
            new NettyGroupTransports(self, ANY_PORT, Map.of(), TransportLimits.DEFAULT, KnownPeers.inMemory());

    @BeforeEach
    void listen() {
        members.begin("sessions", service);
        clientPort.serveForwardedOf(members);
        memberPort.serve(members);
        memberPort.of("any").start(new RecordingReceiver());
    }

    private void forwardTo(int port) {
        try (NetworkThreads threads = NetworkThreads.create("follower", 1);
                NettyRaftService connection = NettyRaftService.forwarding(
                        new HostAndPort("127.0.0.1", port),
                        "shop",
                        "sessions",
                        CLIENT,
                        ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(60_000),
                        Tls.NONE,
                        threads)) {
            assertThat(connection
                            .submit(new ClientRequest.Propose(new byte[1 << 20]))
                            .join())
                    .isEqualTo(new ClientResponse.Done());
        }
    }

    @Test
    void aMemberNamesItsClientAndIsServedAwayFromRaftsThread() {
        forwardTo(memberPort.port());
        assertThat(identity).isEqualTo(new ClientIdentity(CLIENT, Optional.empty(), true, Optional.empty(), true));
        assertThat(thread).contains("n1-clients");
    }

    @Test
    void theTlsHandshakeOfAConnectionToTheMemberPortIsComputedAwayFromRaftsThread() {
        assertThat(CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), members.tlsWork())
                        .join())
                .contains("n1-clients");
    }

    @Test
    void aClientCannotClaimToForwardForAnother() {
        forwardTo(clientPort.port());
        assertThat(identity).isEqualTo(ClientIdentity.anonymous("127.0.0.1"));
    }
}
