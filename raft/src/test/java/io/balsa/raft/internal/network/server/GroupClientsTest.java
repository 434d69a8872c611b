package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.Doorkeeper;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.network.peer.RecordingReceiver;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.proto.HelloReply.Verdict;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.port.ClientResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The port for the other servers also accepts clients of groups. */
@Timeout(120)
class GroupClientsTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final int MAX_PEERS = 2;
    private static final int MAX_CLIENTS = 3;

    private final NodeIdentity identity =
            NodeIdentity.ofThisRun("shop", SELF, NodeIdentity.randomId(), "n1.example:7101");
    private final GroupClients clients =
            new GroupClients(identity, new ServiceLimits(8 << 20, MAX_CLIENTS, 100, 1 << 20, 5_000, 60_000, 0));

    @AutoClose
    private NettyGroupTransports transports;

    @BeforeEach
    void listen() {
        transports = listen(clients, 5_000);
    }

    /** @param idleMillis the idle timeout of servers */
    private NettyGroupTransports listen(GroupClients served, long idleMillis) {
        NettyGroupTransports listening = new NettyGroupTransports(
                identity,
                new HostAndPort("127.0.0.1", 0),
                Map.of(),
                new TransportLimits(8 << 20, 4096, 32 << 20, MAX_PEERS, 2_000, 5_000, idleMillis, 25, 1_000),
                KnownPeers.inMemory());
        listening.serve(served);
        listening.of("any").start(new RecordingReceiver());
        return listening;
    }

    private NettyRaftService connect(String group, NetworkThreads threads) {
        return new NettyRaftService(
                new HostAndPort("127.0.0.1", transports.port()),
                "shop",
                group,
                ServiceConnectionLimits.DEFAULT,
                threads);
    }

    private static ClientResponse propose(NettyRaftService service) throws Exception {
        return service.submit(new ClientRequest.Propose(new byte[] {1})).get(30, TimeUnit.SECONDS);
    }

    @Test
    void eachClientReachesTheGroupThatItNames() throws Exception {
        clients.begin("orders", FakeService.echo());
        try (NetworkThreads threads = NetworkThreads.create("client", 1);
                NettyRaftService orders = connect("orders", threads);
                NettyRaftService late = connect("late", threads)) {
            assertThat(propose(orders)).isInstanceOf(ClientResponse.Applied.class);
            assertThat(propose(late)).isEqualTo(new ClientResponse.Unavailable("node n1 has not started group 'late'"));
            clients.begin("late", FakeService.echo());
            assertThat(propose(late)).isInstanceOf(ClientResponse.Applied.class);
            clients.end("orders");
            assertThat(propose(orders)).isInstanceOf(ClientResponse.Unavailable.class);
        }
    }

    @Test
    void aBlockedGroupHoldsUpNoOtherOnASharedConnection() throws Exception {
        clients.begin("blocked", FakeService.parkingAll());
        clients.begin("orders", FakeService.echo());
        ClientRequest command = new ClientRequest.Propose(new byte[] {1});
        try (NetworkThreads threads = NetworkThreads.create("client", 1);
                NettyRaftService shared = connect(GroupClients.ALL_GROUPS, threads)) {
            // More than the limit of a connection.
            for (int i = 0; i < 150; i++) {
                var unused = shared.submitTo("blocked", command);
            }

            assertThat(shared.submitTo("orders", command).get()).isInstanceOf(ClientResponse.Applied.class);
            assertThat(shared.submitTo("late", command).get())
                    .isEqualTo(new ClientResponse.Unavailable("node n1 has not started group 'late'"));
        }
    }

    @Test
    void aConnectionToOneGroupCannotSelectAnother() throws Exception {
        clients.begin("other", FakeService.echo());
        try (RawConnection connection = new RawConnection(transports.port())) {
            connection.greet(RawConnection.clientHello("shop").setGroup("orders"));
            connection.writeFrame(
                    ClientRequestFrame.newBuilder().setSelectGroup("other").build());
            connection.awaitClosed();
        }
    }

    /** Only nodes can connect to this port, so their requests need no rights. */
    @Test
    void clientsAreMembersWhateverTheySend() throws Exception {
        Doorkeeper service = new Doorkeeper();
        clients.begin("orders", service);
        try (RawConnection connection = new RawConnection(transports.port())) {
            connection.greet(RawConnection.clientHello("shop")
                    .setGroup("orders")
                    .setUser("alice")
                    .setSecret("open sesame"));
            connection.writeFrame(ClientCodec.toFrame(1, new ClientRequest.Propose(new byte[] {1})));
            Doorkeeper.Visitor visitor = service.next();
            assertThat(visitor.identity()).isEqualTo(ClientIdentity.member("127.0.0.1"));
            visitor.accept();
            assertThat(connection.readFrame(ClientResponseFrame.parser()).hasApplied())
                    .isTrue();
            connection.writeFrame(ClientCodec.toFrame(2, new ClientRequest.Propose(new byte[] {1})));
            assertThat(connection.readFrame(ClientResponseFrame.parser()).hasApplied())
                    .isTrue();
            assertThat(service.isIdle()).isTrue();
        }
    }

    /** Clients send keep-alives less often than servers. */
    @Test
    void aWaitingClientStaysConnectedLongerThanASilentServer() throws Exception {
        GroupClients served = new GroupClients(identity, ServiceLimits.DEFAULT);
        FakeService service = FakeService.parkingAll();
        served.begin("orders", service);
        try (NettyGroupTransports impatient = listen(served, 100);
                NetworkThreads threads = NetworkThreads.create("client", 1)) {
            try (NettyRaftService client = new NettyRaftService(
                    new HostAndPort("127.0.0.1", impatient.port()),
                    "shop",
                    "orders",
                    ServiceConnectionLimits.DEFAULT,
                    threads)) {
                CompletableFuture<ClientResponse> answer = client.submit(new ClientRequest.Propose(new byte[] {1}));
                FakeService.Parked parked = service.parked.take();
                try (RawConnection peer = new RawConnection(impatient.port())) {
                    byte[] id = NodeIdentity.randomId();
                    peer.greet(RawConnection.peerHello("shop", "p1", id, id));
                    peer.awaitClosed();
                }
                parked.answer().complete(new ClientResponse.Applied(1, new byte[0]));
                assertThat(answer.get(30, TimeUnit.SECONDS)).isInstanceOf(ClientResponse.Applied.class);
            }
        }
    }

    @Test
    @Tag("case-87")
    void idleClientsAreClosedEvenIfSingleBytesArrive() throws IOException {
        GroupClients impatient =
                new GroupClients(identity, new ServiceLimits(8 << 20, MAX_CLIENTS, 100, 1 << 20, 5_000, 200, 0));
        transports.close();
        transports = listen(impatient, 5_000);
        try (RawConnection dripping = new RawConnection(transports.port())) {
            dripping.greet(RawConnection.clientHello("shop").setGroup("orders"));
            // The beginning of a frame of 0xff00 bytes, whose rest arrives byte by byte.
            byte[] start = {0, 0, (byte) 0xff, 0};
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> dripping.refuses(start));
        }
    }

    /** Another state machine can't read their commands, and would halt. */
    @Test
    void clientsOfACoordinationClusterAreRefused() throws IOException {
        try (RawConnection connection = new RawConnection(transports.port())) {
            assertThat(connection.greet(RawConnection.clientHello("")).getVerdict())
                    .isEqualTo(Verdict.WRONG_KIND);
        }
    }

    @Test
    @Tag("case-87")
    void clientsDoNotReduceTheConnectionsOfPeers() throws IOException {
        RawConnection[] connections = new RawConnection[MAX_CLIENTS + 1 + MAX_PEERS];
        try {
            for (int i = 0; i < connections.length; i++) {
                connections[i] = new RawConnection(transports.port());
                if (i <= MAX_CLIENTS) {
                    assertThat(connections[i]
                                    .greet(RawConnection.clientHello("shop").setGroup("orders"))
                                    .getVerdict())
                            .isEqualTo(i < MAX_CLIENTS ? Verdict.WELCOME : Verdict.TOO_MANY_CLIENTS);
                    if (i == MAX_CLIENTS) {
                        connections[i].awaitClosed();
                    }
                } else {
                    byte[] id = NodeIdentity.randomId();
                    assertThat(connections[i]
                                    .greet(RawConnection.peerHello("shop", "p" + i, id, id))
                                    .getVerdict())
                            .isEqualTo(Verdict.WELCOME);
                }
            }
        } finally {
            for (RawConnection connection : connections) {
                if (connection != null) {
                    connection.close();
                }
            }
        }
    }

    /** So a process with many groups does not keep a connection for each of them. */
    @Test
    void anIdleClientDisconnectsAndConnectsAgain() throws Exception {
        clients.begin("orders", FakeService.echo());
        ServiceConnectionLimits quick = new ServiceConnectionLimits(8 << 20, 30_000, 30_000, 30_000, 100, 1);
        List<NettyRaftService> services = new ArrayList<>();
        try (NetworkThreads threads = NetworkThreads.create("client", 1)) {
            HostAndPort address = new HostAndPort("127.0.0.1", transports.port());
            for (int i = 0; i <= MAX_CLIENTS; i++) {
                services.add(new NettyRaftService(address, "shop", "orders", quick, threads));
            }
            for (int round = 0; round < 2; round++) {
                for (NettyRaftService service : services) {
                    Awaitility.await()
                            .atMost(60, TimeUnit.SECONDS)
                            .until(() -> propose(service) instanceof ClientResponse.Applied);
                }
            }
        } finally {
            services.forEach(NettyRaftService::close);
        }
    }
}
