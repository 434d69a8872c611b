package io.balsa.statemachine.tracing;

import io.balsa.statemachine.internal.tracing.NodeTracer;
import io.balsa.statemachine.internal.tracing.NodeTracingAccess;
import io.opentelemetry.api.OpenTelemetry;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Adds the work of nodes to the traces of their clients, by OpenTelemetry. {@code docs/operations/monitoring.md}
 * describes the spans.
 *
 * <pre>{@code
 * CoordinationNode.builder("a").tracing(new NodeTracing(openTelemetry))…
 * }</pre>
 *
 * <p>The node only notes the times of a traced request. A thread of this object makes the spans after the request was answered, so the
 * application's processor of spans can't delay the node. If that thread lags behind, spans are dropped. The thread ends when there is nothing
 * to do. Thread-safe.
 */
public final class NodeTracing implements AutoCloseable {
    static {
        NodeTracingAccess.install(front -> front.tracer);
    }

    private final NodeTracer tracer;

    /**
     * Traces the requests that a client has sent in a sampled span.
     *
     * @param openTelemetry not closed by this object
     */
    public NodeTracing(OpenTelemetry openTelemetry) {
        this(() -> openTelemetry, 0);
    }

    /**
     * Also traces some of the other requests.
     *
     * @param openTelemetry called once, for the first request that is traced, on the thread of this object
     * @param share of the requests that come without a span, from 0 to 1
     */
    public NodeTracing(Supplier<OpenTelemetry> openTelemetry, double share) {
        tracer = new NodeTracer(openTelemetry, share);
    }

    /** Why tracing has stopped, for the node's warning. Never blocks. */
    public Optional<String> failure() {
        return tracer.failure();
    }

    /** Ends tracing. Waits up to a second until the last spans are made. */
    @Override
    public void close() {
        tracer.close();
    }
}
