package io.balsa.raft;

import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.port.transport.GroupNames;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * A client of all groups of {@link RaftGroups}, from {@link RaftGroupClient.Builder#openAll}. The groups share its threads, and one connection per
 * host. An idle group also finds the hosts that have served the others. Thread-safe.
 */
public final class RaftGroupsClient implements AutoCloseable {
    private final BiFunction<String, OpenParts, RaftGroupClient> opener;
    private final OpenParts parts;
    private final Map<String, RaftGroupClient> groups = new ConcurrentHashMap<>();
    private boolean isClosed;

    RaftGroupsClient(BiFunction<String, OpenParts, RaftGroupClient> opener, OpenParts parts) {
        this.opener = opener;
        this.parts = parts;
        parts.keep("groups", () -> {
            // So that the groups drain side by side.
            groups.values().forEach(RaftGroupClient::rejectCommands);
            groups.values().forEach(RaftGroupClient::close);
        });
    }

    /**
     * The client of one group, which need not exist yet. It is the same object until you close it, which frees its memory and affects no other group.
     *
     * @throws IllegalArgumentException if the name is malformed
     * @throws IllegalStateException if this client is closed
     */
    public synchronized RaftGroupClient group(String name) {
        if (isClosed) {
            throw new IllegalStateException("the client was closed");
        }
        return groups.computeIfAbsent(name, this::open);
    }

    private RaftGroupClient open(String name) {
        GroupNames.check(name);
        OpenParts own = new OpenParts("the client of group '" + name + "'");
        own.keep("name", () -> groups.remove(name));
        return opener.apply(name, own);
    }

    /** {@linkplain RaftGroupClient#close Closes} the client of each group, and then the connections. Closing twice does nothing. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        Uninterrupted.close(parts::close);
    }
}
