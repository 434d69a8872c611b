package io.balsa.server.command.serve;

import ch.qos.logback.classic.Level;
import io.balsa.cap.internal.service.CapStart;
import io.balsa.discovery.health.HealthChecker;
import io.balsa.raft.internal.base.heap.HaltReason;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.port.Exclusion;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.config.ServerConfig;
import io.balsa.server.events.OpenAccessNotice;
import io.balsa.server.http.Monitoring;
import io.balsa.server.json.JsonObject;
import io.balsa.server.node.HealthChecks;
import io.balsa.server.node.NodeStart;
import io.balsa.server.node.ServerLog;
import io.balsa.server.node.ServiceManager;
import io.balsa.server.tracing.ServerTracing;
import io.balsa.statemachine.access.AuditLog;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.transaction.groups.LeftTransactions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code serve}: runs one node of a cluster until it gets a signal, or halts. */
@Command(
        name = "serve",
        description = {
            "Run a cluster node until SIGTERM or SIGINT.",
            "Needs --config, or --dev for a single development node.",
            "Prints one line to standard output when the node is ready, and logs to standard error. "
                    + "Prints another line if the node is removed from the cluster or rejected by its peers. Such a"
                    + " node keeps running without affecting the cluster, so that `balsa status` can report it."
        })
public final class ServeCommand implements Callable<Integer> {
    private static final Log LOG = Log.of(ServeCommand.class);
    private static final Duration STOP_TIME = Duration.ofSeconds(10);

    /** The levels of the log. */
    enum LogLevel {
        ERROR,
        WARN,
        INFO,
        DEBUG
    }

    @Mixin
    private NodeOptions options;

    @Option(
            names = "--log-level",
            paramLabel = "LEVEL",
            defaultValue = "${env:BALSA_LOG_LEVEL:-info}",
            description = "error, warn, info or debug. Default: $BALSA_LOG_LEVEL, or info.")
    private LogLevel logLevel;

    @Option(
            names = {"--unsafe-found-without", "--unsafe-bootstrap-without"},
            paramLabel = "NODE",
            description = "Bootstrap a new cluster without an initial member that will never start. Repeatable; pass it"
                    + " to all other nodes. Dangerous: if that node has data of this cluster, or runs elsewhere "
                    + "with other nodes, this creates a second, empty cluster (split brain). Ignored once a node "
                    + "has data.")
    private List<String> absentFounders = List.of();

    @Mixin
    private Output output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        try {
            return serve();
        } catch (CommandFailure failure) {
            throw options.explained(failure);
        } catch (RuntimeException | Error failure) {
            if (HaltReason.isFullHeap(failure)) {
                throw new CommandFailure(ExitCode.NODE_HALTED, "the node halted: " + HaltReason.of(failure), failure);
            }
            throw failure;
        } finally {
            options.close();
        }
    }

    @SuppressWarnings("try") // the resources are only used by being open
    private int serve() throws InterruptedException {
        long beganNanos = System.nanoTime();
        ServerConfig config = options.config(output);
        setLog(config.monitoring());
        CollectorWarning.logIfSerial();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        try (Signals signals = Signals.handle(signal -> stop(stopped, signal));
                Monitoring monitoring = NodeStart.openMonitoring(config);
                AuditLog audit = NodeStart.openAuditLog(config);
                ServerTracing tracing = ServerTracing.open(config);
                CapStart cap = new CapStart(config.cap(), config.capKeys())) {
            CoordinationNode node = NodeStart.start(config, absentFounders, cap, audit, tracing.ofNode());
            try {
                node.services().register(FallibleTask.PREFIX + "trace export", tracing);
                NodeStart.beginCap(config, cap, node);
                // Only now, or the node could be ready before it knows that it lacks the maps.
                monitoring.show(node);
                printReady(config, node, monitoring, Duration.ofNanos(System.nanoTime() - beganNanos));
                ServiceManager.ready(
                        System.getenv(ServiceManager.SOCKET),
                        "node " + config.nodeId() + " takes clients at " + node.clientAddress());
                // After the line above, also if the exclusion was known before.
                tellExclusion(config, node);
                OpenAccessNotice.logWhenKnown(node);
                try (HealthChecker checks = HealthChecks.start(config, node);
                        LeftTransactions left = NodeStart.finishTransactions(config, node)) {
                    CompletableFuture.anyOf(stopped, node.halted(), mustStartAgain(node))
                            .get();
                }
            } catch (ExecutionException e) {
                throw halted(config, e);
            } finally {
                closeInTime(node);
            }
            if (stopped.isDone() || !node.mustStartAgain()) {
                LOG.info("node {} has stopped", config.nodeId());
                return ExitCode.OK.code();
            }
            LOG.info("node {} has no data and starts again, to wait until it is let back in", config.nodeId());
        }
        return serve();
    }

    /** Completed when the node must be started again; see {@link CoordinationNode#mustStartAgain}. */
    private static CompletableFuture<Exclusion> mustStartAgain(CoordinationNode node) {
        return node.excluded()
                .thenCompose(why ->
                        node.mustStartAgain() ? CompletableFuture.completedFuture(why) : new CompletableFuture<>());
    }

    private static void stop(CompletableFuture<Void> stopped, Signals.Signal signal) {
        if (!stopped.complete(null)) {
            // A second signal asks to stop at once.
            Log.queue().flush();
            Runtime.getRuntime().halt(signal.exitCode());
        }
    }

    private void printReady(ServerConfig config, CoordinationNode node, Monitoring monitoring, Duration time) {
        JsonObject json = new JsonObject()
                .with("event", "ready")
                .with("node", config.nodeId())
                .with("cluster", config.clusterId())
                .with("peerAddress", config.self().endpoint())
                .with("clientAddress", node.clientAddress())
                .with("millis", time.toMillis());
        String line = String.format(
                Locale.ROOT,
                "ready: node %s of cluster %s, peers at %s, clients at %s, after %d ms",
                config.nodeId(),
                config.clusterId(),
                config.self().endpoint(),
                node.clientAddress(),
                time.toMillis());
        if (!options.isDev()) {
            output.print(json, line);
            return;
        }
        String console = "http://" + monitoring.addresses().get(0) + "/";
        output.print(
                json.with("console", console)
                        .with("dataDirectory", config.dataDirectory().toString()),
                List.of(
                        line,
                        "console and HTTP API: " + console,
                        options.isTemporary()
                                ? "development mode: the data is deleted when the node stops; --data-directory keeps it"
                                : "development mode: the data is in " + config.dataDirectory()));
    }

    /** Prints why the node takes no part in its cluster, as soon as that is known. */
    private void tellExclusion(ServerConfig config, CoordinationNode node) {
        if (node.id().isOnNewDisk()) {
            node.status()
                    .exclusion()
                    .filter(why -> why.reason() == Exclusion.Reason.WAITING)
                    .ifPresent(waiting -> printExcluded(config, waiting));
        }
        CompletableFuture<Void> unused = node.excluded().thenAccept(exclusion -> {
            // If the node starts again, it then says for what it waits.
            if (!node.mustStartAgain()) {
                printExcluded(config, exclusion);
            }
        });
    }

    private void printExcluded(ServerConfig config, Exclusion exclusion) {
        String event = exclusion.reason().name().toLowerCase(Locale.ROOT);
        Map<String, Object> json = new JsonObject()
                .with("event", event)
                .with("node", config.nodeId())
                .with("cluster", config.clusterId())
                .with("detail", exclusion.detail());
        output.print(json, event + ": " + exclusion.detail());
    }

    /**
     * Closes the node for a limited time. A node that hangs must not delay the end of the process, and all that it acknowledged
     * is durable.
     */
    private static void closeInTime(CoordinationNode node) throws InterruptedException {
        Thread closing = new Thread(node::close, "balsa-close");
        closing.setDaemon(true);
        closing.start();
        closing.join(STOP_TIME.toMillis());
        if (closing.isAlive()) {
            LOG.warn(
                    "the node did not close within {} s, so the process ends without waiting; acknowledged entries "
                            + "are durable",
                    STOP_TIME.toSeconds());
        }
    }

    private void setLog(MonitoringConfig config) {
        boolean isTyped = spec.commandLine().getParseResult().hasMatchedOption("--log-level")
                || System.getenv("BALSA_LOG_LEVEL") != null;
        ServerLog.set(
                config.logging(),
                Level.toLevel(
                        isTyped ? logLevel.name() : config.logging().level().orElse(logLevel.name())));
    }

    private static CommandFailure halted(ServerConfig config, ExecutionException failure) {
        Optional<NewerDataException> newer = NewerDataException.in(failure);
        return new CommandFailure(
                newer.isPresent() ? ExitCode.DATA_NEWER : ExitCode.NODE_HALTED,
                "node " + config.nodeId() + " halted: "
                        + HaltReason.of(newer.isPresent() ? newer.get() : failure.getCause()),
                failure);
    }
}
