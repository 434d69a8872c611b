package io.balsa.raft.internal.node.requests;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Holds the requests for the {@link NextLeader} until this node learns of one. They keep no group awake. Used by the driver only. */
public final class NextLeaderRequests {
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(NextLeader.WAIT_MILLIS);

    /** One client's request. */
    public static final class Waiter extends Request {
        private final ClientRequest.ForPart request;
        private long sinceNanos;

        public Waiter(ClientRequest.ForPart request, RequestTable table) {
            super(request.content().length, table);
            this.request = request;
        }

        @Override
        protected ClientResponse abandonedInFlight(String reason) {
            return new ClientResponse.Unavailable(reason);
        }
    }

    private final NodeId self;
    private final Supplier<ClientResponse> notLeader;

    /** In the order of their deadlines. {@code Admission} limits their number. */
    private final Queue<Waiter> waiters = new ArrayDeque<>();

    /** @param notLeader names the leader that this node knows, which may be the node itself */
    public NextLeaderRequests(NodeId self, Supplier<ClientResponse> notLeader) {
        this.self = self;
        this.notLeader = notLeader;
    }

    public void add(Waiter waiter, long nowNanos) {
        Optional<LeaderHint> next = leader().filter(hint -> !NextLeader.isOutgoing(waiter.request, hint.id(), self));
        if (next.isPresent()) {
            waiter.answer(responseTo(next.get()));
        } else {
            waiter.sinceNanos = nowNanos;
            waiters.add(waiter);
        }
    }

    /** Called when the role, the term or the leader has changed. The outgoing leader counts too if it was elected again. */
    public void roleChanged() {
        if (!waiters.isEmpty()) {
            leader().map(this::responseTo).ifPresent(response -> {
                while (!waiters.isEmpty()) {
                    waiters.remove().answer(response);
                }
            });
        }
    }

    public void endOverdue(long nowNanos) {
        while (!waiters.isEmpty() && nowNanos - waiters.peek().sinceNanos >= WAIT_NANOS) {
            waiters.remove().answer(new ClientResponse.ReadTimedOut());
        }
    }

    private Optional<LeaderHint> leader() {
        return notLeader.get() instanceof ClientResponse.NotLeader redirect ? redirect.leader() : Optional.empty();
    }

    private ClientResponse responseTo(LeaderHint leader) {
        return leader.id().equals(self) ? new ClientResponse.Done() : new ClientResponse.NotLeader(Optional.of(leader));
    }
}
