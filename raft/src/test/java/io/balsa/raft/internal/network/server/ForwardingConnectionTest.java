package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** On which connection a follower forwards a request. */
// Most requests only occupy a connection.
@SuppressWarnings("FutureReturnValueIgnored")
class ForwardingConnectionTest {
    private static final ClientRequest UPKEEP = new ClientRequest.Propose(new byte[1], true);
    private static final ClientResponse APPLIED = new ClientResponse.Applied(1, new byte[0]);

    private final List<Connection> shared = new ArrayList<>();
    private final List<Connection> own = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final SharedUpkeep upkeep = new SharedUpkeep(_ -> new Connection(shared));
    private boolean isFull;

    private static final class Connection implements RaftConnection {
        private final List<ClientRequest> requests = new ArrayList<>();
        private final List<CompletableFuture<ClientResponse>> responses = new ArrayList<>();
        private boolean isClosed;

        Connection(List<Connection> all) {
            all.add(this);
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            requests.add(request);
            responses.add(new CompletableFuture<>());
            return responses.getLast();
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private ForwardingConnection client() {
        return new ForwardingConnection(
                upkeep.join(new HostAndPort("leader", 1)),
                () -> {
                    if (isFull) {
                        throw new IllegalStateException("full");
                    }
                    return new Connection(own);
                },
                (_, task) -> timers.add(task));
    }

    private static ClientRequest write() {
        return new ClientRequest.Propose(new byte[1]);
    }

    @Test
    void allClientsShareOneConnectionForUpkeepUntilTheLastHasLeft() {
        ForwardingConnection first = client();
        ForwardingConnection second = client();
        first.submit(UPKEEP);
        second.submit(UPKEEP);
        assertThat(shared).singleElement().matches(connection -> connection.requests.size() == 2);
        assertThat(own).isEmpty();

        first.close();
        first.close();
        assertThat(shared.getFirst().isClosed).isFalse();
        second.close();
        assertThat(shared.getFirst().isClosed).isTrue();
    }

    @Test
    void aFullNodeStillForwardsUpkeep() {
        isFull = true;
        ForwardingConnection client = client();
        assertThat(client.submit(write())).isCompletedWithValue(new ClientResponse.Unavailable("full"));
        client.submit(UPKEEP);
        assertThat(shared.getFirst().requests).containsExactly(UPKEEP);
    }

    @Test
    void writesStayBehindAnEarlierReleaseAndUpkeepPassesThem() {
        ForwardingConnection client = client();
        List<ClientRequest> writes = List.of(write(), write());
        client.submit(UPKEEP);
        writes.forEach(client::submit);
        client.submit(UPKEEP);
        assertThat(shared.getFirst().requests).hasSize(2);
        assertThat(own).isEmpty();

        shared.getFirst().responses.getFirst().complete(APPLIED);
        assertThat(own.getFirst().requests)
                .zipSatisfy(writes, (sent, write) -> assertThat(sent).isSameAs(write));
    }

    @Test
    void aWriteThatWaitsWhenTheLeaderChangesIsCertainlyNotApplied() {
        ForwardingConnection client = client();
        client.submit(UPKEEP);
        CompletableFuture<ClientResponse> waiting = client.submit(write());
        client.close();
        shared.getFirst().responses.getFirst().complete(new ClientResponse.Unknown("closed"));
        assertThat(waiting.join()).isInstanceOf(ClientResponse.Unavailable.class);
        assertThat(own).isEmpty();
    }

    @Test
    void burstsAndLargeCommandsOfOneClientLeaveCapacityForTheOthers() {
        ForwardingConnection flooding = client();
        flooding.submit(new ClientRequest.Propose(new byte[IncomingFrame.SMALL_BYTES + 1], true));
        for (int i = 0; i < SharedUpkeep.MAX_FOR_BURSTS + 10; i++) {
            flooding.submit(UPKEEP);
        }
        client().submit(UPKEEP);
        assertThat(shared.getFirst().requests).hasSize(SharedUpkeep.MAX_FOR_BURSTS + 1);
        assertThat(own).singleElement().matches(connection -> connection.requests.size() == 11);
    }

    @Test
    void upkeepThatTheSharedConnectionHasNoCapacityForGetsOneAttemptOnTheClientsOwn() {
        ForwardingConnection client = client();
        CompletableFuture<ClientResponse> admitted = client.submit(UPKEEP);
        CompletableFuture<ClientResponse> rejected = client.submit(UPKEEP);
        ClientResponse busy = new ClientResponse.Busy("no memory");
        shared.getFirst().responses.forEach(response -> response.complete(busy));
        assertThat(own).singleElement().matches(connection -> connection.requests.size() == 2);

        own.getFirst().responses.getFirst().complete(APPLIED);
        own.getFirst().responses.getLast().complete(busy);
        assertThat(admitted).isCompletedWithValue(APPLIED);
        assertThat(rejected).isCompletedWithValue(busy);
    }

    @Test
    void upkeepWithAnUnknownOutcomeIsNotSentAgain() {
        CompletableFuture<ClientResponse> response = client().submit(UPKEEP);
        ClientResponse unknown = new ClientResponse.Unknown("closed");
        shared.getFirst().responses.getFirst().complete(unknown);
        assertThat(response).isCompletedWithValue(unknown);
        assertThat(own).isEmpty();
    }

    @Test
    void keepAlivesDoNotKeepTheClientsOwnConnectionOpen() {
        ForwardingConnection client = client();
        client.submit(write());
        timers.remove().run();
        timers.remove().run();
        assertThat(own.getFirst().isClosed).as("with a write in flight").isFalse();

        own.getFirst().responses.getFirst().complete(APPLIED);
        client.submit(UPKEEP);
        timers.remove().run();
        assertThat(own.getFirst().isClosed).isTrue();
        assertThat(timers).isEmpty();
    }
}
