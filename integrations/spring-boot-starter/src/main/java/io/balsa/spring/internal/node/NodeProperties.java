package io.balsa.spring.internal.node;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.StartFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/**
 * The keys of a server's configuration that an embedded node has beside those of {@link BalsaProperties}. Not a bean, since the node may
 * start before there are any; the annotation gives IDEs the names.
 *
 * @param followNodeList Whether the membership follows balsa.nodes: the leader adds and removes nodes when an edited list is rolled out.
 * @param restoreLostNodes Whether this node, while it leads, lets a node rejoin that has lost its data. Set it only where an empty data
 *     directory means that the old one is lost.
 * @param workers The names in balsa.nodes of the nodes that replicate the state, but never vote.
 * @param cap The section cap of a server's configuration, which says what the node does in a partition. Needs balsa-cap.
 * @param consistency Aliases of balsa.cap.consistency. Needs balsa-cap.
 * @param faultTolerance Aliases of keys of balsa.cap: replicas, failure-detection and recovery. Needs balsa-cap.
 * @param metadata The metadata of each node in balsa.nodes, by its name, such as n1.zone=a. Set the same on all nodes.
 */
@ConfigurationProperties("balsa")
record NodeProperties(
        @DefaultValue("false") boolean followNodeList,
        @DefaultValue("false") boolean restoreLostNodes,
        @DefaultValue Set<String> workers,
        @DefaultValue Encryption encryption,
        @DefaultValue Audit audit,
        @DefaultValue HealthCheck healthCheck,
        @DefaultValue Transactions transactions,
        @DefaultValue Map<String, String> cap,
        @DefaultValue Map<String, String> consistency,
        @DefaultValue Map<String, String> faultTolerance,
        @DefaultValue Map<String, Map<String, String>> metadata) {

    private static final Log LOG = Log.of(NodeProperties.class);

    private static final String HEALTH_CHECK_ALIAS = "balsa.network.load-balancer.health-check";

    /** The sections that make no sense within an application, each with what takes its place. */
    private static final Map<String, String> ONLY_FOR_SERVERS = Map.of(
            "balsa.http",
            "The HTTP API and the console are part of balsa serve. An application has /actuator/balsa.",
            "balsa.monitoring",
            "An embedded node reports through the application: use management.* for metrics, probes and traces, and logging.* for"
                    + " the log.");

    /** @throws StartFailure see {@link PropertyCheck#rejectMistakes} */
    static NodeProperties of(Environment environment) {
        // Before the binding, since Boot's own report would print the values, which may be keys.
        PropertyCheck.rejectMistakes(environment);
        // Environment variables are exempt: those of the command line begin with BALSA_ too.
        UnboundElementsSourceFilter isChecked = new UnboundElementsSourceFilter();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            ONLY_FOR_SERVERS.forEach((section, instead) -> {
                if (isChecked.apply(source)
                        && source.containsDescendantOf(ConfigurationPropertyName.of(section))
                                == ConfigurationPropertyState.PRESENT) {
                    LOG.warn("{} has no effect on an embedded node. Remove these properties. {}", section, instead);
                }
            });
        }
        return Binder.get(environment).bindOrCreate("balsa", NodeProperties.class);
    }

    /** Warns of sections that seem to configure an application's own calls, but can't in this one. */
    static void warnOfUnused(Environment environment) {
        PropertyCheck.warnOfUnknown(environment);
        if ("client".equalsIgnoreCase(environment.getProperty("balsa.mode"))) {
            warnIfSet(
                    environment,
                    "It configures nodes, so set it there.",
                    "balsa.cap",
                    "balsa.consistency",
                    "balsa.fault-tolerance",
                    HEALTH_CHECK_ALIAS);
        }
        if (!OptionalParts.isPresent("io.balsa.discovery.ServiceDiscovery")
                || !environment.getProperty("balsa.discovery.enabled", "true").equalsIgnoreCase("true")) {
            warnIfSet(
                    environment,
                    "It configures calls to services, which need io.balsa:balsa-discovery and balsa.discovery.enabled.",
                    "balsa.network.retry",
                    "balsa.network.load-balancer");
        }
    }

    private static void warnIfSet(Environment environment, String remedy, String... sections) {
        for (String section : sections) {
            for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
                if (source.containsDescendantOf(ConfigurationPropertyName.of(section))
                        == ConfigurationPropertyState.PRESENT) {
                    LOG.warn("{} has no effect on this application's calls. {}", section, remedy);
                    break;
                }
            }
        }
    }

    /** The keys of {@code cap} and their aliases, each with its section. */
    Map<String, String> capKeys() {
        Map<String, String> keys = new TreeMap<>();
        cap.forEach((key, value) -> keys.put("cap." + key, value));
        consistency.forEach((key, value) -> keys.put("consistency." + key, value));
        faultTolerance.forEach((key, value) -> keys.put("fault_tolerance." + key, value));
        return keys;
    }

    /**
     * Encryption of the log and the snapshots in the data directory.
     *
     * @param key The key that encrypts the data directory: 64 hexadecimal digits, or file:/path for a file that has them.
     * @param oldKeys Keys that older data still needs, in the same form.
     */
    record Encryption(String key, @DefaultValue List<String> oldKeys) {
        @Override
        public String toString() {
            return "Encryption[secret]";
        }
    }

    /**
     * The audit log.
     *
     * @param file The file of the audit log. Without it, there is none.
     * @param events Whether the audit log has changes and denied requests, or reads and renewals too.
     * @param maxFileSize The size at which the audit log is rotated, at least 1MB.
     * @param keptFiles How many rotated files of the audit log are kept, from 1 to 1000.
     */
    record Audit(
            Path file,
            @DefaultValue("changes") Events events,
            @DefaultValue("64MB") DataSize maxFileSize,
            @DefaultValue("10") int keptFiles) {
        enum Events {
            CHANGES,
            ALL
        }
    }

    /**
     * Health checks of service instances, which the node runs while it leads.
     *
     * @param enabled Whether this node checks the service instances that ask for it; true if balsa-discovery is on the class path.
     * @param interval The time between two checks of an instance.
     * @param timeout A check fails after this time without a response.
     * @param threshold How many checks in a row change the health of an instance.
     * @param path The path that an HTTP check requests.
     */
    record HealthCheck(
            Boolean enabled,
            @DefaultValue("10s") Duration interval,
            @DefaultValue("2s") Duration timeout,
            @DefaultValue("3") int threshold,
            @DefaultValue("/") String path) {
        /** Adds the values that are set under the section's alias. */
        HealthCheck withAliases(Binder binder) {
            return new HealthCheck(
                    aliased(binder, "enabled", Boolean.class, enabled),
                    aliased(binder, "interval", Duration.class, interval),
                    aliased(binder, "timeout", Duration.class, timeout),
                    aliased(binder, "threshold", Integer.class, threshold),
                    aliased(binder, "path", String.class, path));
        }

        private static <T> T aliased(Binder binder, String key, Class<T> type, T bound) {
            String name = "balsa.health-check." + key;
            String alias = HEALTH_CHECK_ALIAS + "." + key;
            T value = binder.bind(alias, type).orElse(bound);
            if (binder.bind(name, type).isBound() && !value.equals(bound)) {
                throw new StartFailure(
                        alias + " disagrees with " + name + ", which is the same setting.", "Remove one of them.");
            }
            return value;
        }
    }

    /**
     * Transactions across clusters.
     *
     * @param clusters The client addresses of other clusters, by any name. The leader finishes the transactions with them that a dead
     *     client has left. Needs balsa-transaction.
     * @param keys By the same names, a file from balsa key client for each of them that has another cluster key.
     */
    record Transactions(
            @DefaultValue Map<String, String> clusters,
            @DefaultValue Map<String, Path> keys) {}
}
