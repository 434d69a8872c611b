package io.balsa.backends.internal.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.base.TestServers;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.model.acl.ImmutablePolicy;
import org.kiwiproject.consul.model.acl.ImmutablePolicyLink;
import org.kiwiproject.consul.model.acl.ImmutableToken;

/** A real Consul server on loopback. Its data are in a folder, and survive a restart. */
public final class ConsulServer implements AutoCloseable {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    /** For all clients of a test, which share one address. */
    private static final int MAX_CONNECTIONS = 10_000;

    /** The token with all permissions. Clients without a token have all but the change of permissions. */
    private static final String MASTER_TOKEN = "b1a0c5c2-0000-4000-8000-000000000001";

    private final Path program;
    private final String node;
    private final String joining;
    private final List<String> settings;
    private final Path directory;
    private final int httpPort;
    private final List<Integer> otherPorts;
    private Process process;

    /**
     * Starts it; skips the test where it is not installed.
     *
     * @param settings more of its configuration, each as in its files
     */
    public ConsulServer(Path directory, String... settings) {
        this(directory, "n1", "-bootstrap-expect=1", List.of(settings));
    }

    private ConsulServer(Path directory, String node, String joining, List<String> settings) {
        this.node = node;
        this.joining = joining;
        program = TestServers.require("consul");
        this.settings = settings;
        this.directory = directory;
        List<Integer> ports = LocalPorts.free(3);
        httpPort = ports.get(0);
        otherPorts = ports.subList(1, 3);
        start();
    }

    /** Starts another server of this cluster. It becomes a voter about ten seconds later. */
    public ConsulServer addServer(String name) {
        return new ConsulServer(directory.resolve(name), name, "-retry-join=127.0.0.1:" + gossipPort(), settings);
    }

    public List<Integer> ports() {
        return List.of(httpPort);
    }

    /** The port where agents join. */
    public int gossipPort() {
        return otherPorts.get(1);
    }

    public String address() {
        return "http://127.0.0.1:" + httpPort;
    }

    /** A new client, for the actions of an operator. */
    public Consul client() {
        return Consul.builder().withUrl(address()).withPing(false).build();
    }

    public Consul client(String token) {
        return Consul.builder()
                .withUrl(address())
                .withPing(false)
                .withAclToken(token)
                .build();
    }

    /** A new client that may do only what these rules allow. */
    public Consul clientWithPolicy(String rules) {
        return client(token("policy-" + UUID.randomUUID(), rules));
    }

    /** Replaces the rules of a policy. */
    public void changePolicy(String name, String rules) {
        Consul master = client(MASTER_TOKEN);
        try {
            String id = master.aclClient().readPolicyByName(name).id();
            master.aclClient()
                    .updatePolicy(
                            id,
                            ImmutablePolicy.builder().name(name).rules(rules).build());
        } finally {
            master.destroy();
        }
    }

    /** A new token with a new policy of this name. */
    public String token(String name, String rules) {
        Consul master = client(MASTER_TOKEN);
        try {
            // The server accepts the present type of tokens a moment after its start.
            await().atMost(PATIENCE).ignoreExceptions().until(() -> master.aclClient()
                    .createPolicy(
                            ImmutablePolicy.builder().name(name).rules(rules).build())
                    .name()
                    .equals(name));
            return master.aclClient()
                    .createToken(ImmutableToken.builder()
                            .addPolicies(
                                    ImmutablePolicyLink.builder().name(name).build())
                            .build())
                    .secretId();
        } finally {
            master.destroy();
        }
    }

    public void start() {
        try {
            Files.createDirectories(directory);
            List<String> command = new ArrayList<>(List.of(
                    program.toString(),
                    "agent",
                    "-server",
                    joining,
                    "-node=" + node,
                    "-disable-host-node-id",
                    "-data-dir=" + directory.resolve("data"),
                    "-bind=127.0.0.1",
                    "-client=127.0.0.1",
                    "-http-port=" + httpPort,
                    "-server-port=" + otherPorts.get(0),
                    "-serf-lan-port=" + otherPorts.get(1),
                    "-serf-wan-port=-1",
                    "-dns-port=-1",
                    "-log-level=warn",
                    "-hcl=disable_update_check = true",
                    "-hcl=connect { enabled = false }",
                    "-hcl=acl { enabled = true, default_policy = \"allow\", tokens { master = \"" + MASTER_TOKEN
                            + "\" } }",
                    "-hcl=performance { raft_multiplier = 1 }",
                    "-hcl=limits { http_max_conns_per_client = " + MAX_CONNECTIONS + " }"));
            settings.forEach(setting -> command.add("-hcl=" + setting));
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        await().atMost(PATIENCE).until(this::serves);
    }

    private Path log() {
        return directory.resolve("consul.log");
    }

    private boolean serves() throws IOException, InterruptedException {
        assertThat(process.isAlive())
                .as(() -> "consul runs; it wrote: " + text(log()))
                .isTrue();
        HttpRequest request = HttpRequest.newBuilder(URI.create(address() + "/v1/kv/serves"))
                .timeout(PATIENCE)
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            return HttpClient.newHttpClient()
                            .send(request, HttpResponse.BodyHandlers.ofString())
                            .statusCode()
                    == 200;
        } catch (IOException e) {
            return false;
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    public void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    @Override
    public void close() {
        kill();
    }
}
