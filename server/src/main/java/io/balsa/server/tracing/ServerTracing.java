package io.balsa.server.tracing;

import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.server.config.ServerConfig;
import io.balsa.statemachine.tracing.NodeTracing;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The tracing of a server, if its configuration enables it. The libraries of OpenTelemetry take half a second of processor time to load, so they
 * are loaded for the first request that is traced, on a thread of their own.
 */
public final class ServerTracing implements FallibleTask, AutoCloseable {
    private static final Log LOG = Log.of(ServerTracing.class);

    private final AtomicReference<AutoCloseable> collector = new AtomicReference<>(() -> {});
    private final Optional<NodeTracing> tracing;

    private volatile Optional<String> lastFailure = Optional.empty();

    private ServerTracing(ServerConfig config) {
        tracing = config.monitoring()
                .tracing()
                .map(settings -> new NodeTracing(
                        () -> Collector.open(
                                settings,
                                config.clusterId(),
                                config.nodeId(),
                                collector::set,
                                reason -> lastFailure = reason),
                        settings.share()));
    }

    /** Begins to trace, if the configuration enables it. */
    public static ServerTracing open(ServerConfig config) {
        return new ServerTracing(config);
    }

    /** For the node; empty if it traces nothing. */
    public Optional<NodeTracing> ofNode() {
        return tracing;
    }

    @Override
    public Optional<String> failure() {
        return lastFailure.map(reason -> "can't send its traces: " + reason + "; check monitoring.tracing.endpoint");
    }

    /** Sends the last spans, for up to two seconds. */
    @Override
    public void close() {
        tracing.ifPresent(NodeTracing::close);
        try {
            collector.get().close();
        } catch (Exception e) {
            LOG.warn("the last traces could not be sent", e);
        }
    }
}
