package io.balsa.raft.internal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeService;
import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.ReadConsistency;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Where the reads of a client go that is embedded in a follower. */
class OwnNodeTest {
    private static final ClientResponse.Answer FROM_OWN = new ClientResponse.Answer(1, new byte[0]);
    private static final ClientResponse.Answer FROM_LEADER = new ClientResponse.Answer(2, new byte[0]);

    private final FakeTimer timer = new FakeTimer();
    private final FakeService own = new FakeService();
    private final FakeService leader = new FakeService().answers(FROM_LEADER);
    private final RaftClient client = new RaftClientBuilder()
            .service("own", own)
            .service("leader", leader)
            .connector(address -> leader)
            .timer(timer)
            .preferred("own")
            .executor(Runnable::run)
            .build();
    private final Dispatcher dispatcher = Dispatcher.of(client);

    @BeforeEach
    void embed() {
        dispatcher.embedIn("own", Optional.empty());
        client.tryFirstAsLeader("leader");
    }

    @AfterEach
    void close() {
        client.close();
    }

    private CompletableFuture<ClientResponse.Answer> read() {
        return read(ReadConsistency.LINEARIZABLE, 10_000);
    }

    private CompletableFuture<ClientResponse.Answer> read(ReadConsistency level, long timeoutMillis) {
        ReadCall call = new ReadCall(dispatcher, level, 0, new byte[0], TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        call.preferOwnNode();
        return dispatcher.submit(call);
    }

    @Test
    void onlyLeaseReadsGoToTheLeader() {
        own.answers(FROM_OWN);
        for (ReadConsistency level : ReadConsistency.values()) {
            assertThat(read(level, 10_000))
                    .isCompletedWithValue(level == ReadConsistency.LEASE ? FROM_LEADER : FROM_OWN);
        }
        assertThat(leader.requests).hasSize(1);
        assertThat(client.leaderAddress()).contains("leader");
    }

    static List<ClientResponse> rejections() {
        return List.of(
                new ClientResponse.Unavailable("catching up"),
                new ClientResponse.Busy("too many reads"),
                new ClientResponse.ReadTimedOut(),
                new ClientResponse.NotLeader(Optional.empty()),
                new ClientResponse.NotLeader(Optional.of(new LeaderHint(NodeId.of("n1"), "leader", 0))));
    }

    @ParameterizedTest
    @MethodSource("rejections")
    void aRejectedReadGoesToTheLeaderAtOnce(ClientResponse rejection) {
        own.answers(rejection);
        assertThat(read()).isCompletedWithValue(FROM_LEADER);
        assertThat(own.requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"10000,100", "80,20"})
    void aSilentNodeDelaysOneReadPerSecond(long timeoutMillis, long delayMillis) {
        for (int probes = 1; probes <= 3; probes++) {
            var probe = read(ReadConsistency.LINEARIZABLE, timeoutMillis);
            timer.advance(delayMillis);
            assertThat(probe).isCompletedWithValue(FROM_LEADER);
            assertThat(read()).isCompletedWithValue(FROM_LEADER);
            assertThat(own.requests).hasSize(probes);
            timer.advance(1_000);
        }
        own.answers(FROM_OWN);
        assertThat(read(ReadConsistency.LOCAL, 10_000)).isCompletedWithValue(FROM_OWN);
        assertThat(read()).isCompletedWithValue(FROM_OWN);
        assertThat(read()).isCompletedWithValue(FROM_OWN);
    }

    @Test
    void aSlowNetworkIsNoLag() {
        leader.answersBy(request -> Optional.empty());
        for (int i = 0; i < 3; i++) {
            var read = read();
            timer.advance(150);
            own.unanswered.removeFirst().complete(FROM_OWN);
            leader.unanswered.removeFirst().complete(FROM_LEADER);
            assertThat(read).isCompletedWithValue(FROM_OWN);
        }
    }
}
