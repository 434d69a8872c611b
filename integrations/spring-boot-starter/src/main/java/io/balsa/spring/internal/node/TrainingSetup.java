package io.balsa.spring.internal.node;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.Launch;
import io.balsa.spring.internal.startup.StartFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Overrides the properties that a training run can't have, since it is part of a build; see {@link
 * Launch#isTrainingRun}. A client stays one, but does not wait, and a node in memory that lists no other node starts as
 * configured. Any other application gets the stand-in of {@link EmbeddedNode}. So do those two if they lack their
 * addresses or secrets, since they must not start without them.
 */
final class TrainingSetup implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    private static final Log LOG = Log.of(TrainingSetup.class);

    private static final String SOURCE = "Balsa's training run";
    private static final String NODE_ID = "training";

    /** The stand-in picks its own port. The session must not wait, since the application may declare its own node. */
    private static final Map<String, Object> OF_STAND_IN = Map.ofEntries(
            Map.entry("balsa.mode", "embedded"),
            Map.entry("balsa.cluster-id", "balsa"),
            Map.entry("balsa.node-id", NODE_ID),
            Map.entry("balsa.nodes", NODE_ID + "=127.0.0.1:1"),
            Map.entry("balsa.wait-for-cluster", "0s"));

    private static final Map<String, Object> OF_CLIENT = Map.of("balsa.wait-for-cluster", "0s");

    /** After the configuration files are read, and before the imports from Balsa are. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 12;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        ConfigurableEnvironment environment = event.getEnvironment();
        if (!Launch.isTrainingRun(environment) || !environment.getProperty("balsa.enabled", Boolean.class, true)) {
            return;
        }
        // Placeholders of the application may refer to the ID, even in a client.
        environment
                .getPropertySources()
                .addLast(new MapPropertySource(SOURCE + " (defaults)", Map.of("balsa.node-id", NODE_ID)));
        Optional<BalsaProperties> real = propertiesOfRealStart(Binder.get(environment));
        if (real.filter(TrainingSetup::isLoneNodeInMemory).isPresent()) {
            environment.getPropertySources().addFirst(new MapPropertySource(SOURCE, Map.of(Launch.REDIRECT, false)));
            return;
        }
        boolean isClient = real.isPresent();
        environment.getPropertySources().addFirst(new MapPropertySource(SOURCE, isClient ? OF_CLIENT : OF_STAND_IN));
        if (isClient) {
            // Logging is not set up before the bootstrap context closes.
            event.getBootstrapContext()
                    .addCloseListener(
                            _ -> announce("the client does not wait for its cluster, and its imports are optional"));
        }
    }

    /** Such a node has no data and no peers, so its locks mean as much in a build as in any other run. */
    private static boolean isLoneNodeInMemory(BalsaProperties properties) {
        return properties.mode() == BalsaProperties.Mode.EMBEDDED
                && properties.inMemory()
                && !properties.join()
                && List.copyOf(properties.nodes().keySet()).equals(List.of(properties.nodeId()));
    }

    /** Empty if the application needs the stand-in. */
    static Optional<BalsaProperties> propertiesOfRealStart(Binder binder) {
        try {
            BalsaProperties properties = binder.bindOrCreate(
                    "balsa", Bindable.of(BalsaProperties.class), new ClusterNodesText(BindHandler.DEFAULT));
            String addresses;
            if (properties.mode() == BalsaProperties.Mode.CLIENT) {
                addresses = ClientAddresses.of(properties);
            } else if (isLoneNodeInMemory(properties)) {
                addresses = String.join(",", properties.nodes().values()) + properties.bindAddress();
                EncryptionProperties.of(binder.bindOrCreate("balsa.encryption", NodeProperties.Encryption.class));
            } else {
                return Optional.empty();
            }
            TlsProperties.of(properties, binder);
            UserProperties.of(properties);
            BalsaProperties.Tls tls = properties.tls();
            Path key = binder.bind("balsa.cluster.key", Path.class).orElse(null);
            boolean isComplete = Stream.of(key, tls.authority(), tls.certificate(), tls.key())
                            .filter(Objects::nonNull)
                            .allMatch(Files::isReadable)
                    // The binder leaves the placeholder of a variable that is not set.
                    && Stream.of(
                                    addresses,
                                    properties.clusterId(),
                                    properties.user(),
                                    properties.password(),
                                    properties.token())
                            .noneMatch(text -> text != null && text.matches(".*\\$\\{.+}.*"));
            return isComplete ? Optional.of(properties) : Optional.empty();
        } catch (StartFailure | BindException _) {
            // The real start reports it, if it is a mistake.
            return Optional.empty();
        }
    }

    /** Logs what this run does differently from a real start. */
    static void announce(String difference) {
        LOG.info(
                "this is a training run (spring.context.exit=onRefresh), so {}; to start as configured, set {}=false",
                difference,
                Launch.REDIRECT);
        // Spring halts the JVM, which runs no hook that would write the line.
        Log.queue().flush();
    }
}
