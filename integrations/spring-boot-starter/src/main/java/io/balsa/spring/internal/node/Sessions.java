package io.balsa.spring.internal.node;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.CallTracing;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.port.NotReadyException;
import io.balsa.raft.tls.TlsFileException;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.Launch;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;

/** Opens the session of an application by its configuration. */
public final class Sessions {
    private static final Log LOG = Log.of(Sessions.class);

    private Sessions() {}

    /**
     * Opens the session, over the application's own node or over the network. Without {@code balsa.wait-for-cluster}, it opens in the
     * background.
     *
     * @throws StartFailure if the configuration is wrong, or the cluster does not answer in the time that it gives
     */
    public static Session open(
            BalsaProperties properties, Optional<CoordinationNode> node, Environment environment, CallTracing tracing) {
        if (node.isPresent()) {
            // The application may have declared the node itself.
            Launch.rejectCheckpoint();
        }
        NodeProperties.warnOfUnused(environment);
        SessionOptions options = options(properties, environment, tracing);
        Duration patience = properties.waitForCluster();
        String addresses = node.isPresent() ? "" : ClientAddresses.of(properties);
        if (node.isEmpty() && "auto".equalsIgnoreCase(environment.getProperty("balsa.mode"))) {
            UnlistedVoterCheck.run(properties, environment);
            LOG.info(
                    "balsa.node-id ({}) is not one of balsa.nodes, so this instance is a client of {}",
                    properties.nodeId(),
                    addresses);
        }
        if (patience.isZero()) {
            return open(options, node, addresses);
        }
        String wayOut = "To let the application start before its cluster answers, leave out balsa.wait-for-cluster.";
        return waiting(node, patience, wayOut, rest -> open(options.withOpenTimeout(rest), node, addresses));
    }

    /**
     * Waits for the cluster and sends it a request.
     *
     * @param wayOut how to start the application without the cluster
     * @param request gets the time that is left
     * @throws StartFailure if the cluster does not answer in time, or refuses the application
     */
    public static <T> T waiting(
            Optional<CoordinationNode> node, Duration patience, String wayOut, Function<Duration, T> request) {
        long beganNanos = System.nanoTime();
        try {
            node.ifPresent(own -> own.awaitReady(patience));
            return request.apply(Durations.atLeastOneMilli(patience.minusNanos(System.nanoTime() - beganNanos)));
        } catch (NotReadyException e) {
            throw noAnswer(patience, e.getMessage(), wayOut, e);
        } catch (AccessDeniedException e) {
            throw new StartFailure(
                    "The cluster refuses this application: " + e.reason() + ".",
                    "Correct balsa.user and balsa.password, or balsa.token. An administrator can see the users and their roles by"
                            + " `balsa user`.",
                    e);
        } catch (RequestException e) {
            throw noAnswer(patience, e.reason(), wayOut, e);
        }
    }

    private static Session open(SessionOptions options, Optional<CoordinationNode> node, String addresses) {
        return withFiles(
                () -> node.map(own -> own.openSession(options)).orElseGet(() -> Session.connect(addresses, options)));
    }

    /** Makes a client that needs no session, over the application's own node or over the network. It does not wait for a connection. */
    public static StateClient client(
            BalsaProperties properties, Optional<CoordinationNode> node, Environment environment) {
        SessionOptions options = options(properties, environment, CallTracing.NONE);
        return withFiles(() -> node.map(own -> own.withoutSession(options))
                .orElseGet(() -> StateClient.connect(ClientAddresses.of(properties), options)));
    }

    private static <T> T withFiles(Supplier<T> connection) {
        try {
            return connection.get();
        } catch (TlsFileException e) {
            throw new StartFailure(
                    "A file of balsa.cluster.key or balsa.tls can't be used: " + e.getMessage() + ".",
                    "Correct the file or its name.",
                    e);
        }
    }

    private static StartFailure noAnswer(Duration patience, String reason, String wayOut, RuntimeException cause) {
        return new StartFailure(
                "The cluster did not answer within " + DurationStyle.SIMPLE.print(patience) + ": " + reason + ".",
                "Start the other nodes, and see that balsa.nodes has their addresses. " + wayOut,
                cause);
    }

    private static SessionOptions options(BalsaProperties properties, Environment environment, CallTracing tracing) {
        PropertyCheck.rejectMistakes(environment);
        BalsaProperties.Session session = properties.session();
        SessionOptions.Builder options = SessionOptions.builder()
                .ttl(session.ttl())
                .requestTimeout(session.requestTimeout())
                .clientName(clientName(session, environment))
                .tracing(tracing)
                .openInBackground(properties.waitForCluster().isZero());
        // The cluster of balsa serve --dev is called dev, and listens only on the loopback address.
        if (Binder.get(environment).bind("balsa.cluster-id", String.class).isBound()
                || !ClientAddresses.areLoopback(properties)) {
            options.clusterId(properties.clusterId());
        }
        // The stand-in of a training run has no key, and the build may have none either.
        if (properties.mode() == BalsaProperties.Mode.CLIENT || !Launch.isTrainingRun(environment)) {
            TlsProperties.of(properties, Binder.get(environment)).ifPresent(options::tls);
        }
        UserProperties.of(properties).ifPresent(options::credentials);
        return options.build();
    }

    private static String clientName(BalsaProperties.Session session, Environment environment) {
        if (session.clientName() != null) {
            return session.clientName();
        }
        String process = SessionOptions.defaults().clientName();
        String application = environment.getProperty("spring.application.name", "");
        return application.isBlank() ? process : application + " " + process;
    }
}
