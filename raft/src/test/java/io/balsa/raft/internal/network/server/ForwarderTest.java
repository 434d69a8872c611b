package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a follower does with the requests of one client. The test controls the leader and the time. */
class ForwarderTest {
    private static final ClientRequest COMMAND = new ClientRequest.Propose(new byte[] {1});
    private static final ClientRequest KEEP_ALIVE = new ClientRequest.Propose(new byte[] {2}, true);
    private static final ClientResponse LOCAL = new ClientResponse.Done();

    private record Task(long atMillis, Runnable action) {}

    private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::atMillis));
    private final List<Connection> connections = new ArrayList<>();
    private Optional<NodeId> leader = Optional.of(NodeId.of("n1"));
    private long nowMillis;

    private final Forwarder forwarder =
            new Forwarder(request -> CompletableFuture.completedFuture(LOCAL), new Forwarder.Node() {
                @Override
                public Optional<NodeId> otherLeader() {
                    return leader;
                }

                @Override
                public RaftConnection connect(NodeId to) {
                    if (to.value().equals("full")) {
                        throw new IllegalStateException("too many connections");
                    }
                    connections.add(new Connection());
                    return connections.get(connections.size() - 1);
                }

                @Override
                public void schedule(long delayMillis, Runnable task) {
                    tasks.add(new Task(nowMillis + delayMillis, task));
                }
            });

    private static final class Connection implements RaftConnection {
        final List<ClientRequest> requests = new ArrayList<>();
        final List<CompletableFuture<ClientResponse>> responses = new ArrayList<>();
        int closes;

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            requests.add(request);
            responses.add(new CompletableFuture<>());
            return responses.get(responses.size() - 1);
        }

        @Override
        public void close() {
            closes++;
            responses.forEach(response -> response.complete(new ClientResponse.Unknown("closed")));
        }
    }

    private void advance(long millis) {
        long end = nowMillis + millis;
        while (!tasks.isEmpty() && tasks.peek().atMillis() <= end) {
            nowMillis = tasks.peek().atMillis();
            tasks.remove().action().run();
        }
        nowMillis = end;
    }

    private CompletableFuture<ClientResponse> forward(ClientRequest request) {
        return forwarder.submit(new ClientRequest.Forward(request));
    }

    @Test
    void forwardsOnlyOnRequestAndOnlyToAnotherNode() {
        assertThat(forwarder.submit(COMMAND)).isCompletedWithValue(LOCAL);
        leader = Optional.empty();
        assertThat(forward(COMMAND)).isCompletedWithValue(LOCAL);
        assertThat(connections).isEmpty();
    }

    @Test
    void requestsArriveInOrderAndCannotBeForwardedAgain() {
        CompletableFuture<ClientResponse> first = forward(COMMAND);
        assertThat(forward(KEEP_ALIVE)).isNotDone();
        assertThat(connections).singleElement().satisfies(only -> assertThat(only.requests)
                .containsExactly(COMMAND, KEEP_ALIVE));

        LeaderHint backToSender = new LeaderHint(NodeId.of("n2"), "n2:7201", 5);
        connections.get(0).responses.get(0).complete(new ClientResponse.NotLeader(Optional.of(backToSender)));
        assertThat(first)
                .isCompletedWithValue(
                        new ClientResponse.Unavailable("can't forward to the leader, n1: it no longer leads"));
    }

    @Test
    void aRequestThatWasNotSentIsNotApplied() {
        leader = Optional.of(NodeId.of("full"));
        assertThat(forward(COMMAND))
                .isCompletedWithValue(
                        new ClientResponse.Unavailable("can't forward to the leader, full: too many connections"));
    }

    @Test
    void aFormerLeaderThatHangsHoldsNoKeepAliveAndOtherRequestsOnlyBriefly() {
        CompletableFuture<ClientResponse> transfer = forward(new ClientRequest.TransferLeadership(Optional.empty()));
        CompletableFuture<ClientResponse> command = forward(COMMAND);
        CompletableFuture<ClientResponse> keepAlive = forward(KEEP_ALIVE);
        advance(10_000);
        assertThat(keepAlive).isNotDone();

        leader = Optional.of(NodeId.of("n3"));
        advance(250);
        assertThat(keepAlive).isCompletedWithValueMatching(ClientResponse.Unknown.class::isInstance);
        connections.get(0).responses.get(0).complete(new ClientResponse.Done());
        assertThat(transfer).isCompletedWithValue(new ClientResponse.Done());
        assertThat(forward(KEEP_ALIVE)).isNotDone();
        assertThat(connections.get(1).requests).containsExactly(KEEP_ALIVE);

        advance(2_000);
        assertThat(command).isCompletedWithValueMatching(ClientResponse.Unknown.class::isInstance);
        assertThat(connections).extracting(connection -> connection.closes).containsExactly(1, 0);
    }

    @Test
    void aConnectionClosesWhenIdleAndWithItsClient() {
        CompletableFuture<ClientResponse> slow = forward(COMMAND);
        advance(100_000);
        assertThat(slow).isNotDone();
        connections.get(0).responses.get(0).complete(LOCAL);
        advance(35_000);
        assertThat(connections.get(0).closes).isOne();

        CompletableFuture<ClientResponse> last = forward(COMMAND);
        forwarder.close();
        advance(100_000);
        assertThat(last).isDone();
        assertThat(connections).extracting(connection -> connection.closes).containsExactly(1, 1);
        assertThat(tasks).isEmpty();
    }
}
