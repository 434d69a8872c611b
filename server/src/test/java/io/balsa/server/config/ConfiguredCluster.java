package io.balsa.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.CapStrategy;
import io.balsa.cap.ResourceKind;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/** Voters and workers in this JVM, each from a file of its own, as clients and operators see them. Nodes are numbered from 1, voters first. */
final class ConfiguredCluster implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String TIMEOUT = "--timeout=" + TestTimeouts.DEFAULT.toSeconds() + "s";

    private final Path directory;
    private final int size;
    private final String nodeList;
    private final Map<Integer, ServedNode> running = new TreeMap<>();
    private final Map<Integer, ServerConfig> configs = new TreeMap<>();
    private int requests;

    ConfiguredCluster(Path directory, int voters, int workers) {
        this.directory = directory;
        size = voters + workers;
        nodeList = IntStream.rangeClosed(1, size)
                .mapToObj(n -> "{id: n" + n + ", address: 127.0.0.1, port: " + LocalPorts.free() + ", role: "
                        + (n <= voters ? "coordinator" : "worker") + ", metadata: {rack: r" + n + "}}")
                .collect(Collectors.joining(", "));
    }

    Path write(int number, Map<String, String> settings) throws IOException {
        Map<String, String> all = new TreeMap<>(settings);
        all.put("cluster.id", "shop");
        all.put("node.id", "n" + number);
        all.put("node.client_port", "0");
        all.put("node.data_directory", directory.resolve("n" + number).toString());
        all.put("nodes", "[" + nodeList + "]");
        all.put("monitoring.metrics.endpoints", "[\"127.0.0.1:0\"]");
        List<String> lines = new ArrayList<>();
        all.forEach((key, value) -> lines.add(key + ": " + value));
        return Files.write(Files.createDirectories(directory).resolve(number + ".yaml"), lines);
    }

    /** Returns once all nodes are members. */
    void start(IntFunction<Map<String, String>> settings) throws IOException {
        for (int number = 1; number <= size; number++) {
            Path file = write(number, settings.apply(number));
            configs.put(number, ServerConfig.read(file));
            running.put(number, ServedNode.start(file));
        }
        await("all nodes have joined").until(() -> running.values().stream()
                .allMatch(served -> served.node().members().members().size() == size));
    }

    List<ServedNode> running() {
        return List.copyOf(running.values());
    }

    ServedNode node(int number) {
        return running.get(number);
    }

    void stop(int number) {
        running.remove(number).close();
    }

    Cli.Result health() {
        return running().get(0).run("health", "--output=json");
    }

    static int statusOf(ServedNode node, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + path))
                .timeout(TestTimeouts.DEFAULT)
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .join()
                .statusCode();
    }

    /** A condition must hold for longer than the default detector takes to miss a node, and than health takes to find one silent. */
    static ConditionFactory steadily() {
        return await().pollInterval(Duration.ofMillis(500)).during(Duration.ofSeconds(3));
    }

    /** Each node is ready, and serves a lock, a write and a read to a client that knows no other; also of a map, if all have it. */
    void assertServes() {
        running.forEach((number, node) -> {
            String name = "name" + ++requests;
            node.run("lock", "acquire", name, "--ttl=10m", TIMEOUT).succeeded();
            node.run("kv", "put", name, "value", TIMEOUT).succeeded();
            assertThat(node.run("kv", "get", name, "--consistency=linearizable", TIMEOUT)
                            .succeeded())
                    .isEqualTo("value\n");
            await("n" + number + " is ready").until(() -> statusOf(node, "/readyz") == 200);
            if (sharesMaps() && mergeStrategyOf(configs.get(number)).isPresent()) {
                node.run("map", "put", "flags", name, "on", TIMEOUT).succeeded();
                assertThat(node.run("map", "get", "flags", name, TIMEOUT).succeeded())
                        .isEqualTo("on\n");
            }
        });
    }

    /** Whether all nodes keep the map and merge it alike, or none keeps it. */
    boolean sharesMaps() {
        return configs.values().stream()
                        .map(ConfiguredCluster::mergeStrategyOf)
                        .distinct()
                        .count()
                == 1;
    }

    private static Optional<MergeStrategy> mergeStrategyOf(ServerConfig config) {
        return config.cap()
                .filter(cap -> cap.rules().strategyOf(ResourceKind.MAP, "flags") == CapStrategy.AP)
                .map(cap -> cap.recovery().merge());
    }

    @Override
    public void close() {
        running.values().forEach(ServedNode::close);
    }
}
