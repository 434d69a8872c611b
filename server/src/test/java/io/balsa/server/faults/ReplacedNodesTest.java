package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.CapClient;
import io.balsa.cap.CapOptions;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.access.AccessEvent;
import io.balsa.statemachine.access.AccessObserver;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of real nodes with users, which know only the address of n1. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class ReplacedNodesTest implements AccessObserver {
    private static final Duration LONG = TestTimeouts.DEFAULT;

    private final String first = "127.0.0.1:" + LocalPorts.free();
    private final String second = "127.0.0.1:" + LocalPorts.free();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final Set<String> usersAtSecond = ConcurrentHashMap.newKeySet();

    @TempDir
    Path directory;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Override
    public boolean wants(Demand demand) {
        return demand.operation().equals("status");
    }

    @Override
    public void answered(AccessEvent event) {
        usersAtSecond.add(event.user());
    }

    @Test
    void idleClientsOfEveryKindOutliveTheirNode() throws IOException {
        Instant from = Instant.now().minus(Duration.ofDays(1));
        Instant to = from.plus(Duration.ofDays(365));
        CertificateAuthority ca = CertificateAuthority.create("ca", from, to);
        Files.writeString(directory.resolve("ca"), ca.own().certificate());
        List<String> hosts = List.of("127.0.0.1");
        TlsOptions tls = save("client", ca.issueForClient("client", from, to));
        CoordinationNode n1 = start(node("n1", first).tls(save("n1", ca.issueForNode("n1", hosts, from, to))));
        String address = n1.clientAddress();
        Session session = keep(Session.connect(
                address, options().tls(tls).credentials(addUser(n1, "session")).build()));
        StateClient unused = keep(StateClient.connect(
                address, options().tls(tls).credentials(addUser(n1, "unused")).build()));
        CapClient maps = keep(CapClient.connect(address, LONG, Optional.of(tls), Optional.of(addUser(n1, "maps"))));
        maps.put("carts", "a", new byte[1]).join();
        long sessionId = session.id();

        CoordinationNode n2 = join(n1, node("n2", second).tls(save("n2", ca.issueForNode("n2", hosts, from, to))));
        n2.changeMembers(new MembershipChange.Replace(n1.id(), n2.id())).join();
        await().untilAsserted(() -> assertThat(usersAtSecond).contains("session", "unused", "maps"));
        n1.close();

        session.keyValues().put("key", "value");
        assertThat(session.id()).isEqualTo(sessionId);
        assertThat(unused.keyValues().get("key")).isPresent();
        maps.put("carts", "b", new byte[1]).join();
        session.close();
    }

    @ParameterizedTest
    @CsvSource({"'', other", "'', shop", "shop, other", "shop, shop"})
    void anotherClusterAtALearnedAddressGetsNoCredentials(String wantedId, String otherId) {
        CoordinationNode n1 = start(node("n1", first));
        Optional<Credentials> user = Optional.of(addUser(n1, "alice"));
        int port = LocalPorts.free();
        CoordinationNode n2 = join(n1, node("n2", second).clientPort(port));
        HostAndPort configured = HostAndPort.parse(n1.clientAddress());
        HostAndPort learned = HostAndPort.parse(n2.clientAddress());
        long millis = LONG.toMillis();
        ServiceConnectionLimits limits = new ServiceConnectionLimits(1 << 20, millis, millis, millis, millis, 1);
        NetworkThreads threads = keep(NetworkThreads.create("test", 1));
        ClientCluster cluster = ClientCluster.of(wantedId, List.of(configured), limits, Tls.NONE, threads);
        for (HostAndPort address : List.of(configured, learned)) {
            assertThat(status(new NettyRaftService(address, cluster, limits, Tls.NONE, user, threads)))
                    .isInstanceOf(ClientResponse.Status.class);
        }
        assertThat(cluster.identify(learned.toString(), true).join()).contains(n2.id());

        n2.close();
        addUser(
                start(node("n2", "127.0.0.1:" + LocalPorts.free())
                        .clusterId(otherId)
                        .clientPort(port)),
                "bob");

        assertThat(cluster.identify(learned.toString(), true)).failsWithin(LONG);
        // It would reject Alice's token, if it got that.
        assertThat(status(new NettyRaftService(learned, cluster, limits, Tls.NONE, user, threads)))
                .asString()
                .contains("not the one that named this address");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shop"})
    void aNewClusterWithTheSameIdReplacesTheLastLeaderOnlyOnceTheOthersAreGone(String wantedId) {
        int port = LocalPorts.free();
        CoordinationNode n1 = start(node("n1", first).clientPort(port));
        n1.awaitReady(LONG);
        CoordinationNode n2 = join(n1, node("n2", second));
        HostAndPort configured = HostAndPort.parse(n2.clientAddress());
        HostAndPort leader = HostAndPort.parse(n1.clientAddress());
        long millis = LONG.toMillis();
        ServiceConnectionLimits limits = new ServiceConnectionLimits(1 << 20, millis, millis, millis, millis, 1);
        NetworkThreads threads = keep(NetworkThreads.create("test", 1));
        ClientCluster cluster = ClientCluster.of(wantedId, List.of(configured), limits, Tls.NONE, threads);
        Function<HostAndPort, NettyRaftService> connector =
                address -> keep(new NettyRaftService(address, cluster, limits, Tls.NONE, Optional.empty(), threads));
        assertThat(connector
                        .apply(configured)
                        .submit(new ClientRequest.Status())
                        .join())
                .isInstanceOf(ClientResponse.Status.class);
        Command put = Command.newBuilder()
                .setVersion(1)
                .setSession(7)
                .setSequence(1)
                .setPut(Put.newBuilder().setKey("key"))
                .build();
        assertThat(connector
                        .apply(leader)
                        .submit(new ClientRequest.Propose(put.toByteArray()))
                        .join())
                .isInstanceOf(ClientResponse.Applied.class);

        n1.close();
        start(node("n1", "127.0.0.1:" + LocalPorts.free()).clientPort(port));
        assertThat(status(connector.apply(leader))).asString().contains("not the one that named this address");

        n2.close();
        await().until(() -> status(connector.apply(leader)) instanceof ClientResponse.Status);
    }

    private static ClientResponse status(NettyRaftService server) {
        try (server) {
            return server.submit(new ClientRequest.Status()).join();
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        open.add(0, resource);
        return resource;
    }

    private static SessionOptions.Builder options() {
        return SessionOptions.builder().ttl(LONG.multipliedBy(5)).requestTimeout(LONG);
    }

    private static CoordinationNode.Builder node(String id, String address) {
        return CoordinationNode.builder(id)
                .clusterId("shop")
                .member(id, address)
                .inMemory();
    }

    private CoordinationNode start(CoordinationNode.Builder builder) {
        CapStart cap = new CapStart(Optional.of(CapOptions.read(Map.of("cap.maps.carts", "ap"))));
        CoordinationNode node =
                keep(CoordinationNodeAccess.clientService(builder, cap::before).start());
        keep(cap).begin(node);
        return node;
    }

    private CoordinationNode join(CoordinationNode n1, CoordinationNode.Builder builder) {
        CoordinationNode n2 = start(builder.member("n1", first).join().accessObserver(this));
        n1.changeMembers(new MembershipChange.AddLearner(n2.id(), second)).join();
        n2.awaitReady(LONG);
        return n2;
    }

    private static Credentials addUser(CoordinationNode node, String name) {
        node.awaitReady(LONG);
        try (StateClient admin = node.withoutSession(options().build())) {
            admin.users().add(name, Optional.empty(), Set.of(Users.ADMIN), true);
            return Credentials.token(
                    admin.users().addToken(name, Optional.empty()).text());
        }
    }

    private TlsOptions save(String name, CertificateAuthority.Issued issued) throws IOException {
        return TlsOptions.of(
                Files.writeString(directory.resolve(name), issued.certificate()),
                Files.writeString(directory.resolve(name + "-key"), issued.key()),
                directory.resolve("ca"));
    }
}
