package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a client goes to the leader directly, and when it has its commands forwarded. The test controls the servers and the time. */
class LeaderRouteTest {
    private static final NodeId LEADER = NodeId.of("n1");
    private static final LeaderHint HINT = new LeaderHint(LEADER, "leader:1", 41);
    private static final ClientResponse APPLIED = new ClientResponse.Applied(1, new byte[0]);

    private final FakeTimer timer = new FakeTimer();
    private final FakeService follower = new FakeService();
    private final FakeService atHint = new FakeService();
    private final Map<String, FakeService> servers = new HashMap<>(Map.of("follower:1", follower, "leader:1", atHint));
    private RaftClient client = clientOf("follower:1");

    @AfterEach
    void close() {
        client.close();
    }

    private RaftClient clientOf(String... addresses) {
        return new RaftClientBuilder()
                .addresses(List.of(addresses))
                .connector(servers::get)
                .seed(7)
                .executor(Runnable::run)
                .timer(timer.shared())
                .build();
    }

    private static ClientResponse status(NodeId id, Role role, LeaderHint leader) {
        return new ClientResponse.Status(new NodeStatus(
                "main",
                id,
                role,
                3,
                Optional.of(leader),
                Configuration.EMPTY,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    }

    /** @param forwarded the response to forwarded commands; null for none */
    private void follows(LeaderHint hint, ClientResponse forwarded) {
        follower.answersBy(request -> request instanceof ClientRequest.Forward
                ? Optional.ofNullable(forwarded)
                : Optional.of(
                        request instanceof ClientRequest.Status
                                ? status(NodeId.of("n2"), Role.FOLLOWER, hint)
                                : new ClientResponse.NotLeader(Optional.of(hint))));
    }

    private static void leads(FakeService server, LeaderHint itself) {
        server.answersBy(request ->
                Optional.of(request instanceof ClientRequest.Status ? status(LEADER, Role.LEADER, itself) : APPLIED));
    }

    private CompletableFuture<ClientResponse.Applied> propose(int number) {
        return client.propose(new byte[] {(byte) number}, Duration.ofSeconds(5), false);
    }

    private static List<Integer> direct(FakeService server) {
        return numbers(server.requests);
    }

    private static List<Integer> forwarded(FakeService server) {
        return numbers(server.requests.stream()
                .filter(ClientRequest.Forward.class::isInstance)
                .map(request -> ((ClientRequest.Forward) request).request())
                .toList());
    }

    private static List<Integer> numbers(List<ClientRequest> requests) {
        return requests.stream()
                .filter(ClientRequest.Propose.class::isInstance)
                .map(request -> (int) ((ClientRequest.Propose) request).command()[0])
                .toList();
    }

    @Test
    void aLeaderThatCanBeReachedIsUsedDirectly() {
        follows(HINT, APPLIED);
        leads(atHint, HINT);
        assertThat(List.of(propose(1), propose(2)))
                .allSatisfy(call -> assertThat(call).isCompleted());
        assertThat(direct(atHint)).containsExactly(1, 2);
        assertThat(forwarded(follower)).isEmpty();
    }

    @Test
    void aHintThatRefusesConnectionsCostsNoTime() {
        follows(HINT, APPLIED);
        atHint.answers(new ClientResponse.Unavailable("connection refused"));
        assertThat(List.of(propose(1), propose(2)))
                .allSatisfy(call -> assertThat(call).isCompleted());
        assertThat(forwarded(follower)).containsExactly(1, 2);
    }

    @Test
    void aSilentHintCostsHalfASecondOnceAndCommandsKeepTheirOrder() {
        follows(HINT, APPLIED);
        List<CompletableFuture<?>> calls = List.of(propose(1), propose(2), propose(3));
        timer.advance(500);
        assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());

        follows(new LeaderHint(NodeId.of("n3"), "leader:1", 43), APPLIED);
        timer.advance(60_000);
        assertThat(propose(4)).isCompleted();
        assertThat(forwarded(follower)).containsExactly(1, 2, 3, 4);
        assertThat(direct(atHint)).isEmpty();
    }

    /** As when the client's namespace in Kubernetes has a cluster of its own, from the same manifest. */
    @Test
    void theLeaderOfAnotherClusterWithTheSameNamesGetsNoCommand() {
        follows(HINT, APPLIED);
        leads(atHint, new LeaderHint(LEADER, "leader:1", 99));
        assertThat(propose(1)).isCompleted();

        // Not even when the own node falls silent, and the client looks for another leader.
        follows(HINT, null);
        timer.advance(20_000);
        CompletableFuture<?> unanswered = client.propose(new byte[] {2}, Duration.ofSeconds(5), true);
        timer.advance(5_000);
        assertThat(unanswered).isCompletedExceptionally();
        assertThat(atHint.requests).isNotEmpty().allMatch(ClientRequest.Status.class::isInstance);
    }

    @Test
    void theClientReturnsToTheLeaderWithoutOvertakingForwardedCommands() {
        follows(HINT, APPLIED);
        atHint.answers(new ClientResponse.Unavailable("connection refused"));
        assertThat(propose(1)).isCompleted();

        leads(atHint, HINT);
        follows(HINT, null);
        timer.advance(1_000);
        CompletableFuture<?> inFlight = propose(2);
        CompletableFuture<?> held = propose(3);
        assertThat(direct(atHint)).isEmpty();

        follower.unanswered.remove().complete(APPLIED);
        timer.advance(0);
        assertThat(List.of(inFlight, held, propose(4)))
                .allSatisfy(call -> assertThat(call).isCompleted());
        assertThat(forwarded(follower)).containsExactly(1, 2);
        assertThat(direct(atHint)).containsExactly(3, 4);
    }

    @Test
    void theClientFindsTheLeaderAtAnotherAddressThanItsHint() {
        FakeService tunnel = new FakeService().answers(new ClientResponse.Unavailable("connection refused"));
        servers.put("tunnel:1", tunnel);
        client.close();
        client = clientOf("follower:1", "tunnel:1");
        follows(HINT, APPLIED);
        atHint.answers(new ClientResponse.Unavailable("unknown host"));
        assertThat(propose(1)).isCompleted();

        leads(tunnel, HINT);
        timer.advance(1_000);
        assertThat(propose(2)).isCompleted();
        timer.advance(0);
        assertThat(propose(3)).isCompleted();
        assertThat(client.leaderAddress()).contains("tunnel:1");
        assertThat(direct(tunnel)).endsWith(3);
    }

    @Test
    void aForwardedCommandWithAnUnknownOutcomeIsNotSentAgain() {
        follows(HINT, new ClientResponse.Unknown("the connection was lost"));
        atHint.answers(new ClientResponse.Unavailable("connection refused"));
        assertThatThrownBy(propose(1)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(forwarded(follower)).containsExactly(1);
    }

    @Test
    void theErrorOfAGroupsClientAdvisesNoUpgrade() {
        Dispatcher.of(client).setOfGroup();
        follows(new LeaderHint(LEADER, "leader:1", 0), APPLIED);
        atHint.answers(new ClientResponse.Unavailable("connection refused"));
        CompletableFuture<?> call = propose(1);
        timer.advance(5_000);
        assertThatThrownBy(call::join)
                .hasMessageContaining("it names n1, and a group's members don't forward requests: make the leader")
                .hasMessageNotContaining("upgrade");
    }
}
