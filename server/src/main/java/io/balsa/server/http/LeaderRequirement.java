package io.balsa.server.http;

import io.balsa.statemachine.node.CoordinationNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Ends a watch on a node that has long had no leader, since the majority may be going on without that node. */
final class LeaderRequirement {
    /** An ordinary failover takes a fraction of this. */
    private static final Duration MAX_LEADERLESS = Duration.ofSeconds(10);

    private static final long CHECK_MILLIS = 500;

    private final CoordinationNode node;
    private final EventStream stream;

    /** The result of the previous check. Owned by the network thread. */
    private boolean wasCutOff;

    private LeaderRequirement(CoordinationNode node, EventStream stream) {
        this.node = node;
        this.stream = stream;
    }

    /**
     * Checks the node now, and for as long as the client is connected.
     *
     * @throws ApiException if the node has long had no leader already
     */
    static void enforce(Call call, CoordinationNode node, EventStream stream) {
        LeaderRequirement requirement = new LeaderRequirement(node, stream);
        if (requirement.isCutOff()) {
            throw requirement.error();
        }
        Future<?> checks = call.network()
                .scheduleWithFixedDelay(requirement::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        CompletableFuture<Void> unused = call.left().thenRun(() -> checks.cancel(false));
    }

    /**
     * It takes two checks in a row, since a node does not publish its leader and that time together. As a failover
     * begins, one check could take the tenure of the last leader for the time without one.
     */
    private void check() {
        boolean isCutOff = isCutOff();
        if (isCutOff && wasCutOff) {
            stream.fail(error());
        }
        wasCutOff = isCutOff;
    }

    private boolean isCutOff() {
        return node.status().leader().isEmpty() && node.leaderUnchanged().compareTo(MAX_LEADERLESS) >= 0;
    }

    private ApiException error() {
        return new ApiException(
                503,
                "unavailable",
                "node " + node.id() + " has had no leader for "
                        + node.leaderUnchanged().toSeconds()
                        + " s, so its state may be stale; resume the watch on another node, or retry later");
    }
}
