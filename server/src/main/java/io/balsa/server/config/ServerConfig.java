package io.balsa.server.config;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptionException;
import io.balsa.cap.CapOptions;
import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.EnvironmentVariables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The configuration of one node.
 *
 * @param bindAddress the address on which it listens
 * @param clientPort the port for clients; 0: one that the system chooses
 * @param clientAddress the host by which clients reach it
 * @param nodes all members, including this node. A node that joins may list only some of them
 * @param join whether it waits to be added to a cluster
 * @param followNodeList whether the membership follows the lists of the nodes
 * @param restoreLostNodes whether it lets nodes back in that have lost their data, while it leads
 * @param cap empty if the file has no key of {@code cap}, nor an alias of one: then requests wait for the cluster as long as their clients do
 * @param encryption the keys of the data directory
 * @param audit empty if the node has no audit log
 * @param otherClusters with which there are transactions: the addresses for clients, by name
 * @param maxConnections how many clients may connect; empty for as many as fit into the memory budget
 * @param maxStateBytes how much heap the replicated state may take; empty for the usual share
 * @param clientKeys the keys in the file that only clients use
 * @param capKeys the keys in the file from which {@code cap} was read
 * @param warnings about other keys that do less than they say, each with its line and the reason
 */
public record ServerConfig(
        String clusterId,
        NodeId nodeId,
        Path dataDirectory,
        String bindAddress,
        int clientPort,
        String clientAddress,
        List<Member> nodes,
        Duration heartbeatInterval,
        Duration electionTimeout,
        Duration rpcTimeout,
        Optional<Integer> maxConnections,
        SecurityConfig security,
        boolean join,
        boolean followNodeList,
        boolean restoreLostNodes,
        RaftSettings raft,
        LogStorageKind logStorage,
        EncryptionKeys encryption,
        SnapshotSettings snapshots,
        Optional<Long> maxStateBytes,
        Optional<HealthCheckConfig> healthCheck,
        Optional<AuditConfig> audit,
        Map<String, String> otherClusters,
        Optional<CapOptions> cap,
        List<String> clientKeys,
        MonitoringConfig monitoring,
        Set<String> capKeys,
        List<String> warnings) {
    private static final int MOST_CHECKS = 1_000;
    private static final int MAX_CONNECTIONS = 1_000_000;
    private static final int MAX_COUNT = 1_000_000_000;
    private static final long MIN_LOG_BYTES = 1;
    private static final long MIN_TRANSFER_RATE = 1 << 10;
    private static final long MIN_STATE_BYTES = 1 << 20;

    /** What the list says about a member. */
    public enum Role {
        COORDINATOR,
        WORKER,
        /** This node itself, if it is no longer listed. Its data directory has its address. */
        LEAVING
    }

    /**
     * A member of the cluster.
     *
     * @param metadata shown to operators; health reads the key {@code zone}
     */
    public record Member(NodeId id, String address, int port, Role role, Map<String, String> metadata) {
        public Member {
            metadata = Map.copyOf(metadata);
        }

        /** {@code host:port} where the other nodes reach it; an IPv6 address stands in brackets. */
        public String endpoint() {
            return (address.indexOf(':') >= 0 ? "[" + address + "]" : address) + ":" + port;
        }
    }

    /** How the node takes part in elections and leadership. */
    public record RaftSettings(int electionPriority, int maxClockDriftPercent, Duration handoverTimeout) {}

    /**
     * When snapshots are taken and how fast they are sent.
     *
     * @param maxTransferRate in bytes a second
     */
    public record SnapshotSettings(long logBytes, long logEntries, long keptEntries, long maxTransferRate) {}

    public ServerConfig {
        nodes = List.copyOf(nodes);
        otherClusters = Map.copyOf(otherClusters);
    }

    /**
     * Reads a configuration file.
     *
     * @throws ConfigException if anything in it is wrong
     */
    public static ServerConfig read(Path file) {
        return read(file, EnvironmentVariables::get);
    }

    /** @param variables returns the value of an environment variable, or null */
    static ServerConfig read(Path file, UnaryOperator<String> variables) {
        return read(ConfigTree.read(file, variables), variables);
    }

    /** A cluster of one node with an HTTP port, which listens only on the loopback address. All other keys have their defaults. */
    public static ServerConfig development(Path dataDirectory, int peerPort, int clientPort, int httpPort) {
        // As references, the values need no quoting.
        String yaml =
                """
                cluster: {id: dev}
                node: {id: n1, data_directory: '${DATA}', client_port: '${CLIENT}'}
                nodes: [{id: n1, address: 127.0.0.1, port: '${PEER}'}]
                http: {endpoints: ['127.0.0.1:${HTTP}']}
                """;
        Map<String, String> values = Map.of(
                "DATA", dataDirectory.toAbsolutePath().toString(),
                "CLIENT", Integer.toString(clientPort),
                "PEER", Integer.toString(peerPort),
                "HTTP", Integer.toString(httpPort));
        return read(ConfigTree.of("--dev", yaml, values::get), values::get);
    }

    private static ServerConfig read(ConfigTree tree, UnaryOperator<String> variables) {
        List<Member> nodes = readNodes(tree);
        NodeId nodeId = required(tree, ConfigKey.NODE_ID.path(), ConfigValue::nodeId);
        if (nodes.stream().noneMatch(node -> node.id().equals(nodeId))) {
            readLeaving(tree, nodeId).ifPresent(nodes::add);
        }
        Member self = nodes.stream()
                .filter(node -> node.id().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> valueAt(tree, ConfigKey.NODE_ID.path())
                        .wrong("'" + nodeId + "' is not the id of one of nodes"));
        ServerConfig config = new ServerConfig(
                required(tree, ConfigKey.CLUSTER_ID.path(), ConfigValue::name),
                nodeId,
                required(tree, ConfigKey.NODE_DATA_DIRECTORY.path(), ConfigValue::directory),
                optional(tree, ConfigKey.NODE_BIND_ADDRESS.path(), ConfigValue::host, self.address()),
                withDefault(tree, ConfigKey.NODE_CLIENT_PORT, value -> value.port(0)),
                optional(tree, ConfigKey.NODE_CLIENT_ADDRESS.path(), ConfigValue::host, self.address()),
                nodes,
                withDefault(tree, ConfigKey.NETWORK_HEARTBEAT_INTERVAL, ConfigValue::duration),
                withDefault(tree, ConfigKey.NETWORK_ELECTION_TIMEOUT, ConfigValue::duration),
                withDefault(tree, ConfigKey.NETWORK_RPC_TIMEOUT, ConfigValue::duration),
                tree.value(ConfigKey.NETWORK_MAX_CONNECTIONS.path()).map(value -> value.number(1, MAX_CONNECTIONS)),
                SecurityConfig.read(tree, variables),
                withDefault(tree, ConfigKey.CLUSTER_JOIN, ConfigValue::flag),
                withDefault(tree, ConfigKey.CLUSTER_FOLLOW_NODE_LIST, ConfigValue::flag),
                withDefault(tree, ConfigKey.CLUSTER_RESTORE_LOST_NODES, ConfigValue::flag),
                readRaft(tree),
                withDefault(tree, ConfigKey.LOG_STORAGE, ConfigValue::logStorage),
                EncryptionConfig.read(tree),
                readSnapshots(tree),
                tree.value(ConfigKey.STATE_MAX_BYTES.path()).map(value -> value.size(MIN_STATE_BYTES)),
                readHealthCheck(tree),
                AuditConfig.read(tree),
                tree.texts(ConfigKey.TRANSACTIONS_CLUSTERS.path()),
                readCap(tree),
                ClientKeys.read(tree),
                MonitoringConfig.read(tree),
                Set.copyOf(capTexts(tree).keySet()),
                // Last, since reading the values adds to them.
                tree.warnings());
        checkTogether(tree, config, self);
        return config;
    }

    /** The cluster key or the section {@code tls}; empty for plain text. */
    public Optional<TlsOptions> tls() {
        return security.tls();
    }

    /** This node's own entry in {@link #nodes}. */
    public Member self() {
        return nodes.stream()
                .filter(node -> node.id().equals(nodeId))
                .findFirst()
                .orElseThrow();
    }

    private static Optional<Member> readLeaving(ConfigTree tree, NodeId id) {
        return tree.value(ConfigKey.NODE_DATA_DIRECTORY.path())
                .filter(any -> withDefault(tree, ConfigKey.CLUSTER_FOLLOW_NODE_LIST, ConfigValue::flag))
                .flatMap(value -> OwnListEntry.read(value.directory(), id.name()))
                .map(own -> new Member(id, own.address().host(), own.address().port(), Role.LEAVING, Map.of()));
    }

    private static RaftSettings readRaft(ConfigTree tree) {
        return new RaftSettings(
                withDefault(tree, ConfigKey.RAFT_ELECTION_PRIORITY, value -> value.number(1, 100)),
                withDefault(tree, ConfigKey.RAFT_MAX_CLOCK_DRIFT_PERCENT, value -> value.number(0, 50)),
                withDefault(tree, ConfigKey.RAFT_HANDOVER_TIMEOUT, ConfigValue::duration));
    }

    private static SnapshotSettings readSnapshots(ConfigTree tree) {
        return new SnapshotSettings(
                withDefault(tree, ConfigKey.SNAPSHOT_LOG_BYTES, value -> value.size(MIN_LOG_BYTES)),
                withDefault(tree, ConfigKey.SNAPSHOT_LOG_ENTRIES, value -> value.number(1, MAX_COUNT)),
                withDefault(tree, ConfigKey.SNAPSHOT_KEPT_ENTRIES, value -> value.number(0, MAX_COUNT)),
                withDefault(tree, ConfigKey.SNAPSHOT_MAX_TRANSFER_RATE, value -> value.size(MIN_TRANSFER_RATE)));
    }

    private static Map<String, String> capTexts(ConfigTree tree) {
        Map<String, String> texts = tree.textsBelow("cap");
        texts.putAll(tree.textsBelow("consistency"));
        texts.putAll(tree.textsBelow("fault_tolerance"));
        return texts;
    }

    private static Optional<CapOptions> readCap(ConfigTree tree) {
        Map<String, String> texts = capTexts(tree);
        if (texts.isEmpty()) {
            return Optional.empty();
        }
        try {
            CapOptions options = CapOptions.read(texts);
            if (options.availability().degradation().strategy() == DegradationStrategy.FALLBACK) {
                throw valueAt(tree, CapKey.DEGRADATION_STRATEGY.path())
                        .wrong(
                                "'fallback' needs another backend, which only an application with a node of its own can register (CapSession);"
                                        + " expected cache_only or read_replica");
            }
            return Optional.of(options);
        } catch (CapOptionException wrong) {
            throw tree.value(wrong.key())
                    .map(value -> value.wrong(wrong.problem()))
                    .orElseGet(() -> ConfigException.of(tree.file(), wrong.getMessage()));
        }
    }

    /** Empty if this node does not check service instances. */
    private static Optional<HealthCheckConfig> readHealthCheck(ConfigTree tree) {
        HealthCheckConfig check = HealthCheckConfig.defaults();
        check = checkWith(
                tree, ConfigKey.HEALTH_CHECK_INTERVAL, check, (now, value) -> now.withInterval(value.duration()));
        check = checkWith(
                tree, ConfigKey.HEALTH_CHECK_TIMEOUT, check, (now, value) -> now.withTimeout(value.duration()));
        check = checkWith(
                tree,
                ConfigKey.HEALTH_CHECK_THRESHOLD,
                check,
                (now, value) -> now.withThreshold(value.number(1, MOST_CHECKS)));
        check = checkWith(tree, ConfigKey.HEALTH_CHECK_PATH, check, (now, value) -> now.withPath(value.text()));
        return withDefault(tree, ConfigKey.HEALTH_CHECK_ENABLED, ConfigValue::flag)
                ? Optional.of(check)
                : Optional.empty();
    }

    private static HealthCheckConfig checkWith(
            ConfigTree tree,
            ConfigKey key,
            HealthCheckConfig check,
            BiFunction<HealthCheckConfig, ConfigValue, HealthCheckConfig> setting) {
        return withDefault(tree, key, value -> {
            try {
                return setting.apply(check, value);
            } catch (IllegalArgumentException e) {
                throw value.wrong(e.getMessage());
            }
        });
    }

    private static void checkTogether(ConfigTree tree, ServerConfig config, Member self) {
        Duration twice = config.heartbeatInterval.multipliedBy(2);
        if (config.electionTimeout.compareTo(twice) < 0) {
            // The defaults fit together, so the file sets at least one of the two keys.
            ConfigKey blamed =
                    tree.value(ConfigKey.NETWORK_ELECTION_TIMEOUT.path()).isPresent()
                            ? ConfigKey.NETWORK_ELECTION_TIMEOUT
                            : ConfigKey.NETWORK_HEARTBEAT_INTERVAL;
            throw valueAt(tree, blamed.path())
                    .wrong(String.format(
                            Locale.ROOT,
                            "the election timeout, %s, is less than twice the heartbeat interval, %s",
                            Durations.text(config.electionTimeout),
                            Durations.text(config.heartbeatInterval)));
        }
        if (config.monitoring.usesTls() && config.tls().isEmpty()) {
            throw valueAt(tree, MonitoringConfig.tlsKey(tree).path())
                    .wrong("the section tls is missing, which names the certificate of this node; or set cluster.key");
        }
        if (config.clientPort == self.port()) {
            throw tree.value(ConfigKey.NODE_CLIENT_PORT.path())
                    .or(() -> tree.value(ConfigKey.NODES_PORT.path(config.nodes.indexOf(self))))
                    .orElseThrow()
                    .wrong("'" + config.clientPort
                            + "' is this node's port both for clients and for other nodes; choose two ports");
        }
    }

    private static List<Member> readNodes(ConfigTree tree) {
        if (tree.items() == 0) {
            throw tree.missing("nodes");
        }
        List<Member> nodes = new ArrayList<>();
        Map<Object, String> seen = new HashMap<>();
        for (int i = 0; i < tree.items(); i++) {
            String idPath = ConfigKey.NODES_ID.path(i);
            String portPath = ConfigKey.NODES_PORT.path(i);
            Member node = new Member(
                    required(tree, idPath, ConfigValue::nodeId),
                    required(tree, ConfigKey.NODES_ADDRESS.path(i), ConfigValue::host),
                    required(tree, portPath, value -> value.port(1)),
                    optional(tree, ConfigKey.NODES_ROLE.path(i), ServerConfig::readRole, Role.COORDINATOR),
                    tree.texts(ConfigKey.NODES_METADATA.path(i)));
            checkUnique(tree, seen, node.id(), idPath, "'" + node.id() + "'");
            checkUnique(tree, seen, node.endpoint(), portPath, "the address " + node.endpoint());
            nodes.add(node);
        }
        if (nodes.stream().allMatch(node -> node.role() == Role.WORKER)) {
            throw valueAt(tree, ConfigKey.NODES_ROLE.path(0))
                    .wrong("all nodes are workers; at least one must be a coordinator");
        }
        return nodes;
    }

    private static void checkUnique(ConfigTree tree, Map<Object, String> seen, Object what, String path, String text) {
        String first = seen.putIfAbsent(what, path);
        if (first != null) {
            throw valueAt(tree, path).wrong(text + " is already used by " + first);
        }
    }

    private static Role readRole(ConfigValue role) {
        return switch (role.text()) {
            case "coordinator" -> Role.COORDINATOR;
            case "worker" -> Role.WORKER;
            case "leader", "follower", "candidate" ->
                throw role.wrong("'" + role.text() + "' is elected, not configured; expected coordinator or worker");
            default -> throw role.wrong("'" + role.text() + "' is not a role; expected coordinator or worker");
        };
    }

    private static ConfigValue valueAt(ConfigTree tree, String path) {
        return tree.value(path).orElseThrow(() -> tree.missing(path));
    }

    private static <T> T required(ConfigTree tree, String path, Function<ConfigValue, T> type) {
        return type.apply(valueAt(tree, path));
    }

    private static <T> T optional(ConfigTree tree, String path, Function<ConfigValue, T> type, T otherwise) {
        return tree.value(path).map(type).orElse(otherwise);
    }

    static <T> T withDefault(ConfigTree tree, ConfigKey key, Function<ConfigValue, T> type) {
        ConfigValue byDefault = new ConfigValue(tree.file(), 0, key.path(), key.defaultText());
        Optional<ConfigValue> alias = key.alias().flatMap(tree::value);
        T result = type.apply(tree.value(key.path()).or(() -> alias).orElse(byDefault));
        if (alias.isPresent() && !type.apply(alias.get()).equals(result)) {
            throw alias.get()
                    .wrong("'" + alias.get().text() + "' disagrees with " + key.path()
                            + ", which is the same setting; remove one of them");
        }
        return result;
    }
}
