package io.balsa.spring.actuator;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.base.heap.HaltReason;
import io.balsa.raft.internal.port.CopyCheck;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.NotReadyException;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The state of the cluster, read from the application's own node. A client reads it from its session. */
final class ClusterView {
    /** A probe of Kubernetes waits for one second unless told otherwise. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private final Optional<CoordinationNode> node;
    private final Session session;
    private final CopyCheck copy = new CopyCheck();

    ClusterView(Optional<CoordinationNode> node, Session session) {
        this.node = node;
        this.session = session;
    }

    /** Why the cluster can't be used now; empty when it can. */
    Optional<String> obstacle() {
        if (node.isEmpty()) {
            SessionState state = session.state();
            return state == SessionState.CONNECTED
                    ? Optional.empty()
                    : Optional.of("the cluster does not answer, and the session is " + state
                            + "; see that the servers of balsa.nodes run and can be reached");
        }
        try {
            node.get().awaitReady(PATIENCE);
            return copy.obstacle(node.get().status());
        } catch (NotReadyException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Why the application's own node has stopped for good; empty while it runs, and for a client. */
    Optional<String> halt() {
        return node.flatMap(own -> failure(own.halted()))
                .map(cause -> "node " + node.get().id() + " has halted: " + HaltReason.of(cause)
                        + "; mend the cause and start the application again")
                .or(() -> node.filter(CoordinationNode::mustStartAgain)
                        .map(own -> "node " + own.id()
                                + " has lost its data or was removed; restart the application, so that it can rejoin"));
    }

    /** The failure of a future; empty if it has not failed. */
    static Optional<Throwable> failure(CompletableFuture<?> future) {
        return future.isCompletedExceptionally()
                ? Optional.of(future.handle((result, failure) ->
                                failure instanceof CompletionException && failure.getCause() != null
                                        ? failure.getCause()
                                        : failure)
                        .join())
                : Optional.empty();
    }

    /** The role of this application, and its present knowledge of the cluster. Sends no request. */
    Map<String, Object> summary() {
        Map<String, Object> summary = new LinkedHashMap<>();
        node.ifPresentOrElse(own -> describe(own.status(), summary), () -> summary.put("mode", "client"));
        node.ifPresent(own -> describeHealth(own, summary));
        summary.put("session", session.state());
        return summary;
    }

    private static void describeHealth(CoordinationNode own, Map<String, Object> summary) {
        ClusterHealth health = own.clusterHealth();
        summary.put("state", own.nodeState().status());
        summary.put("verdict", health.summary(OptionalInt.empty()));
        summary.put("problems", health.problems());
        summary.put("warnings", health.warnings());
    }

    private static void describe(NodeStatus status, Map<String, Object> summary) {
        summary.put("mode", "embedded");
        summary.put("cluster", status.clusterId());
        summary.put("node", status.id().toString());
        summary.put("role", status.role());
        summary.put("term", status.term());
        summary.put(
                "leader", status.leader().map(leader -> leader.id().toString()).orElse("none"));
        summary.put("members", members(status.configuration()));
    }

    private static Map<String, String> members(Configuration configuration) {
        Map<String, String> members = new LinkedHashMap<>();
        configuration
                .members()
                .forEach(id ->
                        members.put(id.toString(), configuration.addresses().get(id)));
        return members;
    }
}
