package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.internal.port.RaftService;
import io.balsa.statemachine.internal.node.PartsService;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Gives Balsa's other packages what lies behind a {@link CoordinationNode} and its builder. The static initializer of
 * {@code CoordinationNode} installs the functions, so they are there before any node or builder exists.
 */
public final class CoordinationNodeAccess {
    private static volatile Function<CoordinationNode, RunningNode> running;
    private static volatile Function<CoordinationNode.Builder, NodeDescription> description;

    private CoordinationNodeAccess() {}

    /** Only {@link CoordinationNode} calls this. */
    public static void install(
            Function<CoordinationNode, RunningNode> newRunning,
            Function<CoordinationNode.Builder, NodeDescription> newDescription) {
        running = newRunning;
        description = newDescription;
    }

    public static RunningNode running(CoordinationNode node) {
        return running.apply(node);
    }

    /** Changes to the description are changes to the builder. */
    public static NodeDescription description(CoordinationNode.Builder builder) {
        return description.apply(builder);
    }

    /**
     * Changes what serves clients and sessions. It is for components of Balsa that reject or delay some requests, or
     * that serve requests of their own as a {@link PartsService}.
     *
     * @return the same builder
     */
    public static CoordinationNode.Builder clientService(
            CoordinationNode.Builder builder, UnaryOperator<RaftService> change) {
        description(builder).clientService = Objects.requireNonNull(change, "change");
        return builder;
    }
}
