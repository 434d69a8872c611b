package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Serves the requests to a replica that depend on the catalog, and passes the others on. Thread-safe.
 *
 * @param definition for backups
 * @param members the replica's latest
 * @param isRebuilt see {@link Restore#isRebuilt}
 */
public record ReplicaService(
        RaftService replica, Supplier<GroupDefinition> definition, Supplier<Configuration> members, boolean isRebuilt)
        implements RaftService {
    /** The part that responds with the {@link GroupDefinition}. */
    public static final String DEFINITION = "balsa-group-definition";

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (isRebuilt
                && request instanceof ClientRequest.ChangeMembership order
                && order.change() instanceof MembershipChange.AddLearner add) {
            // An operator's script may add a host that the leader has added already. Promoting a voter succeeds and
            // changes nothing.
            return replica.submit(request)
                    .thenCompose(response -> members.get().isVoter(add.id())
                            ? replica.submit(new ClientRequest.ChangeMembership(new MembershipChange.Promote(add.id())))
                            : CompletableFuture.completedFuture(response));
        }
        return request instanceof ClientRequest.ForPart forPart
                        && forPart.part().equals(DEFINITION)
                ? CompletableFuture.completedFuture(
                        new ClientResponse.Answer(0, definition.get().encode(), false))
                : replica.submit(request);
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return replica.submitAll(commands, responses);
    }
}
