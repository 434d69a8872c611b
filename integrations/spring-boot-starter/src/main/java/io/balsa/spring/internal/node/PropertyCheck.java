package io.balsa.spring.internal.node;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.internal.startup.StartFailure;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds the properties that Spring Boot would ignore or misread in silence. No message has the value of an unknown
 * property, which may be a secret. The names are listed here, since the classes of some need optional modules; a test
 * compares them with the metadata.
 */
final class PropertyCheck {
    private static final Log LOG = Log.of(PropertyCheck.class);
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("balsa");

    static final List<ConfigurationPropertyName> DURATIONS = names(
            """
            advice.fence-wait discovery.drain-time discovery.health-interval health-check.interval health-check.timeout
            integration.lock-ttl leadership.ttl network.election-timeout network.heartbeat-interval network.rpc-timeout
            network.load-balancer.health-check.interval network.load-balancer.health-check.timeout
            network.retry.initial-delay network.retry.max-delay raft.handover-timeout session.request-timeout
            session.ttl wait-for-cluster
            """);

    private static final List<ConfigurationPropertyName> VALUES = names(
            """
            advice.fence-termination advice.futures-on-calling-thread advice.order advice.refresh-entities
            audit.events audit.file audit.kept-files audit.max-file-size bind-address client-address client-port
            cluster cluster-id cluster.key data-directory discovery.enabled discovery.health-group
            discovery.heartbeat-events discovery.host discovery.instance-id discovery.order discovery.port
            discovery.register discovery.saved-lists enabled encryption.key follow-node-list health-check.enabled
            health-check.path health-check.threshold in-memory insecure integration.key-prefix join log.storage mode
            network.load-balancer.health-check.enabled network.load-balancer.health-check.path
            network.load-balancer.health-check.threshold network.load-balancer.strategy network.max-connections
            node-id password raft.election-priority raft.max-clock-drift-percent restore-lost-nodes
            session.client-name snapshot.kept-entries snapshot.log-bytes snapshot.log-entries
            snapshot.max-transfer-rate state.max-bytes testing.redirect tls.authority tls.certificate
            tls.clients-need-certificate tls.key token user
            """);

    /** Maps and lists, the sections that other code checks, and Balsa's system properties. */
    private static final List<ConfigurationPropertyName> SECTIONS = names(
            """
            discovery.filters discovery.metadata encryption.old-keys metadata nodes tls.node-names
            transactions.clusters transactions.keys workers
            cap consistency fault-tolerance http monitoring network.retry
            example jar jvm.flags log.direct seed simulation test
            """);

    /** A mistake in one of these would leave data unprotected, changes unrecorded, or the node in another cluster. */
    private static final Map<String, String> STRICT = Map.of(
            "balsa.tls",
            "TLS is on if its files are set: balsa.tls.certificate, balsa.tls.key and balsa.tls.authority.",
            "balsa.cluster",
            "That section has only balsa.cluster.key. The cluster's name is balsa.cluster-id, and its other keys drop"
                    + " the word cluster.",
            "balsa.encryption",
            "That section has key and old-keys.",
            "balsa.audit",
            "That section has file, events, max-file-size and kept-files.");

    /** The command line's variable, which may be set for it in the application's shell. */
    private static final ConfigurationPropertyName CA_VARIABLE = ConfigurationPropertyName.of("balsa.tls.ca");

    private static final Pattern WITHOUT_UNIT = Pattern.compile("[+-]?0*[1-9]\\d*");

    private PropertyCheck() {}

    private static List<ConfigurationPropertyName> names(String text) {
        return Stream.of(text.strip().split("\\s+")).map(ROOT::append).toList();
    }

    /** @throws StartFailure if a time has no unit, or a strict section has an unknown name */
    static void rejectMistakes(Environment environment) {
        Binder binder = Binder.get(environment);
        for (ConfigurationPropertyName name : DURATIONS) {
            String value = binder.bind(name.toString(), Object.class)
                    .orElse("")
                    .toString()
                    .strip();
            if (WITHOUT_UNIT.matcher(value).matches()) {
                throw new StartFailure(
                        name + " is " + value + ", without a unit.", "Write " + value + "s or " + value + "ms.");
            }
        }
        Set<ConfigurationPropertyName> unknown = unknown(environment, false);
        // Applications may have variables of their own for placeholders, so only those count that have failed to turn
        // TLS on.
        if (Stream.of("balsa.tls.authority", "balsa.cluster.key")
                .noneMatch(name -> binder.bind(name, Object.class).isBound())) {
            unknown(environment, true).stream()
                    .filter(name -> CA_VARIABLE.getParent().isParentOf(name) && !name.equals(CA_VARIABLE))
                    .forEach(unknown::add);
        }
        for (ConfigurationPropertyName name : unknown) {
            STRICT.forEach((section, hint) -> {
                if (isWithin(name, ConfigurationPropertyName.of(section))) {
                    throw new StartFailure(
                            "Balsa has no property " + name + ".", "Correct its name, or remove it. " + hint);
                }
            });
        }
    }

    /** Environment variables are exempt: those of the command line begin with {@code BALSA_} too. */
    static void warnOfUnknown(Environment environment) {
        unknown(environment, false)
                .forEach(name -> LOG.warn("Balsa has no property {}. Correct its name, or remove it.", name));
    }

    private static Set<ConfigurationPropertyName> unknown(Environment environment, boolean ofVariables) {
        Set<ConfigurationPropertyName> unknown = new TreeSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names
                    && (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource) == ofVariables) {
                names.stream()
                        .filter(name -> ROOT.isAncestorOf(name) && !isKnown(name))
                        .forEach(unknown::add);
            }
        }
        return unknown;
    }

    static boolean isKnown(ConfigurationPropertyName name) {
        return VALUES.contains(name)
                || DURATIONS.contains(name)
                || SECTIONS.stream().anyMatch(section -> isWithin(name, section));
    }

    private static boolean isWithin(ConfigurationPropertyName name, ConfigurationPropertyName section) {
        return section.equals(name) || section.isAncestorOf(name);
    }
}
