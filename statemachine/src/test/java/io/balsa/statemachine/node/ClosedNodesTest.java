package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.assembly.NodeSettings;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Whom a node admits with a cluster key, on its way to one, and under a CA that also signs for applications. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ClosedNodesTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;
    private static final byte[] VALUE = {7};

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Instant begin = Instant.now().minus(Duration.ofHours(1));
    private final Instant end = begin.plus(Duration.ofDays(90));
    private final CertificateAuthority company = CertificateAuthority.create("company", begin, end);
    private final Map<String, String> addresses = Map.of(
            "n1",
            "127.0.0.1:" + LocalPorts.free(),
            "n2",
            "127.0.0.1:" + LocalPorts.free(),
            "n3",
            "127.0.0.1:" + LocalPorts.free());

    @AfterEach
    void closeAll() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    private <T extends AutoCloseable> T keep(T part) {
        open.push(part);
        return part;
    }

    private Path file(String text) {
        try {
            return Files.writeString(Files.createTempFile(directory, "tls", ".pem"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A certificate of the company, for servers and clients. */
    private TlsOptions certificate(String name, String host) {
        CertificateAuthority.Issued issued = company.issueForNode(name, List.of(host), begin, end);
        return TlsOptions.of(
                file(issued.certificate()),
                file(issued.key()),
                file(company.own().certificate()));
    }

    private CoordinationNode.Builder node(String id, String... members) {
        CoordinationNode.Builder node = CoordinationNode.builder(id).inMemory();
        for (String member : members) {
            node.member(member, addresses.get(member));
        }
        return node;
    }

    private StateClient client(String address, UnaryOperator<SessionOptions.Builder> options) {
        return keep(StateClient.connect(
                address,
                options.apply(SessionOptions.builder().requestTimeout(LONG)).build()));
    }

    private StateClient client(CoordinationNode node, TlsOptions tls) {
        return client(node.clientAddress(), options -> options.tls(tls));
    }

    /** Applies the rule to a node on all addresses, without listening there. */
    private static Tls exposed(CoordinationNode.Builder node) {
        NodeSettings settings = CoordinationNodeAccess.description(node.listenHost("0.0.0.0")).settings;
        return settings.security.open(settings, HostAndPort.parse("127.0.0.1:7101"), List.of());
    }

    @Test
    void beyondLoopbackANodeIsProtectedOrDeclaredInsecure() {
        assertThatThrownBy(() -> node("n1", "n1").listenHost("0.0.0.0").start())
                .hasMessageContaining("would serve anyone");
        assertThat(exposed(node("n1").insecure())).isSameAs(Tls.NONE);
        TlsOptions anonymous = certificate("n1", "127.0.0.1").withAnonymousClients();
        assertThat(exposed(node("n1").tls(anonymous)).anonymousNeedUser()).isTrue();
        assertThat(exposed(node("n1").tls(anonymous).insecure()).anonymousNeedUser())
                .isFalse();
    }

    @Test
    @Tag("slow")
    void thePublicPartAdmitsOnlyUsers() {
        TlsOptions key = TlsOptions.clusterKey(file(ClusterKey.create()));
        ClusterKey content = ClusterKey.read(key.authority());
        TlsOptions publicPart = TlsOptions.clusterKey(file(content.publicPart()));
        CoordinationNode node = keep(node("n1", "n1").tls(key).start());
        node.awaitReady(LONG);
        StateClient shop = client(node, TlsOptions.clusterKey(file(content.issueForClient("shop", Optional.empty()))));
        shop.keyValues().put("a", VALUE);
        StateClient guessing = client(
                node.clientAddress(), options -> options.tls(publicPart).credentials(Credentials.token("guess")));
        for (StateClient stranger : List.of(client(node, publicPart), guessing)) {
            assertThatThrownBy(() -> stranger.keyValues().get("a"))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("no users yet");
        }

        Users users = client(node, key).users();
        users.add("alice", Optional.empty(), Set.of(Users.ADMIN), true);
        Credentials token =
                Credentials.token(users.addToken("alice", Optional.empty()).text());
        StateClient alice =
                client(node.clientAddress(), options -> options.tls(publicPart).credentials(token));
        assertThat(alice.keyValues().get("a")).isPresent();
        assertThatThrownBy(() -> shop.keyValues().get("a")).isInstanceOf(AccessDeniedException.class);

        users.remove("alice");
        assertThatThrownBy(() -> alice.keyValues().put("a", VALUE)).isInstanceOf(AccessDeniedException.class);
        assertThatThrownBy(() -> alice.keyValues().get("a")).isInstanceOf(AccessDeniedException.class);
    }

    @Test
    @Tag("slow")
    void aClusterMovesToAKeyNodeByNode() {
        TlsOptions key = TlsOptions.clusterKey(file(ClusterKey.create()));
        List<String> ids = List.of("n1", "n2", "n3");
        TestCluster cluster = keep(TestCluster.durable(3, directory));
        List<UnaryOperator<CoordinationNode.Builder>> steps = List.of(
                node -> node.tls(key).insecure(InsecureMode.ACCEPT_TLS),
                node -> node.tls(key).insecure(InsecureMode.DIAL_TLS),
                node -> node.tls(key));
        for (UnaryOperator<CoordinationNode.Builder> step : steps) {
            client(cluster.clientAddresses(), options -> options).keyValues().put("plain", VALUE);
            cluster.describe(step);
            for (String id : ids) {
                cluster.stop(id);
                CoordinationNode restarted = cluster.start(id);
                restarted.awaitReady(LONG);
                await().until(() -> restarted.reachableMembers().size() == 3);
            }
            assertThat(client(cluster.clientAddresses(), options -> options.tls(key))
                            .keyValues()
                            .get("plain"))
                    .isPresent();
        }
        StateClient plain =
                client(cluster.clientAddresses(), options -> options.requestTimeout(Duration.ofMillis(500)));
        await().untilAsserted(() ->
                assertThatThrownBy(() -> plain.keyValues().get("plain")).hasMessageContaining("takes only TLS"));
    }

    @Test
    @Tag("slow")
    void onlyACertificateWithANodesNameHasItsRights() {
        CoordinationNode node = keep(node("n1", "n1")
                .tls(certificate("shared", "127.0.0.1"))
                .nodeNames("tool.example")
                .followMemberList()
                .start());
        node.awaitReady(LONG);
        client(node, certificate("shared", "other.example"))
                .users()
                .add("alice", Optional.empty(), Set.of(Users.ADMIN), true);
        for (TlsOptions ofNode : List.of(
                certificate("n1", "other.example"), certificate("x", "127.0.0.1"), certificate("x", "tool.example"))) {
            assertThat(client(node, ofNode).keyValues().get("a")).isEmpty();
        }
        assertThatThrownBy(() -> client(node, certificate("web", "*.example"))
                        .keyValues()
                        .get("a"))
                .isInstanceOf(AccessDeniedException.class);
        TlsOptions application = certificate("shop", "shop.example");
        assertThatThrownBy(() -> client(node, application).keyValues().get("a"))
                .isInstanceOf(AccessDeniedException.class);

        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.raft.internal.network");
        logger.addAppender(log);
        open.push(() -> logger.detachAppender(log));
        CoordinationNode unlisted = keep(node("n2", "n1")
                .worker("n2", addresses.get("n2"))
                .tls(application)
                .start());
        await().until(() -> log.list.toString().contains("has no name of a node"));
        assertThat(node.members().members()).containsExactly(NodeId.of("n1"));
        assertThat(unlisted.status().lastIndex()).isZero();
    }

    /** Only the certificates' IDs tell the nodes apart: n3 has another host, and does not list the leader. */
    @Test
    @Tag("slow")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void aJoinerIsAdmittedOnceAddedAndLearnsOfALeaderThatItDoesNotList() {
        String first = addresses.get("n1").replace("127.0.0.1", "127.0.0.2");
        String third = addresses.get("n3").replace("127.0.0.1", "127.0.0.3");
        CoordinationNode n1 = keep(node("n1", "n2")
                .member("n1", first)
                .tls(certificate("n1", "127.0.0.2"))
                .start());
        keep(node("n2", "n2")
                .member("n1", first)
                .tls(certificate("n2", "127.0.0.1"))
                .start());
        n1.awaitReady(LONG);
        n1.transferLeadership(n1.id()).join();
        CoordinationNode n3 = keep(node("n3", "n2")
                .member("n3", third)
                .join()
                .tls(certificate("n3", "127.0.0.3"))
                .start());
        n1.changeMembers(new MembershipChange.AddLearner(n3.id(), third)).join();
        n3.awaitReady(LONG);
        assertThat(n3.members().members()).hasSize(3);
    }
}
