package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** The service of a connection that all groups share: it finds the group that the client selects. Used on the event loop of that connection. */
final class GroupSwitch implements RaftService {
    /** A group that was not selected for so many checks may be forgotten, and one unused for twice as many is. */
    static final int CHECKS_PER_PERIOD = 10;

    private final Function<String, RaftService> groups;
    private final IntSupplier groupCount;
    /** The groups that were selected in this period. */
    private Map<String, RaftService> selected = new HashMap<>();
    /** The groups that were selected in the period before. */
    private Map<String, RaftService> earlier = Map.of();

    private int checks;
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
            selected = new HashMap<>();
        }
        RaftService service = selected.get(group);
        if (service == null) {
            service = earlier.containsKey(group)
                    ? earlier.get(group)
                    : groups.apply(group).forClient(client).join();
            selected.put(group, service);
        }
        return service;
    }

    /** Whether it holds more than the one group that the charge of a connection covers. */
    boolean hasGrown() {
        return selected.size() > 1 || earlier.size() > 1;
    }

    /** Called periodically while it {@linkplain #hasGrown has grown}. */
    void forgetUnused() {
        if (hasGrown() && ++checks >= CHECKS_PER_PERIOD) {
            checks = 0;
            earlier = selected;
            selected = new HashMap<>();
        }
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        return CompletableFuture.completedFuture(
                new ClientResponse.Invalid("this connection has not selected a group"));
    }
}
