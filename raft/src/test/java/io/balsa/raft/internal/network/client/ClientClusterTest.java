package io.balsa.raft.internal.network.client;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.server.LeaderConnections;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** A client that knows addresses of two clusters uses only one of them. */
@Tag("case-98")
@Timeout(120)
class ClientClusterTest {
    /** Where the log of a recovered cluster begins. */
    private static final long RECOVERED = 1_766_000_000_000_000L;

    private static final HostAndPort ANY_PORT = new HostAndPort("127.0.0.1", 0);

    private final List<AutoCloseable> open = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ClientCluster.class);
    private final NetworkThreads threads = NetworkThreads.create("test", 1);
    private final AtomicInteger changes = new AtomicInteger();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void endAll() throws Exception {
        logger.detachAppender(log);
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
        threads.close();
    }

    private HostAndPort serve(HostAndPort address, String cluster, String node, long lastIndex, RaftService service) {
        NodeIdentity self = NodeIdentity.ofThisRun(cluster, NodeId.of(node), NodeIdentity.randomId(), "");
        NettyServiceServer server = new NettyServiceServer(self, address, service, ServiceLimits.DEFAULT);
        server.tellLastIndex(() -> lastIndex);
        open.add(server);
        HostAndPort there = new HostAndPort("127.0.0.1", server.port());
        // A client waits only briefly for a straggler, and a first answer may take longer.
        assertThat(Greeting.send(there, Patience.CLIENT_LIMITS, Tls.NONE, threads)
                        .join())
                .isPresent();
        return there;
    }

    private HostAndPort serve(String cluster, String node, long lastIndex) {
        return serve(ANY_PORT, cluster, node, lastIndex, FakeService.echo());
    }

    /** The connections of one client. */
    private List<NettyRaftService> connect(String clusterId, long keepAliveMillis, List<HostAndPort> addresses) {
        ServiceConnectionLimits limits =
                new ServiceConnectionLimits(4 << 20, 30_000, 10_000, 10_000, keepAliveMillis, 10);
        ClientCluster cluster = ClientCluster.of(clusterId, addresses, limits, Tls.NONE, threads);
        cluster.onChange(changes::incrementAndGet);
        List<NettyRaftService> services = addresses.stream()
                .map(address -> new NettyRaftService(address, cluster, limits, Tls.NONE, Optional.empty(), threads))
                .toList();
        open.addAll(services);
        return services;
    }

    private static CompletableFuture<ClientResponse> send(NettyRaftService server) {
        return server.submit(new ClientRequest.Propose(new byte[] {1}));
    }

    private static ClientResponse ask(NettyRaftService server) throws Exception {
        return send(server).get(30, TimeUnit.SECONDS);
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void withoutLeadersUsesTheLaterClusterWhateverTheOrderOfTheAddresses() throws Exception {
        List<HostAndPort> addresses = new ArrayList<>(
                List.of(serve("shop", "n2", 5_000), serve("shop-2", "n1", RECOVERED), serve("shop", "n3", 5_001)));
        for (int first = 0; first < addresses.size(); first++) {
            log.list.clear();
            List<NettyRaftService> services = connect("", 60_000, addresses);
            for (int i = 0; i < addresses.size(); i++) {
                boolean isLater = addresses.get(i).equals(addresses.get((4 - first) % 3));
                assertThat(ask(services.get(i)))
                        .isInstanceOf(isLater ? ClientResponse.Applied.class : ClientResponse.Unavailable.class);
            }
            assertThat(warnings())
                    .singleElement()
                    .asString()
                    .startsWith("two clusters respond: 'shop-2' at " + addresses.get((4 - first) % 3)
                            + " (n1), and 'shop' at ")
                    .contains(" (n2)", " (n3)", "stop the old nodes for good", "--cluster-id");
            Collections.rotate(addresses, -1);
        }
        assertThat(changes).hasValue(0);
    }

    @Test
    void findsTheLeaderOfTheChosenCluster() {
        HostAndPort ofFormerCluster = serve("shop", "n1", 5_000);
        HostAndPort follower = serveWithLeader("shop-2", "n1", RECOVERED, "n2");
        HostAndPort leader = serveWithLeader("shop-2", "n2", RECOVERED, "n2");
        ClientCluster cluster = ClientCluster.of(
                "", List.of(ofFormerCluster, follower, leader), Patience.CLIENT_LIMITS, Tls.NONE, threads);
        // Responses that miss the first round count when they arrive.
        await().untilAsserted(() -> assertThat(cluster.awaitLeader()).contains(leader));
        assertThat(ClientCluster.of(
                                "",
                                List.of(follower, serve("shop-2", "n3", RECOVERED)),
                                Patience.CLIENT_LIMITS,
                                Tls.NONE,
                                threads)
                        .awaitLeader())
                .isEmpty();
    }

    private HostAndPort serveWithLeader(String cluster, String node, long lastIndex, String leader) {
        HostAndPort address = serve(cluster, node, lastIndex);
        Optional<LeaderHint> hint = Optional.of(new LeaderHint(NodeId.of(leader), "", 0));
        ((NettyServiceServer) open.get(open.size() - 1))
                .forwardAs(new LeaderConnections.Member(() -> hint, null, List::of, "", null));
        return address;
    }

    @Test
    void changesToALaterClusterAndDoesNotKnowWhatBecameOfItsCommands() throws Exception {
        FakeService silent = FakeService.parkingAll();
        HostAndPort former = serve(ANY_PORT, "shop", "n2", 5_000, silent);
        HostAndPort lost = serve("shop", "n1", 5_000);
        List<NettyRaftService> services = connect("", 20, List.of(former, lost));
        CompletableFuture<ClientResponse> underWay = send(services.get(0));
        silent.parked.take();
        open.remove(open.size() - 3).close();
        serve(lost, "shop-2", "n1", RECOVERED, FakeService.echo());
        assertThat(underWay.get(60, TimeUnit.SECONDS)).isInstanceOf(ClientResponse.Unknown.class);
        // The reason is another one if a late keep-alive had ended the connection before the change.
        await().until(() -> ask(services.get(0)) instanceof ClientResponse.Unavailable refused
                && refused.reason().contains("cluster 'shop-2'"));
        await().until(() -> ask(services.get(1)) instanceof ClientResponse.Applied);
        await().untilAsserted(() -> assertThat(changes).hasValue(1));
        assertThat(warnings())
                .hasSize(2)
                .endsWith("the client has changed to cluster 'shop-2', since 'shop' has no leader");
    }

    /** Only followers are listed, so no handshake says that its own server leads. */
    @Test
    void aNewClientSendsNothingWhileTwoClustersHaveALeader() throws Exception {
        List<HostAndPort> addresses =
                List.of(serveWithLeader("staging", "n1", RECOVERED, "n3"), serveWithLeader("shop", "n2", 70, "n3"));
        ClientCluster cluster = ClientCluster.of("", addresses, Patience.CLIENT_LIMITS, Tls.NONE, threads);
        assertThatThrownBy(cluster::awaitLeader)
                .isInstanceOf(SeveralClustersException.class)
                .hasMessageContainingAll("'staging' at " + addresses.get(0), "'shop' at " + addresses.get(1));
        List<NettyRaftService> services = connect("", 60_000, addresses);
        for (NettyRaftService service : services) {
            assertThat(ask(service))
                    .isInstanceOfSatisfying(ClientResponse.Unavailable.class, rejected -> assertThat(rejected.reason())
                            .contains("'staging' at ", "'shop' at "));
        }

        open.remove(0).close();
        await().until(() -> ask(services.get(1)) instanceof ClientResponse.Applied);
    }

    /** The client's only configured address now belongs to staging, and it knows its own cluster at a learned one. */
    @Test
    void aRunningClientStaysWhileItsClusterHasALeaderAtALearnedAddress() throws Exception {
        HostAndPort reused = serve("shop", "n1", 70);
        HostAndPort learned = serveWithLeader("shop", "n2", 70, "n2");
        ServiceConnectionLimits limits = Patience.CLIENT_LIMITS;
        ClientCluster cluster = ClientCluster.of("", List.of(reused), limits, Tls.NONE, threads);
        cluster.onChange(changes::incrementAndGet);
        NettyRaftService service = new NettyRaftService(reused, cluster, limits, Tls.NONE, Optional.empty(), threads);
        open.add(service);
        assertThat(ask(service)).isInstanceOf(ClientResponse.Applied.class);
        cluster.identify(learned.toString(), false).join();

        open.remove(0).close();
        serve(reused, "staging", "n1", RECOVERED, FakeService.echo());
        await().until(() ->
                !(ask(service) instanceof ClientResponse.Applied) && !warnings().isEmpty());
        assertThat(warnings()).singleElement().asString().startsWith("two clusters respond: 'shop' at " + learned);
        assertThat(ask(service)).isInstanceOf(ClientResponse.Unavailable.class);
        assertThat(changes).hasValue(0);
    }

    /** Both have small indexes, so neither is known to be the later one. */
    @Test
    void ofTwoFoundedClustersItKeepsToTheFirstUntilThatIsGone() throws Exception {
        HostAndPort first = serve("shop", "n1", 10);
        HostAndPort second = serve("stock", "n1", 90_000);
        List<NettyRaftService> services = connect("", 20, List.of(first, second));
        assertThat(ask(services.get(1))).isInstanceOf(ClientResponse.Unavailable.class);
        assertThat(ask(services.get(0))).isInstanceOf(ClientResponse.Applied.class);
        assertThat(warnings()).singleElement().asString().startsWith("two clusters respond: 'shop' at ");
        open.remove(0).close();
        await().until(() -> ask(services.get(1)) instanceof ClientResponse.Applied);
        await().until(() -> changes.get() == 1);
    }

    /** As in a test environment that is set up again and again. */
    @Test
    void followsAClusterThatIsFoundedAnewAtTheSameAddress() throws Exception {
        HostAndPort address = serve("shop", "n1", 90_000);
        NettyRaftService service = connect("", 60_000, List.of(address)).get(0);
        assertThat(ask(service)).isInstanceOf(ClientResponse.Applied.class);
        open.remove(0).close();
        serve(address, "shop-new", "n1", 3, FakeService.echo());
        await().until(() -> ask(service) instanceof ClientResponse.Applied);
        await().until(() -> changes.get() == 1);
    }

    /** @param writes the nodes that apply the client's commands, in order; the other cluster then takes the address of n2 */
    @ParameterizedTest
    @CsvSource({
        "'', n1 n2, true, true",
        "'', n3 n2, true, true",
        "'', n1 n2, false, false",
        "shop, n1 n2, true, false",
        "'', n1, true, false",
        "'', n2 n1, true, false",
        "'', n2 n3, true, false"
    })
    void atALearnedAddressItFollowsOnlyASuccessorOfTheLastLeader(
            String wantedId, String writes, boolean isRecovered, boolean follows) throws Exception {
        Map<String, HostAndPort> addresses =
                Map.of("n2", serve("shop", "n2", 70), "n1", serve("shop", "n1", 70), "n3", serve("shop", "n3", 70));
        ServiceConnectionLimits limits = new ServiceConnectionLimits(4 << 20, 30_000, 10_000, 10_000, 50, 10);
        ClientCluster cluster = ClientCluster.of(wantedId, List.of(addresses.get("n1")), limits, Tls.NONE, threads);
        Function<String, NettyRaftService> connector = node -> {
            NettyRaftService service =
                    new NettyRaftService(addresses.get(node), cluster, limits, Tls.NONE, Optional.empty(), threads);
            open.add(service);
            return service;
        };
        for (String node : writes.split(" ", -1)) {
            assertThat(ask(connector.apply(node))).isInstanceOf(ClientResponse.Applied.class);
        }

        open.remove(0).close();
        serve(addresses.get("n2"), "shop-2", "n2", isRecovered ? RECOVERED : 3, FakeService.echo());

        if (follows) {
            await().until(() -> ask(connector.apply("n2")) instanceof ClientResponse.Applied);
        } else {
            assertThat(ask(connector.apply("n2")))
                    .isInstanceOfSatisfying(ClientResponse.Unavailable.class, rejected -> assertThat(rejected.reason())
                            .containsAnyOf("not the one that named this address", "not 'shop'"));
        }
    }

    /** It has no data yet, and so its log does not reach as far as that of the former cluster. */
    @Test
    void usesANodeThatJoinsTheLaterCluster() throws Exception {
        List<NettyRaftService> services = connect(
                "",
                60_000,
                List.of(serve("shop-2", "n2", 0), serve("shop", "n3", 70), serve("shop-2", "n1", RECOVERED)));
        assertThat(ask(services.get(0))).isInstanceOf(ClientResponse.Applied.class);
        assertThat(ask(services.get(1))).isInstanceOf(ClientResponse.Unavailable.class);
        assertThat(ask(services.get(2))).isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    void aClientThatNamesItsClusterUsesNoOther() throws Exception {
        List<NettyRaftService> services =
                connect("shop", 60_000, List.of(serve("shop", "n2", 70), serve("shop-2", "n1", RECOVERED)));
        assertThat(ask(services.get(0))).isInstanceOf(ClientResponse.Applied.class);
        assertThat(ask(services.get(1))).isInstanceOf(ClientResponse.Unavailable.class);
    }

    /** @param servers for each, whether it has responded (r), has failed (f) or is silent (s) */
    @ParameterizedTest
    @CsvSource({
        "rs, true",
        "fs, false",
        "ss, false",
        "rss, false",
        "rfs, true",
        "ffs, true",
        "rfss, true",
        "ffss, false"
    })
    void aRoundWaitsOnlyBrieflyForTheLastHalfOfTheServers(String servers, boolean waitsBriefly) {
        List<CompletableFuture<Optional<String>>> responses = new ArrayList<>();
        for (String server : servers.split("", 0)) {
            responses.add(
                    server.equals("s")
                            ? new CompletableFuture<>()
                            : CompletableFuture.completedFuture(
                                    Optional.of(server).filter("r"::equals)));
        }
        assertThat(ClientCluster.hasHeardEnough(responses)).isEqualTo(waitsBriefly);
    }

    /** A server that takes connections and says nothing delays the first request, and does not prevent it. */
    @Test
    void aServerWithoutAnAnswerDoesNotKeepTheOthersFromServing() throws Exception {
        try (ServerSocket hanging = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            HostAndPort there = new HostAndPort("127.0.0.1", hanging.getLocalPort());
            assertThat(ask(connect("", 60_000, List.of(there, serve("shop", "n1", 70)))
                            .get(1)))
                    .isInstanceOf(ClientResponse.Applied.class);
        }
    }
}
