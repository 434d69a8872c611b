package io.balsa.raft.internal.network.server;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * Forwards the requests of one client to the leader, if the client asks for it with {@link ClientRequest.Forward}.
 *
 * <p>{@link ForwardingConnection} decides on which connection a request travels. A request is sent without its wrapper,
 * so it can't loop. Only the client retries one that the leader may have applied, so the three outcomes stay exact.
 *
 * <p>Public for the simulator. Used on one thread; responses may arrive on any.
 */
public final class Forwarder implements RaftService, AutoCloseable {
    private static final long CHECK_MILLIS = 250;

    /** A former leader has this long to respond to its last requests. A transfer of the leadership is one of them. */
    private static final long GRACE_MILLIS = 2_000;

    /** A connection closes after this many checks without a request in flight, which is 30 seconds. */
    private static final int MAX_IDLE_CHECKS = 120;

    /** What forwarding needs of its node. */
    public interface Node {
        /** The leader, if it is known and is another node. */
        Optional<NodeId> otherLeader();

        /**
         * Opens the client's connection to a leader, which also checks the client's permissions. Does not block.
         *
         * @throws IllegalStateException with the reason, if that is impossible now
         */
        RaftConnection connect(NodeId leader);

        /** Runs a task later, on the thread that submits requests. */
        void schedule(long delayMillis, Runnable task);
    }

    private final RaftService local;
    private final Node node;
    /** Null while there is no connection. */
    private Hop current;

    /** @param local serves everything that is not forwarded */
    public Forwarder(RaftService local, Node node) {
        this.local = local;
        this.node = node;
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (!(request instanceof ClientRequest.Forward forward)) {
            return local.submit(request);
        }
        Optional<NodeId> leader = node.otherLeader();
        if (current != null && !leader.equals(Optional.of(current.leader))) {
            retire();
        }
        if (leader.isEmpty()) {
            return local.submit(forward.request());
        }
        if (current == null) {
            try {
                current = new Hop(leader.get(), node.connect(leader.get()));
            } catch (IllegalStateException impossible) {
                return CompletableFuture.completedFuture(notForwarded(leader.get(), impossible.getMessage()));
            }
            node.schedule(CHECK_MILLIS, current::check);
        }
        return current.submit(forward.request());
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return local.submitAll(commands, responses);
    }

    private static ClientResponse notForwarded(NodeId leader, String reason) {
        return new ClientResponse.Unavailable("can't forward to the leader, " + leader + ": " + reason);
    }

    /**
     * Stops using the current connection. The former leader may hang with its connections open, and a session may expire meanwhile. So
     * keep-alives, which are always safe to retry, go back to the client at once.
     */
    private void retire() {
        Hop former = current;
        current = null;
        ClientResponse unknown =
                new ClientResponse.Unknown("forwarded to " + former.leader + ", which no longer leads");
        former.upkeep.forEach(response -> response.complete(unknown));
        node.schedule(GRACE_MILLIS, former.connection::close);
    }

    /** The client has disconnected. */
    @Override
    public void close() {
        if (current != null) {
            current.connection.close();
            current = null;
        }
    }

    /** The connection to one leader. */
    private final class Hop {
        private final NodeId leader;
        private final RaftConnection connection;
        private final AtomicInteger inFlight = new AtomicInteger();
        /** The responses to keep-alives and releases, from the oldest one that was in flight at the last of them. */
        private final Deque<CompletableFuture<ClientResponse>> upkeep = new ArrayDeque<>(2);

        private int idleChecks;

        Hop(NodeId leader, RaftConnection connection) {
            this.leader = leader;
            this.connection = connection;
        }

        CompletableFuture<ClientResponse> submit(ClientRequest request) {
            idleChecks = 0;
            inFlight.incrementAndGet();
            CompletableFuture<ClientResponse> response = connection
                    .submit(request)
                    .whenComplete((any, failure) -> inFlight.decrementAndGet())
                    .thenApply(this::forClient);
            if (RequestKind.of(request) == RequestKind.UPKEEP) {
                while (!upkeep.isEmpty() && upkeep.peek().isDone()) {
                    upkeep.remove();
                }
                upkeep.add(response);
            }
            return response;
        }

        private ClientResponse forClient(ClientResponse response) {
            if (response instanceof ClientResponse.NotLeader) {
                // Its hint is of no use to a client that can't follow hints. This node will soon know the next leader.
                return notForwarded(leader, "it no longer leads");
            } else if (response instanceof ClientResponse.Unavailable unavailable) {
                return notForwarded(leader, unavailable.reason());
            } else if (response instanceof ClientResponse.Unknown unknown) {
                return new ClientResponse.Unknown("forwarded to the leader, " + leader + ": " + unknown.reason());
            }
            return response;
        }

        void check() {
            if (current != this) {
                return;
            }
            upkeep.removeIf(CompletableFuture::isDone);
            idleChecks = inFlight.get() == 0 ? idleChecks + 1 : 0;
            if (idleChecks >= MAX_IDLE_CHECKS || !node.otherLeader().equals(Optional.of(leader))) {
                retire();
            } else {
                node.schedule(CHECK_MILLIS, this::check);
            }
        }
    }
}
