package io.balsa.backends.internal.consul;

import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.base.TestServers;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.kiwiproject.consul.Consul;

/** An agent on another machine of a Consul cluster, which is no server. */
public final class ConsulAgent implements AutoCloseable {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    private final ConsulServer server;
    private final Path directory;
    private final String node;
    private final String token;
    private final List<Integer> ports = LocalPorts.free(2);
    private Process process;

    /** Starts it; returns when the cluster knows it. */
    public ConsulAgent(ConsulServer server, Path directory, String node) {
        this(server, directory, node, "");
    }

    /** @param token for the requests that have none */
    public ConsulAgent(ConsulServer server, Path directory, String node, String token) {
        this.token = token;
        this.server = server;
        this.directory = directory;
        this.node = node;
        start();
    }

    public int port() {
        return ports.get(0);
    }

    public String address() {
        return "http://127.0.0.1:" + ports.get(0);
    }

    public void start() {
        try {
            process = new ProcessBuilder(
                            TestServers.require("consul").toString(),
                            "agent",
                            "-node=" + node,
                            "-disable-host-node-id",
                            "-data-dir=" + directory,
                            "-bind=127.0.0.1",
                            "-client=127.0.0.1",
                            "-http-port=" + ports.get(0),
                            "-serf-lan-port=" + ports.get(1),
                            "-dns-port=-1",
                            "-retry-join=127.0.0.1:" + server.gossipPort(),
                            "-retry-interval=1s",
                            "-log-level=warn",
                            "-hcl=acl { enabled = " + !token.isEmpty()
                                    + ", token_ttl = \"1s\", policy_ttl = \"1s\", tokens { default = \"" + token
                                    + "\" } }",
                            "-hcl=limits { http_max_conns_per_client = 10000 }",
                            "-hcl=disable_update_check = true")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        Consul client = Consul.builder().withUrl(address()).withPing(false).build();
        try {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> client.healthClient().getNodeChecks(node).getResponse().stream()
                            .anyMatch(check -> check.getCheckId().equals("serfHealth")
                                    && check.getStatus().equals("passing")));
            // A new agent resolves tokens only once it has learned the servers' ACL mode.
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> client.agentClient().getServices() != null);
        } finally {
            client.destroy();
        }
    }

    /** Stops it as a service manager does, so that it leaves the cluster. */
    public void stop() {
        process.destroy();
        process.onExit().join();
    }

    /** Kills it without a message to other agents. */
    public void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Takes its services from its disk, while it does not run. */
    public void loseServices() {
        for (String part : List.of("services", "checks")) {
            try (Stream<Path> files = Files.walk(directory.resolve(part))) {
                files.sorted(Comparator.reverseOrder()).forEach(ConsulAgent::delete);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void delete(Path file) {
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
