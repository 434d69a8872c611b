package io.balsa.raft.network.server;

import io.balsa.raft.port.ClientIdentity;
import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.RaftService;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** The service of a connection that all groups share: it finds the group that the client selects. Used on the event loop of that connection. */
final class GroupSwitch implements RaftService {
    private final Function<String, RaftService> groups;
    private final IntSupplier groupCount;
    private final Map<String, RaftService> selected = new HashMap<>();
    private ClientIdentity client;

    /** @param groups returns a {@link GroupService}, which knows its client at once */
    GroupSwitch(Function<String, RaftService> groups, IntSupplier groupCount) {
        this.groups = groups;
        this.groupCount = groupCount;
    }

    @Override
    public CompletableFuture<RaftService> forClient(ClientIdentity identity) {
        client = identity;
        return CompletableFuture.completedFuture(this);
    }

    RaftService select(String group) {
        // Forgets the names of groups that have stopped, or never existed.
        if (selected.size() > 2 * groupCount.getAsInt()) {
            selected.clear();
        }
        return selected.computeIfAbsent(
                group, name -> groups.apply(name).forClient(client).join());
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return CompletableFuture.completedFuture(
                new ClientResponse.Invalid("this connection has not selected a group"));
    }
}
