package io.balsa.spring.internal.node;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptionException;
import io.balsa.cap.CapOptions;
import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.discovery.health.HealthChecker;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.transaction.groups.LeftTransactions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** The parts of an embedded node that are in optional artifacts. Each has a class of its own, which is loaded only if it is used. */
final class OptionalParts {
    private static final Log LOG = Log.of(OptionalParts.class);

    /** A part that is configured, and starts after its node. */
    @FunctionalInterface
    interface Part {
        /** Starts the part, and returns what stops it. */
        Runnable start(CoordinationNode node);
    }

    private OptionalParts() {}

    static Optional<Part> healthChecks(NodeProperties.HealthCheck check, String listenHost) {
        String type = "io.balsa.discovery.health.HealthChecker";
        if (Boolean.TRUE.equals(check.enabled())) {
            return ifPresent(type, "balsa.health-check", "balsa-discovery", () -> Checks.part(check, listenHost));
        }
        return isPresent(type) ? Optional.of(Checks.part(check, listenHost)) : Optional.empty();
    }

    static Optional<Part> transactions(NodeProperties.Transactions others, Optional<TlsOptions> tls) {
        if (others.clusters().isEmpty() && others.keys().isEmpty()) {
            return Optional.empty();
        }
        return ifPresent(
                "io.balsa.transaction.groups.Finisher",
                "balsa.transactions",
                "balsa-transaction",
                () -> Transactions.part(others, tls));
    }

    /** Also puts the checks of {@code cap} before the node's service. */
    static Optional<Part> cap(Map<String, String> properties, CoordinationNode.Builder node, int listedNodes) {
        if (properties.isEmpty()) {
            return Optional.empty();
        }
        String sections = properties.keySet().stream()
                .map(key -> "balsa." + key.substring(0, key.indexOf('.')))
                .distinct()
                .collect(Collectors.joining(" with "));
        return ifPresent(
                "io.balsa.cap.CapOptions", sections, "balsa-cap", () -> Cap.part(properties, node, listedNodes));
    }

    static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, OptionalParts.class.getClassLoader());
    }

    private static Optional<Part> ifPresent(String type, String section, String artifact, Supplier<Part> part) {
        if (isPresent(type)) {
            return Optional.of(part.get());
        }
        LOG.warn("{} has no effect. Add the dependency io.balsa:{}, or remove these properties.", section, artifact);
        return Optional.empty();
    }

    private static final class Checks {
        static Part part(NodeProperties.HealthCheck check, String listenHost) {
            HealthCheckConfig defaults;
            try {
                defaults = new HealthCheckConfig(
                        HealthCheckConfig.defaults().kind(),
                        check.interval(),
                        check.timeout(),
                        check.threshold(),
                        check.path());
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("balsa.health-check." + e.getMessage(), e);
            }
            return node -> {
                // Without services it needs no session, whose renewals would write to the log of an idle cluster.
                BooleanSupplier isLeading =
                        () -> node.hasServices() && node.status().role() == Role.LEADER;
                HealthChecker checker = Boolean.FALSE.equals(check.enabled())
                        ? HealthChecker.startWithoutChecks(node::openSession, isLeading)
                        : HealthChecker.start(listenHost, node::openSession, isLeading, defaults);
                node.services().register(FallibleTask.PREFIX + "health checks", (FallibleTask) checker::failure);
                return checker::close;
            };
        }
    }

    private static final class Transactions {
        static Part part(NodeProperties.Transactions others, Optional<TlsOptions> tls) {
            return node -> {
                try {
                    return LeftTransactions.start(node, others.clusters(), tls, others.keys())::close;
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException("balsa." + e.getMessage(), e);
                }
            };
        }
    }

    private static final class Cap {
        static Part part(Map<String, String> properties, CoordinationNode.Builder builder, int listedNodes) {
            Map<String, String> texts = new HashMap<>();
            properties.forEach((name, value) -> texts.put(pathOf(name), value));
            CapStart cap = new CapStart(Optional.of(options(texts)), texts.keySet());
            CoordinationNodeAccess.clientService(builder, cap::before);
            return node -> {
                try {
                    cap.begin(node, listedNodes);
                } catch (RuntimeException e) {
                    cap.close();
                    throw e;
                }
                return cap::close;
            };
        }

        private static CapOptions options(Map<String, String> texts) {
            try {
                CapOptions options = CapOptions.read(texts);
                if (options.availability().degradation().strategy() == DegradationStrategy.FALLBACK) {
                    throw new IllegalArgumentException("balsa." + CapKey.DEGRADATION_STRATEGY.path()
                            + ": 'fallback' needs a second backend, which only code can register (CapSession); expected cache_only or"
                            + " read_replica");
                }
                return options;
            } catch (CapOptionException e) {
                throw new IllegalArgumentException("balsa." + e.key() + ": " + e.problem(), e);
            }
        }

        /** The server's spelling of a name that has dashes or camel case, or comes from an environment variable. */
        private static String pathOf(String name) {
            return Arrays.stream(CapKey.values())
                    .flatMap(key -> Stream.concat(Stream.of(key.path()), key.aliases().stream()))
                    .filter(path -> letters(path).equals(letters(name)))
                    .findFirst()
                    .orElse(name);
        }

        private static String letters(String name) {
            return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
        }
    }
}
