package io.balsa.server.config;

import io.balsa.raft.internal.peers.HostAndPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * How a node can be observed.
 *
 * @param endpoints where the node answers probes and serves its metrics by HTTP; empty if it does not
 * @param endpointsKey the key by which the file names the endpoints, for errors
 * @param interval the shortest time from one measurement to the next
 * @param usesTls whether the endpoints take only TLS, with the certificate of the node
 * @param tracing empty if it traces nothing
 * @param allowedHosts further host names that requests to the endpoints may have, such as those of a reverse proxy
 */
public record MonitoringConfig(
        List<HostAndPort> endpoints,
        String endpointsKey,
        Duration interval,
        boolean usesTls,
        LoggingConfig logging,
        Optional<TracingConfig> tracing,
        List<String> allowedHosts) {
    public MonitoringConfig {
        allowedHosts = List.copyOf(allowedHosts);
        endpoints = List.copyOf(endpoints);
    }

    public MonitoringConfig(
            List<HostAndPort> endpoints,
            Duration interval,
            boolean usesTls,
            LoggingConfig logging,
            Optional<TracingConfig> tracing) {
        this(endpoints, ConfigKey.MONITORING_METRICS_ENDPOINTS.path(), interval, usesTls, logging, tracing, List.of());
    }

    /** Only an HTTP port, in plain text. */
    public static MonitoringConfig of(List<HostAndPort> endpoints, Duration interval) {
        return new MonitoringConfig(endpoints, interval, false, LoggingConfig.defaults(), Optional.empty());
    }

    static MonitoringConfig read(ConfigTree tree) {
        ConfigKey endpointsKey = endpointsKey(tree);
        return new MonitoringConfig(
                readEndpoints(tree, endpointsKey),
                endpointsKey.path(),
                ServerConfig.withDefault(tree, ConfigKey.MONITORING_METRICS_INTERVAL, ConfigValue::duration),
                ServerConfig.withDefault(tree, tlsKey(tree), ConfigValue::flag),
                LoggingConfig.read(tree),
                TracingConfig.read(tree),
                tree.list(ConfigKey.HTTP_ALLOWED_HOSTS.path()).stream()
                        .map(ConfigValue::host)
                        .toList());
    }

    private static ConfigKey endpointsKey(ConfigTree tree) {
        // With both, it would be unclear whether the older key turns off the port or only its metrics.
        chosen(tree, ConfigKey.HTTP_ENDPOINTS, ConfigKey.MONITORING_METRICS_ENABLED);
        return chosen(tree, ConfigKey.HTTP_ENDPOINTS, ConfigKey.MONITORING_METRICS_ENDPOINTS);
    }

    static ConfigKey tlsKey(ConfigTree tree) {
        return chosen(tree, ConfigKey.HTTP_TLS, ConfigKey.MONITORING_METRICS_TLS);
    }

    /** The key if the file has it, and otherwise the older key for the same setting. */
    private static ConfigKey chosen(ConfigTree tree, ConfigKey key, ConfigKey older) {
        if (first(tree, key).isEmpty()) {
            return older;
        }
        first(tree, older).ifPresent(value -> {
            throw ConfigException.at(
                    tree.file(), value.line(), older.path() + ": " + key.path() + " replaces this key; remove it");
        });
        return key;
    }

    private static Optional<ConfigValue> first(ConfigTree tree, ConfigKey key) {
        return tree.value(key.path()).or(() -> tree.list(key.path()).stream().findFirst());
    }

    private static List<HostAndPort> readEndpoints(ConfigTree tree, ConfigKey key) {
        List<ConfigValue> endpoints = tree.list(key.path());
        List<HostAndPort> addresses =
                endpoints.stream().map(ConfigValue::listenAddress).toList();
        boolean isEnabled = tree.value(ConfigKey.MONITORING_METRICS_ENABLED.path())
                .map(ConfigValue::flag)
                .orElse(!endpoints.isEmpty());
        if (!isEnabled) {
            if (tree.value(ConfigKey.MONITORING_METRICS_ENABLED.path()).isEmpty()) {
                tree.warn(
                        ConfigKey.MONITORING_METRICS_INTERVAL.path(),
                        "has no effect, since no port serves the metrics; set http.endpoints");
            }
            return List.of();
        }
        return addresses.isEmpty()
                ? List.of(HostAndPort.parse(ConfigKey.MONITORING_METRICS_ENDPOINTS.defaultText()))
                : addresses;
    }
}
