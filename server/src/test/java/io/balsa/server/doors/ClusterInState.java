package io.balsa.server.doors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ReleasedServer;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A cluster in one of the states in which every door must work. Its nodes start from their files, as with {@code balsa serve}. */
final class ClusterInState implements AutoCloseable {
    /** A column of the table. */
    enum State {
        PLAIN,
        WITH_USERS,
        WITH_TLS,
        ENCRYPTED,
        RESTORED,
        MOVED,
        JUST_JOINED,
        /** One node has this version, and the others the last release. */
        DURING_AN_UPGRADE
    }

    static final String ADMINISTRATOR = "root";
    static final String PASSWORD = "correct horse battery staple";

    private final Path directory;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, Integer> clientPorts = new LinkedHashMap<>();
    private final Map<String, ServedNode> nodes = new LinkedHashMap<>();
    private String clusterId = "shop";
    private String section = "";
    private Optional<Path> certificates = Optional.empty();
    private boolean hasUsers;
    /** The node to which the doors lead; empty for all nodes. */
    private Optional<String> only = Optional.empty();

    private ClusterInState(Path directory) {
        try {
            this.directory = Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static ClusterInState begin(State state, Path directory) {
        ClusterInState cluster = new ClusterInState(directory);
        try {
            cluster.reach(state);
            return cluster;
        } catch (RuntimeException | Error failure) {
            cluster.close();
            throw failure;
        }
    }

    private void reach(State state) {
        switch (state) {
            case PLAIN -> found("n1");
            case WITH_USERS -> {
                found("n1");
                Path password = write("password", PASSWORD);
                succeed("user", "add", ADMINISTRATOR, "--role=admin", "--new-password-file=" + password);
                hasUsers = true;
            }
            case WITH_TLS -> {
                Path created = directory.resolve("certificates");
                Cli.run("certificates", "create", "--directory=" + created, "n1")
                        .succeeded();
                certificates = Optional.of(created);
                section = "tls: {certificate: %1$s/n1.pem, key: %1$s/n1-key.pem, authority: %1$s/authority.pem}"
                        .formatted(created);
                found("n1");
            }
            case ENCRYPTED -> {
                section = "encryption: {key: %s}".formatted("0f".repeat(32));
                found("n1");
            }
            case RESTORED -> {
                found("n1");
                succeed("kv", "put", "before", "the restore");
                succeed("backup", "save", directory.resolve("shop.backup").toString());
                stop("n1");
                clusterId = "shop-2";
                Cli.run(
                                "backup",
                                "restore",
                                directory.resolve("shop.backup").toString(),
                                "--config=" + configure("n1", false))
                        .succeeded();
                start("n1", false);
                assertThat(succeed("kv", "get", "before")).isEqualTo("the restore\n");
            }
            case MOVED -> {
                found("n1", "n2", "n3");
                List<String> all = List.copyOf(ports.keySet());
                all.forEach(this::stop);
                all.forEach(this::place);
                all.forEach(id -> start(id, false));
            }
            case JUST_JOINED -> {
                found("n1");
                place("n2");
                start("n2", true);
                succeed("member", "add", "n2", "127.0.0.1:" + ports.get("n2"));
                succeed("member", "promote", "n2");
                only = Optional.of("n2");
            }
            case DURING_AN_UPGRADE -> {
                ReleasedServer released = ReleasedServer.last();
                List.of("n1", "n2", "n3").forEach(this::place);
                for (String id : List.of("n1", "n2")) {
                    opened.push(released.serve(directory, configure(id, false)));
                }
                start("n3", false);
            }
        }
        await("a leader").atMost(JarProcess.PATIENCE).until(() -> nodes.values().stream()
                .allMatch(served -> served.node().status().leader().isPresent()));
    }

    // ---- nodes -----------------------------------------------------------------------------------------------------

    private void found(String... ids) {
        List.of(ids).forEach(this::place);
        List.of(ids).forEach(id -> start(id, false));
        nodes.values().forEach(served -> served.node().awaitReady(JarProcess.PATIENCE));
    }

    /** Gives a node new addresses. */
    private void place(String id) {
        ports.put(id, LocalPorts.free());
        clientPorts.put(id, LocalPorts.free());
    }

    private void start(String id, boolean isJoining) {
        nodes.put(id, ServedNode.start(configure(id, isJoining)));
    }

    private void stop(String id) {
        nodes.remove(id).close();
    }

    private Path configure(String id, boolean isJoining) {
        StringBuilder yaml = new StringBuilder(
                """
                cluster: {id: %s, join: %s}
                node: {id: %s, data_directory: '%s', client_port: %d}
                nodes:
                """
                        .formatted(
                                clusterId,
                                isJoining,
                                id,
                                directory.resolve(clusterId + "-" + id),
                                clientPorts.get(id)));
        ports.forEach(
                (member, port) -> yaml.append("- {id: %s, address: 127.0.0.1, port: %d}%n".formatted(member, port)));
        yaml.append("monitoring: {metrics: {endpoints: [\"127.0.0.1:0\"], tls: %s}}%n"
                        .formatted(certificates.isPresent()))
                .append("cap: {maps: {flags: ap}}\n")
                .append(section)
                .append('\n');
        return write(clusterId + "-" + id + ".yaml", yaml.toString());
    }

    private Path write(String name, String content) {
        try {
            return Files.writeString(directory.resolve(name), content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- what doors need -------------------------------------------------------------------------------------------

    String clusterId() {
        return clusterId;
    }

    /** The node of this version to which all doors lead. */
    ServedNode node() {
        return only.map(nodes::get).orElseGet(() -> nodes.values().iterator().next());
    }

    /** All nodes of this version. */
    Collection<ServedNode> nodes() {
        return nodes.values();
    }

    /** The addresses for clients, in the form of {@code --cluster}. */
    String addresses() {
        Collection<Integer> all =
                only.map(id -> List.of(clientPorts.get(id))).orElseGet(() -> List.copyOf(clientPorts.values()));
        return all.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** The folder of the certificates; empty for plain text. */
    Optional<Path> certificates() {
        return certificates;
    }

    Optional<TlsOptions> tls() {
        return certificates.map(folder ->
                TlsOptions.of(folder.resolve("n1.pem"), folder.resolve("n1-key.pem"), folder.resolve("authority.pem")));
    }

    Optional<Credentials> credentials() {
        return hasUsers ? Optional.of(Credentials.password(ADMINISTRATOR, PASSWORD)) : Optional.empty();
    }

    SessionOptions sessionOptions() {
        SessionOptions.Builder options = SessionOptions.builder().requestTimeout(JarProcess.PATIENCE);
        tls().ifPresent(options::tls);
        credentials().ifPresent(options::credentials);
        return options.build();
    }

    /** The options by which a command finds the cluster. */
    List<String> commandOptions() {
        List<String> options = new ArrayList<>(List.of("--cluster=" + addresses(), "--timeout=1m"));
        certificates.ifPresent(folder -> options.addAll(List.of(
                "--tls-authority=" + folder.resolve("authority.pem"),
                "--tls-certificate=" + folder.resolve("n1.pem"),
                "--tls-key=" + folder.resolve("n1-key.pem"))));
        if (hasUsers) {
            options.addAll(List.of("--user=" + ADMINISTRATOR, "--password-file=" + directory.resolve("password")));
        }
        return options;
    }

    /** Runs a command. Returns what it prints. */
    String succeed(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(commandOptions());
        Cli.Result result = Cli.run(arguments);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    /** Opens something that is closed with the cluster, before its nodes. */
    <T extends AutoCloseable> T keep(Supplier<T> opening) {
        T resource = opening.get();
        opened.push(resource);
        return resource;
    }

    @Override
    public void close() {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
        nodes.values().forEach(ServedNode::close);
        nodes.clear();
    }
}
