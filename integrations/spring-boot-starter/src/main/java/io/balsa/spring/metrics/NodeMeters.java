package io.balsa.spring.metrics;

import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.node.NodeMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The meters of the application's own node: those of {@link NodeMetrics}, which are removed when it closes. */
public final class NodeMeters implements MeterBinder {
    private final NodeMetrics metrics;

    /** @param node not closed with the meters */
    public NodeMeters(CoordinationNode node) {
        this.metrics = new NodeMetrics(node);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        metrics.bindTo(registry);
    }
}
