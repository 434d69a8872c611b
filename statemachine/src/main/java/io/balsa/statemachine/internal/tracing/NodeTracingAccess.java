package io.balsa.statemachine.internal.tracing;

import io.balsa.statemachine.tracing.NodeTracing;
import java.util.function.Function;

/**
 * Gives a node the engine behind a {@link NodeTracing}. The static initializer of that class installs the function, so
 * it is there before any instance exists.
 */
public final class NodeTracingAccess {
    private static volatile Function<NodeTracing, NodeTracer> tracer;

    private NodeTracingAccess() {}

    /** Only {@link NodeTracing} calls this. */
    public static void install(Function<NodeTracing, NodeTracer> newTracer) {
        tracer = newTracer;
    }

    public static NodeTracer tracer(NodeTracing tracing) {
        return tracer.apply(tracing);
    }
}
