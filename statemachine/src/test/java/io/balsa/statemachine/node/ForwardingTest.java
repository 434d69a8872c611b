package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.statemachine.access.AccessEvent;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Embedded nodes that advertise an address at which nothing listens, and clients that reach one follower. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
@DisabledOnOs(value = OS.MAC, disabledReason = "macOS lacks the address 127.0.0.2")
class ForwardingTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;
    private static final SessionOptions OPTIONS =
            SessionOptions.builder().requestTimeout(LONG).ttl(LONG).build();

    private final Queue<AccessEvent> audited = new ConcurrentLinkedQueue<>();
    /** The clients whose large commands have reached the limits of a node, and wait there for {@link #release}. */
    private final Queue<String> held = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private LocalCluster cluster;
    private CoordinationNode leader;
    private CoordinationNode follower;

    @BeforeEach
    void start() {
        AccessObserver observer = new AccessObserver() {
            @Override
            public boolean wants(Demand demand) {
                return demand.isChange();
            }

            @Override
            public void answered(AccessEvent event) {
                audited.add(event);
            }
        };
        // A slow machine must not cost the leadership.
        cluster = LocalCluster.start(
                3,
                node -> CoordinationNodeAccess.clientService(
                        node.clientHost("127.0.0.2")
                                .electionTimeout(Duration.ofSeconds(2))
                                .accessObserver(observer),
                        service -> new Holding(service, "")));
        leader = cluster.node(cluster.awaitLeader(LONG));
        follower = cluster.nodes().stream()
                .filter(node -> !node.id().equals(leader.id()))
                .findFirst()
                .orElseThrow();
        follower.awaitReady(LONG);
    }

    @AfterEach
    void stop() {
        release.complete(null);
        cluster.close();
    }

    /** Stands where the rate limits of a node do. */
    private final class Holding implements RaftService {
        private final RaftService service;
        private final String client;

        Holding(RaftService service, String client) {
            this.service = service;
            this.client = client;
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            if (request instanceof ClientRequest.Propose propose && propose.command().length > 100_000) {
                held.add(client);
                return release.thenCompose(released -> service.submit(request));
            }
            return service.submit(request);
        }

        @Override
        public RaftService forClient(String host) {
            return new Holding(service, host);
        }
    }

    private String address() {
        return "127.0.0.1:" + HostAndPort.parse(follower.clientAddress()).port();
    }

    private static long requestBytes(CoordinationNode node) {
        return CoordinationNodeAccess.running(node)
                .memory()
                .share(MemoryBudget.Use.REQUESTS)
                .usedBytes();
    }

    @Test
    void commandsKeepTheirOrderAndTheSessionOutlivesATransfer() {
        try (Session session = Session.connect(address(), OPTIONS)) {
            List<CompletableFuture<Long>> puts = IntStream.range(0, 500)
                    .mapToObj(i -> session.keyValues().putAsync("key", new byte[] {(byte) i}))
                    .toList();
            assertThat(puts.stream().map(CompletableFuture::join)).isSorted();

            CoordinationNodeAccess.running(leader)
                    .raft()
                    .transferLeadership(Optional.empty())
                    .join();
            session.keyValues().put("key", "last");
            assertThat(session.keyValues().get("key").orElseThrow().text()).isEqualTo("last");
        }
        await("the forwarded connections close with their client").atMost(LONG).until(() -> cluster.nodes().stream()
                .allMatch(node -> node.status().connections().orElseThrow().open() == 0));
    }

    @Test
    void afterAChangeOfLeaderAllKeepAlivesShareOneConnection() {
        CoordinationNode next = cluster.nodes().stream()
                .filter(node -> !node.id().equals(leader.id()) && !node.id().equals(follower.id()))
                .findFirst()
                .orElseThrow();
        SessionOptions options = SessionOptions.builder()
                .requestTimeout(LONG)
                .ttl(Duration.ofSeconds(15))
                .build();
        try (Session first = Session.connect(address(), options);
                Session second = Session.connect(address(), options)) {
            CoordinationNodeAccess.running(leader)
                    .raft()
                    .transferLeadership(Optional.of(next.status().id()))
                    .join();
            long transferred = next.status().lastIndex();
            await().until(() -> first.lastSeenIndex() > transferred && second.lastSeenIndex() > transferred);
            assertThat(next.status().connections().orElseThrow().open()).isOne();
        }
    }

    @Test
    void aRequestIsChargedOnBothNodesAndCountsForTheLimitsOfItsClient() {
        try (Session session = Session.connect(address(), OPTIONS)) {
            CompletableFuture<Long> put = session.keyValues().putAsync("large", new byte[200_000]);
            await().atMost(LONG).until(() -> !held.isEmpty());
            // Without a client it would be the empty name, which all members share.
            assertThat(held).containsOnly("127.0.0.1");
            assertThat(requestBytes(follower)).isGreaterThan(200_000);
            assertThat(requestBytes(leader)).isGreaterThan(200_000);

            release.complete(null);
            put.join();
        }
        await().atMost(LONG).until(() -> requestBytes(follower) + requestBytes(leader) == 0);
    }

    @Test
    void permissionsAndTheAuditLogSeeTheClient() {
        try (StateClient application = leader.withoutSession(OPTIONS)) {
            Users users = application.users();
            await("all members have announced their formats")
                    .atMost(LONG)
                    .ignoreExceptions()
                    .until(() -> {
                        users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
                        return true;
                    });
            users.addRole("seller", List.of(new Grant(Right.WRITE, "shop/")));
            users.add("shop", Optional.of("secret"), Set.of("seller"), false);
            Credentials shop = Credentials.password("shop", "secret");
            await().atMost(LONG).until(follower::hasUsers);

            try (Session session = Session.connect(
                    address(),
                    SessionOptions.builder()
                            .requestTimeout(LONG)
                            .credentials(shop)
                            .build())) {
                session.keyValues().put("shop/a", "1");
                assertThatThrownBy(() -> session.keyValues().put("bank/a", "1"))
                        .isInstanceOf(AccessDeniedException.class);
                await().atMost(LONG).untilAsserted(() -> assertThat(audited)
                        .filteredOn(event -> event.demand().name().endsWith("/a"))
                        .filteredOn(event -> Set.of("done", "denied").contains(event.result()))
                        .extracting(event -> String.join(
                                " ", event.user(), event.host(), event.demand().name(), event.result()))
                        .containsExactlyInAnyOrder("shop 127.0.0.1 shop/a done", "shop 127.0.0.1 bank/a denied"));

                users.revoke("shop", "seller");
                assertThatThrownBy(() -> session.keyValues().put("shop/a", "2"))
                        .isInstanceOf(AccessDeniedException.class);
            }
            assertThat(transferAs(Optional.of(shop))).isInstanceOf(ClientResponse.Denied.class);
            assertThat(transferAs(Optional.empty())).isInstanceOf(ClientResponse.Denied.class);
            Credentials root = Credentials.password("root", "secret");
            // On a busy machine a password's first check can outlast a handshake, and only a real client reconnects.
            Session.connect(
                            address(),
                            SessionOptions.builder()
                                    .requestTimeout(LONG)
                                    .credentials(root)
                                    .build())
                    .close();
            assertThat(transferAs(Optional.of(root))).isInstanceOf(ClientResponse.Administered.class);
        }
    }

    private ClientResponse transferAs(Optional<Credentials> user) {
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(LONG.toMillis());
        try (NetworkThreads threads = NetworkThreads.create("test", 1);
                NettyRaftService node =
                        new NettyRaftService(HostAndPort.parse(address()), "", limits, Tls.NONE, user, threads)) {
            return node.submit(new ClientRequest.Forward(new ClientRequest.TransferLeadership(Optional.empty())))
                    .join();
        }
    }
}
