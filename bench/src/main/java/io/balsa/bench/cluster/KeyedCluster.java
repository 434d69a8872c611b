package io.balsa.bench.cluster;

import io.balsa.bench.lock.ServerProcesses;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three servers with a cluster key, which are restarted and checked with the commands of the manual. */
final class KeyedCluster implements AutoCloseable {
    static final int NODES = 3;

    private static final String HOST = "127.0.0.1";

    /**
     * Linux then shares the cores between each server and the clients' JVM. Otherwise it would share them between
     * threads, of which that JVM has thousands; see {@link ServerProcess#startInOwnSession}.
     */
    private static final List<String> IN_OWN_SESSION = List.of("sh", "-c", ServerProcess.IN_OWN_SESSION, "sh");

    private final Path directory;
    private final List<Integer> ports = LocalPorts.free(2 * NODES);
    private final ServerProcesses servers = new ServerProcesses();

    /** @param directory empty, for the key, configuration, data and logs */
    KeyedCluster(Path directory) {
        this.directory = directory;
    }

    /** Returns when the cluster is healthy. */
    void start() throws IOException {
        ClusterKey key = ClusterKey.read(Files.writeString(file("cluster.key"), ClusterKey.create()));
        Files.writeString(file("client.pem"), key.issueForClient("client", Optional.empty()));
        Files.writeString(file("public.pem"), key.publicPart());
        // The launcher makes its class archives first, and no timeout must run meanwhile.
        run("status", "--help");
        for (int node = 0; node < NODES; node++) {
            Path configuration = Files.writeString(file(id(node) + ".yaml"), configurationOf(node));
            List<String> command = new ArrayList<>(IN_OWN_SESSION);
            command.addAll(ServerCluster.commandOf(ServerCluster.jar(), "serve", "--config", configuration.toString()));
            servers.start(command, file(id(node) + ".log"));
        }
        awaitHealth();
    }

    private String configurationOf(int self) {
        String nodes = IntStream.range(0, NODES)
                .mapToObj(node -> "  - {id: " + id(node) + ", address: " + HOST + ", port: " + ports.get(node) + "}")
                .collect(Collectors.joining("\n"));
        return String.format(
                Locale.ROOT,
                """
                cluster: {id: bench, key: '%s'}
                node: {id: %s, data_directory: '%s', client_port: %s}
                nodes:
                %s
                """,
                file("cluster.key"),
                id(self),
                file(id(self)),
                ports.get(NODES + self),
                nodes);
    }

    private static String id(int node) {
        return "n" + (node + 1);
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private String address(int node) {
        return HOST + ":" + ports.get(NODES + node);
    }

    String addresses() {
        return IntStream.range(0, NODES).mapToObj(this::address).collect(Collectors.joining(","));
    }

    /** What a client has that needs no user. */
    TlsOptions clientFile() {
        return TlsOptions.clusterKey(file("client.pem"));
    }

    /** What a client has beside its password. */
    TlsOptions publicPart() {
        return TlsOptions.clusterKey(file("public.pem"));
    }

    /** A client with the key itself, which may do everything. */
    StateClient operator() {
        return StateClient.connect(
                addresses(),
                SessionOptions.builder()
                        .tls(TlsOptions.clusterKey(file("cluster.key")))
                        .requestTimeout(Duration.ofMinutes(1))
                        .build());
    }

    /** The position of the leader among the {@link #processes}. */
    int leader() {
        Tls tls = Tls.open(Optional.of(TlsOptions.clusterKey(file("cluster.key"))));
        try (NetworkThreads threads = NetworkThreads.create("bench", 1)) {
            for (int node = 0; node < NODES; node++) {
                try (NettyRaftService server = new NettyRaftService(
                        HostAndPort.parse(address(node)), "", ServiceConnectionLimits.DEFAULT, tls, threads)) {
                    if (server.submit(new ClientRequest.Status()).join() instanceof ClientResponse.Status response
                            && response.status().role() == Role.LEADER) {
                        return node;
                    }
                }
            }
        }
        throw new IllegalStateException("no server of " + addresses() + " leads");
    }

    ServerProcesses processes() {
        return servers;
    }

    /** The step between the restarts of two nodes. */
    void awaitHealth() throws IOException {
        run("health", "--wait", "2m", "--cluster", addresses(), "--cluster-key", "cluster.key");
    }

    private void run(String... arguments) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(ServerCluster.commandOf(ServerCluster.jar().toAbsolutePath(), arguments));
        // The user's own settings are for another cluster.
        builder.environment().keySet().removeIf(name -> name.startsWith("BALSA_"));
        Process process =
                builder.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IllegalStateException(
                    "balsa " + String.join(" ", arguments) + " failed: " + output + servers.outputs());
        }
    }

    @Override
    public void close() throws IOException {
        servers.close();
    }
}
