package io.balsa.statemachine.internal.node.permissions;

import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A user who works through a port that this process has beside Balsa's own, such as an HTTP port. All requests of its clients are checked
 * for the rights of the user. Thread-safe.
 */
public interface NodeUser {
    /** The name; empty if the cluster has no users, so that everybody may do everything. */
    String name();

    /** The user's permissions as of the last check, sorted. For display: only {@link #require} decides. */
    default List<Grant> grants() {
        return List.of();
    }

    /**
     * Logs in again if the cluster's users have changed, so that {@link #require} does not reject a password that is
     * still being verified.
     *
     * @return fails if the credentials are wrong
     */
    default CompletableFuture<Void> refresh() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Checks a right for something that the process does itself.
     *
     * @throws io.balsa.raft.client.AccessDeniedException if the user has none of the rights
     */
    void require(Demand demand);

    /** Like {@code CoordinationNode.withoutSession}. */
    StateClient withoutSession(SessionOptions options);

    /** Like {@code CoordinationNode.openSession}. */
    Session openSession(SessionOptions options);
}
