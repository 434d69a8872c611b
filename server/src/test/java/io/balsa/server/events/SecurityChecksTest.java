package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.GroupMetrics;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.RaftGroups;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.events.NodeTrio.Kind;
import io.balsa.server.events.NodeTrio.Register;
import io.balsa.server.http.api.HttpPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.NodeMetrics;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * The checks of docs/operations/security.md show each slip of a move to a key, or of a rotation, before it causes an
 * outage.
 */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class SecurityChecksTest {
    private static final Duration WAIT = TestTimeouts.DEFAULT;
    private static final Optional<InsecureMode> STEP_1 = Optional.of(InsecureMode.ACCEPT_TLS);
    private static final Optional<InsecureMode> STEP_2 = Optional.of(InsecureMode.DIAL_TLS);
    private static final Optional<InsecureMode> STEP_3 = Optional.empty();

    @TempDir
    private Path directory;

    private final OpenParts parts = new OpenParts("the test");
    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, AutoCloseable> nodes = new HashMap<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.raft");
    private final Level level = logger.getLevel();
    private Kind kind = Kind.COORDINATION;
    private String oldId;
    private String newId;

    @BeforeEach
    void createKeys() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        Stream.of("old.key", "new.key")
                .forEach(key -> Cli.run("key", "create", file(key)).succeeded());
        oldId = (String)
                Cli.run("key", "ids", file("old.key"), "--output=json").json().get("signingKey");
        newId = (String)
                Cli.run("key", "ids", file("new.key"), "--output=json").json().get("signingKey");
    }

    @AfterEach
    void stop() {
        parts.close();
        logger.detachAppender(log);
        logger.setLevel(level);
    }

    @ParameterizedTest
    @EnumSource
    void twoFollowersThatCannotTalkMakeTheClusterUnhealthy(Kind kindOfNodes) throws Exception {
        kind = kindOfNodes;
        list("n1", "n2", "n3");
        start("n1", "old.key", STEP_1);
        start("n2", "new.key", STEP_1);
        start("n3", "old.key", STEP_1);
        if (nodes.get("n1") instanceof RaftGroups host) {
            host.create("teas", addresses.keySet()).join();
        }
        await().until(() -> balsa("health").exitCode() == 0);
        assertThat(status())
                .contains(
                        "n1 tls,plaintext plaintext " + oldId + " " + oldId + " plaintext=0 " + oldId + "=0",
                        "n2 tls,plaintext plaintext " + newId + " " + newId,
                        "node n2 uses the key " + newId + ", which is not trusted by n1, n3");

        NodeId n1 = NodeId.of("n1");
        await().ignoreExceptions().until(() -> {
            ask("n1", node -> node.transferLeadership(n1), group -> group.transferLeadership(n1))
                    .join();
            return verdict("n1").leader().equals(Optional.of(n1));
        });
        start("n3", "old.key", STEP_2);
        String pair = "node n3 can't connect to node n2 at " + addresses.get("n2");
        // Also n2 knows, although it gets nothing from n3.
        for (String id : addresses.keySet()) {
            await().untilAsserted(() -> {
                ClusterHealth health = verdict(id);
                assertThat(health.problems())
                        .singleElement()
                        .asString()
                        .startsWith(pair)
                        .contains(oldId, newId);
                assertThat(health.survives()).isZero();
            });
            if (nodes.get(id) instanceof RaftGroups host) {
                await().until(() -> host.hosts().problems().toString().contains(pair));
            }
        }
        for (String id : addresses.keySet()) {
            await().until(() -> balsaAt(id, "health", "--survives=0").exitCode() == 0);
            Cli.Result health = balsaAt(id, "health", "--survives=1");
            assertThat(health.exitCode()).isEqualTo(101);
            assertThat(health.out()).containsOnlyOnce(pair).doesNotContain("is down");
        }
        MeterRegistry meters = meters("n3");
        await().until(() ->
                meters.get("balsa.health").tag("part", "link").gauge().value() == 1);
        assertThat(value(meters, "dials", "transport", "tls")).isOne();
        assertThat(value(meters, "accepts", "transport", "plaintext")).isOne();
        if (kind == Kind.COORDINATION) {
            HostAndPort port = httpPort("n2");
            assertThat(HttpApiClient.of(port).get("/v1/health?survives=1").status())
                    .isEqualTo(503);
            await().until(() -> firstLine(port, "/readyz").contains("200"));
        } else {
            RaftGroupClient.Builder client =
                    RaftGroupClient.builder(addresses.get("n1")).requestTimeout(WAIT);
            parts.keep("client", (kind == Kind.HOST ? client.group("teas") : client).open())
                    .query(new byte[0])
                    .join();
            assertThat(status()).contains(oldId + " plaintext=1");
            assertThat(balsa("status", "--output=json").out()).contains("\"plaintextClients\":1");
        }

        start("n2", "old.key", STEP_1);
        await().until(() -> balsa("health", "--survives=1").exitCode() == 0);
        await().until(() ->
                addresses.keySet().stream().allMatch(id -> verdict(id).isHealthy()));
    }

    @Test
    void aNodeThatHasSkippedStepTwoIsToldOfIt() throws Exception {
        list("n1", "n2", "n3");
        start("n1", "old.key", STEP_2);
        start("n2", "old.key", STEP_1);
        start("n3", "old.key", STEP_3);
        String advice = "from accept_tls to dial_tls";
        await().until(() -> balsaAt("n2", "health", "--cluster-key=" + file("old.key"))
                .out()
                .contains(advice));
        awaitLogged("can't connect to node n3", advice);
        awaitLogged("refused a connection", advice);
        assertThat(log.list.toString())
                .doesNotContain("give a node that key")
                .contains(
                        "node n1 accepts tls and plaintext, and dials tls; the trusted keys are " + oldId,
                        "node n2 accepts tls and plaintext, and dials plaintext",
                        "node n3 accepts tls, and dials tls");
    }

    @Test
    void clientsAreCountedByTheirKeysThroughARotation() throws Exception {
        replace("cluster.key", "old.key");
        replace("both.key", "new.key", "old.key");
        String both = Stream.of(oldId, newId).sorted().collect(Collectors.joining(","));
        Cli.run("key", "client", file("old.key"), "shop", "--file=" + file("old.pem"))
                .succeeded();
        Cli.run("key", "client", file("both.key"), "shop", "--file=" + file("new.pem"))
                .succeeded();
        Files.writeString(
                directory.resolve("public.pem"),
                Cli.run("key", "public", file("both.key")).succeeded());
        assertThat(ids("both.key")).containsExactly("trusts " + both, "signs " + newId);
        assertThat(ids("new.pem")).isEqualTo(ids("both.key"));
        assertThat(ids("old.pem")).containsExactly("trusts " + oldId, "signs " + oldId);
        assertThat(ids("public.pem")).containsExactly("trusts " + both, "signs -");

        list("n1");
        start("n1", "cluster.key", STEP_2);
        MeterRegistry meters = meters("n1");
        HostAndPort port = httpPort("n1");
        StateClient plain = connect(SessionOptions.builder());
        connect(withFile("old.pem"));
        try (RawConnection probe = RawConnection.to(port);
                RawConnection ofApi = RawConnection.to(port)) {
            probe.send("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n");
            ofApi.send("GET /v1/status HTTP/1.1\r\nHost: localhost\r\n\r\n");
            assertThat(List.of(probe.line(), ofApi.line())).allMatch(line -> line.contains("200"));
            await().until(() -> status().contains("plaintext=2 " + oldId + "=1"));
            assertThat(value(meters, "clients", "key", "plaintext")).isEqualTo(2);
        }
        plain.close();
        await().until(() -> status().contains("plaintext=0 " + oldId + "=1"));

        replace("cluster.key", "old.key", "new.key");
        await().until(() -> status().contains(both + " " + oldId));
        awaitLogged("the trusted keys are now " + both + " instead of " + oldId, oldId + " still signs");
        connect(withFile("new.pem"));
        replace("cluster.key", "new.key", "old.key");
        await().until(() -> status().contains(both + " " + newId));
        awaitLogged("the trusted keys are still " + both, newId + " now signs instead of " + oldId);

        // An open connection outlives its key, and is still counted under it.
        replace("cluster.key", "new.key");
        await().until(() -> status().contains("tls " + newId + " " + newId));
        String byKey =
                Stream.of(oldId, newId).sorted().map(id -> "\"" + id + "\":1").collect(Collectors.joining(","));
        await().untilAsserted(() -> assertThat(balsa("status", "--output=json").out())
                .contains("\"security\":{\"accepts\":[\"tls\",\"plaintext\"],\"dials\":\"tls\",\"trustedKeys\":[\""
                        + newId
                        + "\"],\"signingKey\":\"" + newId + "\",\"plaintextClients\":0,\"clientsByKey\":{" + byKey
                        + "},\"clientsWithoutCertificate\":0}"));
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(value(meters, "key.signing", "key", newId)).isOne();
            assertThat(meters.find("balsa.security.key.trusted").gauges()).hasSize(1);
            assertThat(value(meters, "clients", "key", oldId)).isOne();
        });
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }

    private List<String> ids(String name) {
        return Cli.run("key", "ids", file(name)).succeeded().lines().toList();
    }

    private void replace(String name, String... keys) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String key : keys) {
            text.append(Files.readString(directory.resolve(key)));
        }
        Files.move(
                Files.writeString(directory.resolve("next"), text),
                directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private void list(String... ids) {
        Stream.of(ids).forEach(id -> addresses.put(id, "127.0.0.1:" + LocalPorts.free()));
    }

    /** Starts or restarts a node. */
    private void start(String id, String key, Optional<InsecureMode> mode) throws Exception {
        if (nodes.containsKey(id)) {
            nodes.get(id).close();
        }
        nodes.put(id, parts.keep(id, open(id, TlsOptions.clusterKey(directory.resolve(key)), mode)));
    }

    private AutoCloseable open(String id, TlsOptions tls, Optional<InsecureMode> mode) {
        Path data = directory.resolve(id);
        // So long that a busy machine causes no election.
        Duration timeout = Duration.ofSeconds(2);
        if (kind == Kind.COORDINATION) {
            CoordinationNode.Builder builder =
                    CoordinationNode.builder(id).tls(tls).dataDirectory(data);
            addresses.forEach(builder::member);
            mode.ifPresent(builder::insecure);
            return builder.electionTimeout(timeout)
                    .handoverTimeout(Duration.ZERO)
                    .start();
        } else if (kind == Kind.HOST) {
            RaftGroups.Builder builder =
                    RaftGroups.builder(id).tls(tls).dataDirectory(data).requestTimeout(WAIT);
            addresses.forEach((member, address) -> builder.member(member, address));
            mode.ifPresent(step -> builder.insecure(step));
            return builder.options(raft -> raft.electionTimeout(timeout).handoverTimeout(Duration.ZERO))
                    .balanceLeaders(false)
                    .eachGroup(group -> group.state(Register::new))
                    .open();
        }
        RaftGroup.Builder<Void> builder =
                RaftGroup.builder(id).tls(tls).dataDirectory(data).requestTimeout(WAIT);
        addresses.forEach((member, address) -> builder.member(member, address));
        mode.ifPresent(step -> builder.insecure(step));
        return builder.options(raft -> raft.electionTimeout(timeout).handoverTimeout(Duration.ZERO))
                .state(Register::new)
                .start();
    }

    private <T> T ask(String id, Function<CoordinationNode, T> ofNode, Function<RaftGroup<?>, T> ofGroup) {
        AutoCloseable node = nodes.get(id);
        if (node instanceof RaftGroups host) {
            return ofGroup.apply(await().until(() -> host.group("teas", Register.class), Optional::isPresent)
                    .orElseThrow());
        }
        return node instanceof RaftGroup<?> group ? ofGroup.apply(group) : ofNode.apply((CoordinationNode) node);
    }

    private ClusterHealth verdict(String id) {
        return ask(id, CoordinationNode::clusterHealth, RaftGroup::clusterHealth);
    }

    private MeterRegistry meters(String id) {
        MeterRegistry registry = new SimpleMeterRegistry();
        ask(id, NodeMetrics::new, GroupMetrics::new).bindTo(registry);
        return registry;
    }

    private static double value(MeterRegistry meters, String name, String label, String labelValue) {
        return meters.get("balsa.security." + name)
                .tag(label, labelValue)
                .gauge()
                .value();
    }

    private HostAndPort httpPort(String id) {
        return parts.keep("port", HttpPorts.open((CoordinationNode) nodes.get(id), directory))
                .addresses()
                .get(0);
    }

    private static String firstLine(HostAndPort port, String path) {
        try (RawConnection connection = RawConnection.to(port)) {
            connection.send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
            return connection.line();
        }
    }

    private SessionOptions.Builder withFile(String name) {
        return SessionOptions.builder().tls(TlsOptions.clusterKey(directory.resolve(name)));
    }

    private StateClient connect(SessionOptions.Builder options) {
        StateClient client = parts.keep(
                "client",
                StateClient.connect(
                        addressOf("n1"), options.requestTimeout(WAIT).build()));
        client.keyValues().put("k", "v");
        return client;
    }

    private String addressOf(String id) {
        return ask(id, CoordinationNode::clientAddress, group -> addresses.get(id));
    }

    private Cli.Result balsa(String... arguments) {
        return balsaAt("n1", arguments);
    }

    private Cli.Result balsaAt(String id, String... arguments) {
        return Cli.run(Stream.concat(Stream.of(arguments), Stream.of("--cluster=" + addressOf(id)))
                .toList());
    }

    /** The output of the command, with single spaces between its columns. */
    private String status() {
        return balsa("status").out().replaceAll(" +", " ");
    }

    private void awaitLogged(String text, String more) {
        await(text).until(() -> log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains(text) && line.contains(more)));
    }
}
