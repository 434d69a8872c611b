package io.balsa.statemachine.internal.assembly;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.internal.node.permissions.NodeUser;
import io.balsa.statemachine.internal.node.permissions.UserService;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A user whose requests this node checks before it serves them or sends them to the leader. */
public record CheckedUser(UserService user, NodeSessions sessions) implements NodeUser {
    @Override
    public String name() {
        return user.user();
    }

    @Override
    public List<Grant> grants() {
        return user.grants();
    }

    @Override
    public CompletableFuture<Void> refresh() {
        return user.refresh();
    }

    @Override
    public void require(Demand demand) {
        user.refusalOf(demand).ifPresent(reason -> {
            throw new AccessDeniedException(reason);
        });
    }

    @Override
    public StateClient withoutSession(SessionOptions options) {
        return sessions.withoutSession(options, user::at);
    }

    @Override
    public Session openSession(SessionOptions options) {
        return sessions.open(options, user::at);
    }
}
