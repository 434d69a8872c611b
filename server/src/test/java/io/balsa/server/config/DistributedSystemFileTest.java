package io.balsa.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.cap.CapKey;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.ServiceClients;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.NodeStart;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Each key of the example with the whole tree reaches the options of its mechanism, or is rejected with a reason. */
class DistributedSystemFileTest {
    private static final Path EXAMPLE = Repository.file("docs/examples/distributed-system.yaml");

    /** Reading a file sends no request. */
    private static final ServiceDiscovery UNUSED = (ServiceDiscovery) Proxy.newProxyInstance(
            ServiceDiscovery.class.getClassLoader(),
            new Class<?>[] {ServiceDiscovery.class},
            (proxy, method, arguments) -> {
                throw new AssertionError(method);
            });

    private final List<ServedNode> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    /** A row of {@code effects.txt}. */
    record Effect(String key, String value, String accessors, String expected, String context) {
        Optional<String> otherSpelling() {
            return Stream.concat(
                            Arrays.stream(CapKey.values())
                                    .filter(known -> known.aliases().contains(key))
                                    .map(CapKey::path),
                            Arrays.stream(ConfigKey.values())
                                    .filter(known -> known.alias().equals(Optional.of(key)))
                                    .map(ConfigKey::path))
                    .findFirst();
        }

        boolean isError() {
            return accessors.equals("error");
        }
    }

    static Stream<Effect> effects() {
        return Repository.lines("server/src/test/resources/config/effects.txt").stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> (line + " | ").split(" \\| ", -1))
                .map(cells -> new Effect(cells[0], cells[1], cells[2], cells[3], cells[4]));
    }

    static Stream<Effect> aliases() {
        return effects()
                .filter(effect -> !effect.isError() && effect.otherSpelling().isPresent());
    }

    @AfterEach
    void stopTheNodes() {
        nodes.forEach(ServedNode::close);
    }

    private Path file(String key, String value, String context) throws IOException {
        Map<String, String> second = new TreeMap<>(Map.of("id", "n2", "address", "127.0.0.1", "port", "7102"));
        String setting = "";
        if (key.startsWith("nodes[].")) {
            second.put(key.substring("nodes[].".length()), value);
        } else {
            setting = key.replace(".", ": {") + ": " + value
                    + key.replaceAll("[^.]", "").replace('.', '}');
        }
        return Files.writeString(
                directory.resolve("node.yaml"),
                """
                cluster: {id: shop}
                node: {id: n1, data_directory: data}
                nodes: [{id: n1, address: 127.0.0.1, port: 7101}, %s]
                %s
                %s
                """
                        .formatted(second.toString().replace("=", ": "), setting, context));
    }

    private static String resultOf(Path file, String accessors) throws ReflectiveOperationException {
        Object result = ServerConfig.read(file);
        try (ServiceClients clients = ServiceClients.fromFile(UNUSED, file)) {
            for (String name : accessors.split("\\.", -1)) {
                if (name.equals("client")) {
                    result = clients;
                } else if (result instanceof List<?> list) {
                    result = list.get(Integer.parseInt(name));
                } else {
                    Object value = result.getClass().getMethod(name).invoke(result);
                    result = value instanceof Optional<?> optional ? optional.orElseThrow() : value;
                }
            }
        }
        return result.toString();
    }

    @ParameterizedTest
    @MethodSource("effects")
    void aKeyHasItsEffectOrAnErrorWithTheReason(Effect effect) throws Exception {
        for (String key : Stream.concat(Stream.of(effect.key), effect.otherSpelling().stream())
                .toList()) {
            Path file = file(key, effect.value, effect.context);
            if (effect.isError()) {
                assertThatThrownBy(() -> ServerConfig.read(file))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContainingAll(": " + key.replace("[]", "[1]") + ": ", effect.expected);
            } else {
                assertThat(resultOf(file, effect.accessors)).as(key).isEqualTo(effect.expected);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("aliases")
    void twoSpellingsMustHaveEqualValues(Effect effect) throws Exception {
        String other = effect.context + "\n" + effect.otherSpelling().orElseThrow() + ": ";
        String same = effect.value.replaceFirst("(\\d)s$", "$1000ms").replace("false", "False");
        assertThat(resultOf(file(effect.key, effect.value, other + same), effect.accessors))
                .isEqualTo(effect.expected);

        String different = aliases()
                .filter(row -> row.key.equals(effect.key) && !row.value.equals(effect.value))
                .map(Effect::value)
                .findFirst()
                .orElse(effect.value
                        .replaceFirst("\\d", "1")
                        .replace("false", "true")
                        .replace("/", "/un"));
        Path file = file(effect.key, effect.value, other + different);
        assertThatThrownBy(() -> ServerConfig.read(file))
                .hasMessageContaining(
                        "node.yaml:4: %s: '%s' disagrees with %s",
                        effect.key, effect.value, effect.otherSpelling().orElseThrow());
    }

    @Test
    void theTableHasTheKeysOfTheExample() throws IOException {
        assertThat(keysOf("", new Load(LoadSettings.builder().build()).loadFromString(exampleWithAllKeys())))
                .filteredOn(key -> !key.matches("(cluster|node|cap\\.maps)\\..*"))
                .hasSameElementsAs(effects().map(Effect::key).toList());
    }

    private static String exampleWithAllKeys() throws IOException {
        return Files.readString(EXAMPLE).replaceAll("# (\\w+_consistency:)", "$1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    network.rpc_timeout | 1s | 2s | rpcTimeout | PT2S
                    cap.strategy | cp | ap | cap.strategy | AP
                    consistency.level | strong | weak | cap.consistency.level | WEAK
                    monitoring.logging.topics | [raft] | [] | monitoring.logging.topics | {}
                    transactions.clusters | {us: a} | {eu: b} | otherClusters | {eu=b}
                    """)
    void aDottedKeyOverridesItsNestedTwinWithAWarning(
            String key, String nested, String dotted, String accessors, String expected) throws Exception {
        Path file = file(key, nested, key + ": " + dotted);
        assertThat(resultOf(file, accessors)).isEqualTo(expected);
        assertThat(ServerConfig.read(file).warnings())
                .containsExactly(file + ":5: " + key + ": overrides the same key in line 4; remove one of them");
    }

    @ParameterizedTest
    @CsvSource({
        "monitoring.logging.output, syslog, is taken as the name of a file",
        "monitoring.tracing.sample, 1, tracing is off",
        "monitoring.metrics.interval, 5s, no port serves the metrics",
        "nodes[].role, worker, set it in an item of nodes"
    })
    void aKeyWithoutItsEffectHasAWarning(String key, String value, String reason) throws IOException {
        assertThat(ServerConfig.read(file("network.rpc_timeout", "1s", key + ": " + value))
                        .warnings())
                .singleElement()
                .asString()
                .contains("node.yaml:5: " + key + ": ", reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/examples/node1.yaml",
                "docs/examples/node2.yaml",
                "docs/examples/node3.yaml",
                "server/src/dist/conf/balsa.yaml"
            })
    void aShippedFileHasNoWarning(String name) {
        assertThat(ServerConfig.read(Repository.file(name)).warnings()).isEmpty();
    }

    private static Stream<String> keysOf(String path, Object yaml) {
        if (path.equals(".nodes")) {
            return keysOf(".nodes[]", ((List<?>) yaml).get(0));
        }
        return yaml instanceof Map<?, ?> section && !path.endsWith("metadata")
                ? section.entrySet().stream().flatMap(entry -> keysOf(path + "." + entry.getKey(), entry.getValue()))
                : Stream.of(path.substring(1));
    }

    /** Starts the three nodes of the example, on free ports. */
    private void start(String example) throws IOException {
        Map<String, String> ports = new HashMap<>();
        for (int number = 1; number <= 3; number++) {
            String yaml = Pattern.compile("7[123]0\\d")
                    .matcher(example.replace("${NODE:-1}", Integer.toString(number)))
                    .replaceAll(
                            port -> ports.computeIfAbsent(port.group(), unused -> Integer.toString(LocalPorts.free())))
                    .replace("data/shop", directory.resolve("shop").toString());
            nodes.add(ServedNode.start(Files.writeString(directory.resolve(number + ".yaml"), yaml)));
        }
        nodes.forEach(node -> node.node().awaitReady(JarProcess.PATIENCE));
    }

    @Test
    @Tag("slow")
    void theExampleRunsACluster() throws Throwable {
        assertThat(logOf(() -> start(Files.readString(EXAMPLE)))).doesNotContain("[WARN]");
        assertThat(nodes.get(0).node().health().findings())
                .noneMatch(finding -> finding.part().equals("zone"));
        nodes.get(0).run("kv", "put", "greeting", "hello", "--timeout", "1m").succeeded();
        assertThat(nodes.get(1).run("kv", "get", "greeting", "--timeout", "1m").succeeded())
                .contains("hello");
    }

    @Test
    @Tag("slow")
    void everyOutputShowsTheMetadataAndTheZoneAtRisk() throws Exception {
        start(Files.readString(EXAMPLE)
                .replace("{zone: b}", "{zone: a, note: \"机架\\n\\e[2J\"}")
                .replace(", metadata: {zone: c}", ""));
        ServedNode node = nodes.get(2);
        assertThat(node.node().metadata())
                .isEqualTo(Map.of(
                        NodeId.of("n1"),
                        Map.of("zone", "a"),
                        NodeId.of("n2"),
                        Map.of("zone", "a", "note", "机架\n\033[2J")));
        assertThat(node.run("member", "list", "--timeout", "1m").succeeded())
                .contains("  METADATA\n", "  zone=a\n", "  note=机架\\n\\u001b[2J, zone=a\n", "  -\n");
        assertThat(List.of(
                        node.run("member", "list", "--output", "json", "--timeout", "1m")
                                .json(),
                        get(node, "/v1/members")))
                .allSatisfy(json ->
                        assertThat(json.get("members")).asString().contains("metadata={zone=a}", "note=机架\n\033[2J"));

        String warning = "the loss of zone 'a' (n1, n2) would cost the quorum";
        await().untilAsserted(() -> {
            assertThat(node.node().clusterHealth().warnings()).asString().containsOnlyOnce(warning);
            assertThat(node.run("health").succeeded()).containsOnlyOnce(warning);
            assertThat(get(node, "/v1/health?report=true"))
                    .containsEntry("healthy", true)
                    .extractingByKey("warnings")
                    .asString()
                    .containsOnlyOnce(warning);
        });
    }

    private static Map<String, Object> get(ServedNode node, String path) throws IOException {
        try (InputStream body =
                URI.create("http://" + node.http() + path).toURL().openStream()) {
            return Cli.parseJson(new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    @Tag("slow")
    void theWeakestSettingsServeReadsWithoutAQuorumButGrantNoLock() throws IOException {
        start(exampleWithAllKeys()
                .replace("level: strong", "level: eventual")
                .replace(": quorum", ": one")
                .replace("strategy: cp", "strategy: ap")
                .replaceAll("(replica\\w+): 3", "$1: 1"));
        ServedNode last = nodes.get(0);
        last.run("kv", "put", "greeting", "hello", "--timeout", "1m").succeeded();
        last.run("lock", "acquire", "before", "--ttl", "1m", "--timeout", "1m").succeeded();
        long written = nodes.stream()
                .mapToLong(node -> node.node().status().commitIndex())
                .max()
                .orElseThrow();
        await().until(() -> last.node().status().lastApplied() >= written);
        nodes.remove(2).close();
        nodes.remove(1).close();

        assertThat(last.run("lock", "acquire", "after", "--ttl", "1m", "--timeout", "1s")
                        .exitCode())
                .isNotIn(ExitCode.OK.code(), ExitCode.USAGE.code());
        assertThat(last.run("kv", "get", "greeting", "--timeout", "1m").succeeded())
                .contains("hello");
    }

    @Test
    @Tag("slow")
    void aNodeRestartsWhileARemovalLeavesFewerNodesThanReplicas() throws IOException {
        start(Files.readString(EXAMPLE).replace("follow_node_list: true", "follow_node_list: false"));
        nodes.get(0).run("member", "remove", "n3", "--timeout", "1m").succeeded();
        nodes.remove(2).close();
        await().until(() -> nodes.get(1).node().members().members().size() == 2);
        nodes.remove(1).close();

        nodes.add(ServedNode.start(directory.resolve("2.yaml")));
        nodes.get(1).node().awaitReady(JarProcess.PATIENCE);
    }

    @Test
    @Tag("slow")
    void aWorkerCountsAsAReplicaBeforeItHasJoined() throws IOException {
        start(Files.readString(EXAMPLE).replace("7103, role: coordinator", "7103, role: worker"));
        assertThat(nodes.get(2).node().members().voters()).hasSize(2);
        nodes.get(2).run("kv", "put", "greeting", "hello", "--timeout", "1m").succeeded();
    }

    @Test
    @Tag("slow")
    void aNodeLogsTheKeysThatDoNotAffectIt() throws Throwable {
        assertThat(logOf(() -> nodes.add(new NodePlace()
                        .start(
                                "shop",
                                directory.resolve("n1"),
                                "network: {retry: {backoff: 3}}",
                                "monitoring: {tracing: {sample: 1}}",
                                "consistency: {level: weak, write_consistency: one, read_consistency: one}",
                                "fault_tolerance: {recovery: {data_sync_strategy: full}}"))))
                .contains(
                        "fromFile: network.retry.backoff",
                        "monitoring.tracing.sample: has no effect",
                        "consistency.level applies",
                        "write_consistency: one affects",
                        "read_consistency: one affects",
                        "data_sync_strategy");
    }

    @Test
    @Tag("slow")
    void aQuorumUnderCpHasAWarningAndLeavesMapsWritableOnOneNode() throws Throwable {
        assertThat(logOf(() -> start(exampleWithAllKeys())))
                .contains("[WARN] write_consistency: quorum does not apply");
        nodes.remove(2).close();
        nodes.remove(1).close();
        nodes.get(0).run("map", "put", "flags", "dark", "on", "--timeout", "1m").succeeded();
    }

    /** What the nodes that this thread starts log about their settings. */
    private static String logOf(Executable start) throws Throwable {
        Thread starter = Thread.currentThread();
        ListAppender<ILoggingEvent> log = new ListAppender<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (Thread.currentThread().equals(starter)) {
                    super.append(event);
                }
            }
        };
        log.start();
        List<Logger> loggers = Stream.of(NodeStart.class, CapStart.class)
                .map(type -> (Logger) LoggerFactory.getLogger(type))
                .toList();
        for (Logger logger : loggers) {
            logger.setLevel(Level.INFO);
            logger.addAppender(log);
        }
        try {
            start.execute();
        } finally {
            for (Logger logger : loggers) {
                logger.detachAppender(log);
                logger.setLevel(null);
            }
        }
        return log.list.toString();
    }
}
