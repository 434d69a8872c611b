package io.balsa.raft.internal.group.calls;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.MemberPoller;
import io.balsa.raft.internal.network.peer.GroupLinks;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Lets the clients of groups that share connections follow their members. Thread-safe. */
public final class GroupServers implements MemberPoller.Servers {
    private final GroupLinks links;
    private final AtomicInteger clients = new AtomicInteger();

    public GroupServers(GroupLinks links) {
        this.links = links;
    }

    /** Close the result together with the client. */
    public AutoCloseable add(RaftClient client) {
        clients.incrementAndGet();
        Dispatcher.of(client).setOfGroup();
        Dispatcher.of(client).followMembers(this);
        return clients::decrementAndGet;
    }

    /** These clients have no credentials to protect, and the port of a group takes no greeting. */
    @Override
    public CompletableFuture<Optional<NodeId>> identify(String address) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public boolean redirect() {
        return true;
    }

    @Override
    public int clients() {
        return clients.get();
    }

    @Override
    public void share(List<String> learned, List<String> forgotten) {
        links.updateHosts(learned, forgotten);
    }

    @Override
    public List<String> shared() {
        return links.learnedHosts();
    }
}
