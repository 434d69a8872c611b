package io.balsa.raft.internal.network.client;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.server.ClientCapacity;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkObserver;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.Credentials;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections that a client keeps for a failover, between real ports and clients. */
@Timeout(TestTimeouts.TEST_SECONDS)
class StandbyConnectionTest {
    private static final ClientRequest COMMAND = new ClientRequest.Propose(new byte[1]);
    private static final Optional<Credentials> TOKEN = Optional.of(Credentials.token("t-1"));

    private final NetworkThreads threads = NetworkThreads.create("test", 1);
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    @AfterEach
    void closeAll() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
        threads.close();
    }

    /** A port behind a proxy that counts its connections. */
    private final class Node implements RaftService {
        private final ClientCapacity capacity = new ClientCapacity(MemoryBudget.ofHeap(256 << 20), Tls.NONE);
        private final List<Credentials> logins = new CopyOnWriteArrayList<>();
        private final FaultyProxy proxy;
        private volatile CompletableFuture<Void> passwordCheck = CompletableFuture.completedFuture(null);
        private volatile boolean isWithdrawn;

        Node(String cluster, ServiceLimits limits) throws IOException {
            NettyServiceServer server = new NettyServiceServer(
                    NodeIdentity.ofThisRun(cluster, NodeId.of("n" + open.size()), NodeIdentity.randomId(), ""),
                    new HostAndPort("127.0.0.1", 0),
                    this,
                    limits,
                    capacity,
                    Tls.NONE);
            open.push(server);
            proxy = new FaultyProxy(server.port());
            open.push(proxy);
        }

        Node(int maxConnections) throws IOException {
            this("test", Patience.SERVER_LIMITS.withMaxConnections(maxConnections));
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            return FakeService.echo().submit(request);
        }

        @Override
        public CompletableFuture<RaftService> forClient(ClientIdentity client) {
            client.credentials().ifPresent(logins::add);
            return client.credentials().isEmpty()
                    ? CompletableFuture.completedFuture(this)
                    : passwordCheck.thenApply(_ -> this);
        }

        @Override
        public CompletableFuture<Boolean> confirmLogin() {
            return CompletableFuture.completedFuture(!isWithdrawn);
        }
    }

    /** A client's link to one node, and its events. */
    private final class Link implements LinkObserver {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        private final NettyRaftService service;

        Link(Node node, ClientCluster cluster, ServiceConnectionLimits limits) {
            service = new NettyRaftService(node.proxy.address(), cluster, limits, Tls.NONE, TOKEN, threads);
            open.push(service);
            service.observeLink(this);
        }

        Link(Node node) {
            this(node, ClientCluster.named(""), Patience.CLIENT_LIMITS);
        }

        String standBy() throws InterruptedException {
            service.keepConnected(true);
            return events.take();
        }

        ClientResponse ask() {
            return service.submit(COMMAND).join();
        }

        @Override
        public void opened() {
            events.add("opened");
        }

        @Override
        public void closed() {
            events.add("closed");
        }

        @Override
        public void failed(Failure failure, int hosts) {
            events.add(failure.name());
        }
    }

    private ClientCluster clusterOf(List<Node> nodes) {
        List<HostAndPort> addresses =
                nodes.stream().map(node -> node.proxy.address()).toList();
        return ClientCluster.of("", addresses, Patience.CLIENT_LIMITS, Tls.NONE, threads);
    }

    @Test
    void aSessionsClientMakesOneConnectionToEachNode() throws Exception {
        List<Node> nodes = List.of(new Node(10), new Node(10), new Node(10));
        ClientCluster cluster = clusterOf(nodes);
        cluster.keepGreetings();
        cluster.awaitLeader();
        assertThat(nodes).allSatisfy(node -> assertThat(node.logins).isEmpty());

        List<Link> links = new ArrayList<>();
        nodes.forEach(node -> links.add(new Link(node, cluster, Patience.CLIENT_LIMITS)));
        assertThat(links.get(0).ask()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(links.get(1).standBy()).isEqualTo("opened");
        assertThat(links.get(2).standBy()).isEqualTo("opened");
        assertThat(nodes).extracting(node -> node.capacity.standbyConnections()).containsExactly(0, 1, 1);

        assertThat(links).allSatisfy(link -> assertThat(link.ask()).isInstanceOf(ClientResponse.Applied.class));
        assertThat(nodes).allSatisfy(node -> {
            assertThat(node.proxy.accepted()).isOne();
            assertThat(node.logins).hasSize(1);
        });
    }

    @Test
    void aShortCommandLogsInAtOneNodeAndKeepsNoOtherConnection() throws Exception {
        List<Node> nodes = List.of(new Node(10), new Node(10), new Node(10));
        assertThat(new Link(nodes.get(0), clusterOf(nodes), Patience.CLIENT_LIMITS).ask())
                .isInstanceOf(ClientResponse.Applied.class);
        await().untilAsserted(() ->
                assertThat(nodes).extracting(node -> node.proxy.accepted()).containsExactly(2, 1, 1));
        assertThat(nodes).extracting(node -> node.logins.size()).containsExactly(1, 0, 0);
        assertThat(nodes).allMatch(node -> node.capacity.standbyConnections() == 0);
    }

    @Test
    void anotherClusterGetsNoCredentialsOnAStandbyConnection() throws Exception {
        Node staging = new Node("staging", Patience.SERVER_LIMITS);
        Link link = new Link(staging, ClientCluster.named("test"), Patience.CLIENT_LIMITS);
        assertThat(link.standBy()).isEqualTo("REJECTED");
        assertThat(staging.logins).isEmpty();
    }

    @Test
    void aStandbyYieldsToAnActiveClientAndIsNotTakenBack() throws Exception {
        Node node = new Node(1);
        Link idle = new Link(node);
        assertThat(idle.standBy()).isEqualTo("opened");
        assertThat(node.capacity.connections(1)).isEqualTo(new ConnectionCounts(0, 1, 0));

        assertThat(new Link(node).ask()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(idle.events.take()).isEqualTo("closed");
        assertThat(idle.standBy()).isEqualTo("NO_STANDBY");
        assertThat(node.capacity.connections(1)).isEqualTo(new ConnectionCounts(1, 1, 0));
    }

    @Test
    void aStandbyThatIsUsedKeepsItsPlaceUntilItIsIdleAgain() throws Exception {
        Node node = new Node(1);
        Link link = new Link(node);
        assertThat(link.standBy()).isEqualTo("opened");
        assertThat(link.ask()).isInstanceOf(ClientResponse.Applied.class);
        link.service.keepConnected(true);
        assertThat(new Link(node).ask()).isInstanceOf(ClientResponse.Unavailable.class);

        link.service.keepConnected(true);
        await().until(() -> node.capacity.standbyConnections() == 1);
        assertThat(new Link(node).ask()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(link.events.take()).isEqualTo("closed");
    }

    @Test
    void withdrawnCredentialsEndAStandbyWithoutARequest() throws Exception {
        Node node = new Node(10);
        Link link = new Link(
                node, ClientCluster.named(""), new ServiceConnectionLimits(4 << 20, 30_000, 30_000, 30_000, 200, 50));
        assertThat(link.standBy()).isEqualTo("opened");
        node.isWithdrawn = true;
        assertThat(link.events.take()).isEqualTo("closed");
        await().until(() -> node.capacity.standbyConnections() == 0);
    }

    @Test
    void aClientCannotStayByGreetingAgain() throws Exception {
        Node node = new Node(10);
        Hello.Builder greeting =
                RawConnection.clientHello("").setPurpose(Hello.Purpose.GREETING).setWillLogIn(true);
        try (RawConnection raw = new RawConnection(node.proxy.address().port())) {
            assertThat(raw.greet(greeting).getAwaitsLogin()).isTrue();
            assertThat(raw.greet(greeting).getAwaitsLogin()).isFalse();
            raw.awaitClosed();
        }
    }

    @Test
    void aGreetingWithoutALoginIsClosed() throws Exception {
        Node node = new Node("test", new ServiceLimits(4 << 20, 10, 10, 1 << 20, 1_000, 60_000, 1_000));
        try (RawConnection raw = new RawConnection(node.proxy.address().port())) {
            raw.greet(RawConnection.clientHello("")
                    .setPurpose(Hello.Purpose.GREETING)
                    .setWillLogIn(true));
            raw.awaitClosed();
        }
        await().until(() -> node.capacity.standbyConnections() == 0);
    }

    @Test
    void aLoginThatWaitsInTheNodesQueueOutlastsItsRequests() throws Exception {
        List<Node> nodes = List.of(new Node(10), new Node(10));
        ClientCluster cluster = clusterOf(nodes);
        cluster.keepGreetings();
        cluster.awaitLeader();
        Node busy = nodes.getFirst();
        busy.passwordCheck = new CompletableFuture<>();
        Link link = new Link(busy, cluster, new ServiceConnectionLimits(4 << 20, 30_000, 30_000, 50, 30_000, 0));
        await().until(() -> link.ask() instanceof ClientResponse.Unavailable && !busy.logins.isEmpty());
        for (int i = 0; i < 3; i++) {
            assertThat(link.ask())
                    .isInstanceOfSatisfying(ClientResponse.Unavailable.class, response -> assertThat(response.reason())
                            .contains("no answer to the handshake"));
        }

        busy.passwordCheck.complete(null);
        assertThat(link.events.take()).isEqualTo("opened");
        assertThat(link.ask()).isInstanceOf(ClientResponse.Applied.class);
        assertThat(busy.proxy.accepted()).isOne();
        assertThat(busy.logins).hasSize(1);
    }
}
