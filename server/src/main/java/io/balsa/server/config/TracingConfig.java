package io.balsa.server.config;

import java.net.URI;
import java.util.Optional;

/**
 * How a node traces requests.
 *
 * @param service the name of the service in the traces
 * @param share how many of the requests that come without a span are traced, from 0 to 1
 * @param endpoint the collector; empty for the one that the environment names
 */
public record TracingConfig(String service, double share, Optional<URI> endpoint) {
    /** Empty if the node traces nothing. */
    static Optional<TracingConfig> read(ConfigTree tree) {
        TracingConfig config = new TracingConfig(
                ServerConfig.withDefault(tree, ConfigKey.MONITORING_TRACING_SERVICE, ConfigValue::name),
                ServerConfig.withDefault(tree, ConfigKey.MONITORING_TRACING_SAMPLE, ConfigValue::share),
                tree.value(ConfigKey.MONITORING_TRACING_ENDPOINT.path()).map(ConfigValue::url));
        if (tree.value(ConfigKey.MONITORING_TRACING_ENABLED.path()).isEmpty()) {
            for (String path : tree.textsBelow("monitoring.tracing").keySet()) {
                tree.warn(path, "has no effect, since tracing is off by default; set monitoring.tracing.enabled");
            }
        }
        return ServerConfig.withDefault(tree, ConfigKey.MONITORING_TRACING_ENABLED, ConfigValue::flag)
                ? Optional.of(config)
                : Optional.empty();
    }
}
