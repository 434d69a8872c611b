package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which backoffs the news of a leader ends, and what asking for it costs. The test controls the servers and the time. */
class LeaderNewsTest {
    private static final ClientResponse NO_LEADER = new ClientResponse.NotLeader(Optional.empty());
    private static final ClientResponse B_LEADS =
            new ClientResponse.NotLeader(Optional.of(new LeaderHint(NodeId.of("n2"), "b", 0)));

    private final FakeTimer timer = new FakeTimer();
    private final FakeService a = new FakeService().answers(NO_LEADER);
    private final FakeService b = new FakeService().answers(NO_LEADER);

    @AutoClose
    private final RaftClient client = new RaftClientBuilder()
            .addresses(List.of("a", "b"))
            .connector(Map.of("a", a, "b", b)::get)
            .seed(7)
            .executor(Runnable::run)
            .timer(timer)
            .build();

    private CompletableFuture<?> propose() {
        client.tryFirstAsLeader("a");
        return client.propose(new byte[1], Duration.ofMinutes(10), true);
    }

    @Test
    void aFollowerEndsTheBackoffByNamingTheLeader() {
        CompletableFuture<?> call = propose();
        timer.advance(600);
        int atFollower = a.requests.size();
        b.leads();
        a.subscriptions.get(0).complete(B_LEADS);

        assertThat(call).isCompleted();
        assertThat(a.requests).hasSize(atFollower);
    }

    @Test
    void theNewLeaderEndsTheBackoffItself() {
        CompletableFuture<?> call = propose();
        b.leads();
        b.subscriptions.get(0).complete(new ClientResponse.Done());

        assertThat(call).isCompleted();
        assertThat(a.requests).hasSize(1);
    }

    @Test
    void newsAmidARoundReplacesTheNextBackoff() {
        CompletableFuture<?> call = propose();
        b.answersBy(request -> Optional.empty());
        timer.advance(10);
        a.subscriptions.get(0).complete(B_LEADS);
        b.leads();
        b.unanswered.remove().complete(NO_LEADER);

        assertThat(call).isCompleted();
    }

    @Test
    void aLeaderThatClosesAfterItsHandoverEndsTheBackoff() {
        a.answers(NextLeader.HANDING_OVER);
        CompletableFuture<?> call = propose();
        b.leads();
        a.subscriptions.get(0).complete(new ClientResponse.Unavailable("the node was closed"));

        assertThat(call).isCompleted();
    }

    @Test
    void theBackoffAfterBusyLasts() {
        CompletableFuture<?> call = propose();
        a.answers(new ClientResponse.Busy());
        timer.advance(10);
        a.leads();
        a.subscriptions.get(0).complete(new ClientResponse.Done());
        assertThat(call).isNotDone();

        timer.advance(250);
        assertThat(call).isCompleted();
    }

    @Test
    void neitherARedirectNorABusyLeaderCausesASubscription() {
        a.answers(B_LEADS);
        b.answers(new ClientResponse.Busy());
        CompletableFuture<?> call = propose();
        timer.advance(200);

        assertThat(call).isNotDone();
        assertThat(a.subscriptions).isEmpty();
        assertThat(b.subscriptions).isEmpty();
    }

    /** Those of an earlier version, of a server that has waited in vain, and of servers whose news is false. */
    static List<ClientResponse> uselessResponses() {
        return List.of(
                new ClientResponse.Invalid("this node has no part"),
                new ClientResponse.Denied("a client certificate permits only commands and queries"),
                new ClientResponse.ReadTimedOut(),
                new ClientResponse.Done(),
                B_LEADS);
    }

    @ParameterizedTest
    @MethodSource("uselessResponses")
    void aLongOutageCostsOneSubscriptionPerServerAndTimersEndIt(ClientResponse response) {
        a.answersSubscriptions(response);
        b.answersSubscriptions(response);
        CompletableFuture<?> call = propose();
        assertThat(a.requests).hasSizeLessThanOrEqualTo(3);
        timer.advance(60_000);
        int before = a.requests.size();
        timer.advance(60_000);
        // The backoff has grown to between one and two seconds.
        assertThat(a.requests.size() - before).isBetween(30, 60);
        assertThat(a.subscriptions).hasSize(1);
        assertThat(b.subscriptions).hasSize(1);

        b.leads();
        timer.advance(2_000);
        assertThat(call).isCompleted();
    }

    @Test
    void theNextOutageSubscribesAgain() {
        for (int outage = 0; outage < 2; outage++) {
            b.answers(NO_LEADER);
            CompletableFuture<?> call = propose();
            b.leads();
            a.subscriptions.get(outage).complete(B_LEADS);
            assertThat(call).isCompleted();
        }
    }
}
