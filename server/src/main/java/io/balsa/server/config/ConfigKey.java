package io.balsa.server.config;

import java.util.Objects;
import java.util.Optional;

/**
 * The keys of the configuration file. {@code []} stands for the items of a list.
 * {@code docs/reference/configuration.md} says what each of them means.
 */
enum ConfigKey {
    CLUSTER_ID("cluster.id", ConfigType.NAME),
    CLUSTER_KEY("cluster.key", ConfigType.PATH, "`BALSA_CLUSTER_KEY`"),
    CLUSTER_JOIN("cluster.join", ConfigType.FLAG, "false"),
    CLUSTER_FOLLOW_NODE_LIST("cluster.follow_node_list", ConfigType.FLAG, "false"),
    CLUSTER_RESTORE_LOST_NODES("cluster.restore_lost_nodes", ConfigType.FLAG, "false"),
    NODE_ID("node.id", ConfigType.NAME),
    NODE_DATA_DIRECTORY("node.data_directory", ConfigType.PATH),
    NODE_BIND_ADDRESS("node.bind_address", ConfigType.HOST, "the node's address in `nodes`"),
    NODE_CLIENT_PORT("node.client_port", ConfigType.CLIENT_PORT, "7201"),
    NODE_CLIENT_ADDRESS("node.client_address", ConfigType.HOST, "the node's address in `nodes`"),
    NODES_ID("nodes[].id", ConfigType.NAME),
    NODES_ADDRESS("nodes[].address", ConfigType.HOST),
    NODES_PORT("nodes[].port", ConfigType.PEER_PORT),
    NODES_ROLE("nodes[].role", ConfigType.ROLE, "coordinator"),
    NODES_METADATA("nodes[].metadata", ConfigType.TEXTS, "none"),
    NETWORK_HEARTBEAT_INTERVAL("network.heartbeat_interval", ConfigType.DURATION, "100ms"),
    NETWORK_ELECTION_TIMEOUT("network.election_timeout", ConfigType.DURATION, "500ms"),
    NETWORK_RPC_TIMEOUT("network.rpc_timeout", ConfigType.DURATION, "2s"),
    NETWORK_MAX_CONNECTIONS("network.max_connections", ConfigType.CONNECTIONS, "as many as the heap allows"),
    RAFT_ELECTION_PRIORITY("raft.election_priority", ConfigType.PRIORITY, "100"),
    RAFT_MAX_CLOCK_DRIFT_PERCENT("raft.max_clock_drift_percent", ConfigType.PERCENT, "10"),
    RAFT_HANDOVER_TIMEOUT("raft.handover_timeout", ConfigType.DURATION, "2s"),
    RETRY_MAX_ATTEMPTS("network.retry.max_attempts", ConfigType.ATTEMPTS, "3"),
    RETRY_INITIAL_DELAY("network.retry.initial_delay", ConfigType.DELAY, "50ms"),
    RETRY_MAX_DELAY("network.retry.max_delay", ConfigType.DELAY, "2s"),
    RETRY_BACKOFF("network.retry.backoff", ConfigType.FACTOR, "2"),
    LOAD_BALANCER_STRATEGY("network.load_balancer.strategy", ConfigType.BALANCING, "round_robin"),
    LOG_STORAGE("log.storage", ConfigType.LOG_STORAGE, "segment"),
    SNAPSHOT_LOG_BYTES("snapshot.log_bytes", ConfigType.SIZE, "64MiB"),
    SNAPSHOT_LOG_ENTRIES("snapshot.log_entries", ConfigType.COUNT, "1000000"),
    SNAPSHOT_KEPT_ENTRIES("snapshot.kept_entries", ConfigType.COUNT, "10000"),
    SNAPSHOT_MAX_TRANSFER_RATE("snapshot.max_transfer_rate", ConfigType.SIZE, "64MiB"),
    STATE_MAX_BYTES("state.max_bytes", ConfigType.SIZE, "a third of the largest heap"),
    HEALTH_CHECK_ENABLED("health_check.enabled", ConfigType.FLAG, "true"),
    HEALTH_CHECK_INTERVAL("health_check.interval", ConfigType.DURATION, "10s"),
    HEALTH_CHECK_TIMEOUT("health_check.timeout", ConfigType.DURATION, "2s"),
    HEALTH_CHECK_THRESHOLD("health_check.threshold", ConfigType.CHECKS, "3"),
    HEALTH_CHECK_PATH("health_check.path", ConfigType.URL_PATH, "/"),
    AUDIT_FILE("audit.file", ConfigType.PATH, "none"),
    AUDIT_EVENTS("audit.events", ConfigType.AUDIT_EVENTS, "changes"),
    AUDIT_MAX_FILE_SIZE("audit.max_file_size", ConfigType.SIZE, "64MiB"),
    AUDIT_KEPT_FILES("audit.kept_files", ConfigType.CHECKS, "10"),
    TRANSACTIONS_CLUSTERS("transactions.clusters", ConfigType.TEXTS, "none"),
    TRANSACTIONS_KEYS("transactions.keys", ConfigType.TEXTS, "none"),
    INSECURE("insecure", ConfigType.INSECURE, "`BALSA_INSECURE`, or false"),
    TLS_CERTIFICATE("tls.certificate", ConfigType.PATH, "none"),
    TLS_KEY("tls.key", ConfigType.PATH, "none"),
    TLS_AUTHORITY("tls.authority", ConfigType.PATH, "none"),
    TLS_CLIENTS_NEED_CERTIFICATE("tls.clients_need_certificate", ConfigType.FLAG, "true"),
    TLS_NODE_NAMES("tls.node_names", ConfigType.HOSTS, "none"),
    ENCRYPTION_KEY("encryption.key", ConfigType.SECRET, "none"),
    ENCRYPTION_OLD_KEYS("encryption.old_keys", ConfigType.SECRETS, "none"),
    HTTP_ENDPOINTS("http.endpoints", ConfigType.ADDRESSES, "none"),
    HTTP_TLS("http.tls", ConfigType.FLAG, "false"),
    HTTP_ALLOWED_HOSTS("http.allowed_hosts", ConfigType.HOSTS, "none"),
    MONITORING_METRICS_ENABLED(
            "monitoring.metrics.enabled", ConfigType.FLAG, "`true` if `monitoring.metrics.endpoints` is set"),
    MONITORING_METRICS_ENDPOINTS("monitoring.metrics.endpoints", ConfigType.ADDRESSES, "127.0.0.1:7301"),
    MONITORING_METRICS_TLS("monitoring.metrics.tls", ConfigType.FLAG, "false"),
    MONITORING_METRICS_INTERVAL("monitoring.metrics.interval", ConfigType.DURATION, "1s"),
    MONITORING_TRACING_ENABLED("monitoring.tracing.enabled", ConfigType.FLAG, "false"),
    MONITORING_TRACING_SERVICE("monitoring.tracing.service", ConfigType.NAME, "balsa"),
    MONITORING_TRACING_SAMPLE("monitoring.tracing.sample", ConfigType.SHARE, "0.01"),
    MONITORING_TRACING_ENDPOINT(
            "monitoring.tracing.endpoint", ConfigType.URL, "`OTEL_EXPORTER_OTLP_ENDPOINT`, or `http://localhost:4318`"),
    MONITORING_LOGGING_LEVEL("monitoring.logging.level", ConfigType.LOG_LEVEL, "info"),
    MONITORING_LOGGING_OUTPUT("monitoring.logging.output", ConfigType.LOG_OUTPUT, "stderr"),
    MONITORING_LOGGING_TOPICS("monitoring.logging.topics", ConfigType.LOG_TOPICS, "all"),
    MONITORING_LOGGING_FORMAT("monitoring.logging.format", ConfigType.LOG_FORMAT, "text");

    private static final String REQUIRED = "";

    private final String path;
    private final ConfigType type;
    private final String defaultText;

    ConfigKey(String path, ConfigType type) {
        this(path, type, REQUIRED);
    }

    ConfigKey(String path, ConfigType type, String defaultText) {
        this.path = path;
        this.type = type;
        this.defaultText = Objects.requireNonNull(defaultText, "defaultText");
    }

    String path() {
        return path;
    }

    /** Another path for the same setting. */
    Optional<String> alias() {
        return path.startsWith("health_check.") ? Optional.of("network.load_balancer." + path) : Optional.empty();
    }

    ConfigType type() {
        return type;
    }

    boolean required() {
        return defaultText.equals(REQUIRED);
    }

    /** The default value, or a description of how it is derived. */
    String defaultText() {
        return defaultText;
    }

    /** The path of this key in one item of a list. */
    String path(int item) {
        return path.replace("[]", "[" + item + "]");
    }
}
