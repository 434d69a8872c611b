package io.balsa.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client whose loop has a thread sends what is queued together. The test controls loop, servers and time. */
class CommandRunsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ClientResponse APPLIED = new ClientResponse.Applied(1, new byte[0]);

    private final FakeTimer timer = new FakeTimer();
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final FakeService leader = new FakeService();
    private final FakeService other = new FakeService();
    private final List<Integer> runSizes = new ArrayList<>();

    private final RaftService countsRuns = new RaftService() {
        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            return leader.submit(request);
        }

        @Override
        public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
            runSizes.add(commands.size());
            return leader.submitAll(commands, responses);
        }
    };

    @AutoClose
    private final RaftClient client = new RaftClientBuilder()
            .addresses(List.of("a"))
            .connector(address -> address.equals("a") ? countsRuns : other)
            .batchOn(loop::add)
            .executor(Runnable::run)
            .timer(timer)
            .seed(7)
            .build();

    @BeforeEach
    void findTheLeader() {
        leader.answersInTurn(APPLIED, null);
        CompletableFuture<?> first = propose(0, true);
        turn();
        assertThat(first).isCompleted();
        leader.requests.clear();
        runSizes.clear();
        leader.answersInTurn((ClientResponse) null);
    }

    private CompletableFuture<ClientResponse.Applied> propose(int command, boolean exactlyOnce) {
        return client.propose(new byte[] {(byte) command}, TIMEOUT, exactlyOnce);
    }

    private void turn() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    private static List<Integer> commandsOf(FakeService server) {
        return server.requests.stream()
                .filter(ClientRequest.Propose.class::isInstance)
                .map(request -> (int) ((ClientRequest.Propose) request).command()[0])
                .toList();
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        return call.handle((value, failure) -> failure).getNow(null);
    }

    @Test
    void whatIsQueuedLeavesTogetherAndEachCommandGetsItsOwnResponse() {
        List<CompletableFuture<ClientResponse.Applied>> calls =
                List.of(propose(1, true), propose(2, true), propose(3, false));
        turn();
        assertThat(runSizes).containsExactly(3);

        leader.unanswered.removeLast().complete(new ClientResponse.Applied(9, new byte[0]));
        leader.unanswered.removeLast().complete(new ClientResponse.NoRoom("full"));
        turn();
        assertThat(calls.get(0)).isNotDone();
        assertThat(failureOf(calls.get(1))).isInstanceOf(StateFullException.class);
        assertThat(calls.get(2)).isCompletedWithValueMatching(applied -> applied.index() == 9);
    }

    @Test
    void aCommandWithAShortTimeoutKeepsItsPlaceAndItsTimeout() {
        CompletableFuture<?> before = propose(1, true);
        CompletableFuture<?> hurried = client.propose(new byte[] {2}, Duration.ofMillis(10), true);
        CompletableFuture<?> after = propose(3, true);
        turn();
        timer.advance(10);
        turn();

        assertThat(commandsOf(leader)).containsExactly(1, 2, 3);
        assertThat(failureOf(hurried)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(List.of(before, after)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void commandsFollowAHintInTheirOrder() {
        leader.hintsAt("b");
        other.leads();
        List<CompletableFuture<?>> calls = List.of(propose(1, false), propose(2, false), propose(3, false));
        turn();
        assertThat(commandsOf(other)).containsExactly(1, 2, 3);
        assertThat(calls).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
    }

    @Test
    void onlyARepeatableCommandIsSentAgainAfterAnUnknownOutcome() {
        CompletableFuture<?> once = propose(1, false);
        CompletableFuture<?> repeatable = propose(2, true);
        turn();
        leader.leads();
        List.copyOf(leader.unanswered).forEach(response -> response.complete(new ClientResponse.Unknown("lost")));
        timer.advance(100);

        assertThat(commandsOf(leader)).containsExactly(1, 2, 2);
        assertThat(failureOf(once)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(repeatable).isCompleted();
    }

    @Test
    void aCommandThatWasJustSentToASilentLeaderMovesToItsSuccessorToo() {
        try (RaftClient ofTwo = new RaftClientBuilder()
                .addresses(List.of("a", "b"))
                .connector(address -> address.equals("a") ? leader : other)
                .batchOn(loop::add)
                .executor(Runnable::run)
                .timer(timer)
                .seed(7)
                .build()) {
            ofTwo.tryFirstAsLeader("a");
            CompletableFuture<?> old = ofTwo.propose(new byte[] {1}, TIMEOUT, true);
            turn();
            timer.advance(600);
            CompletableFuture<?> recent = ofTwo.propose(new byte[] {2}, TIMEOUT, true);
            turn();
            assertThat(commandsOf(leader)).containsExactly(1, 2);

            other.leads();
            other.unanswered.removeLast().complete(statusOfALeader());
            turn();

            assertThat(commandsOf(other)).containsExactly(1, 2);
            assertThat(List.of(old, recent)).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
        }
    }

    private static ClientResponse statusOfALeader() {
        return new ClientResponse.Status(new NodeStatus(
                "main",
                NodeId.of("b"),
                Role.LEADER,
                2,
                Optional.empty(),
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

    @Test
    void aCallTimesOutAtItsTimeEvenIfTheLoopNeverRuns() {
        CompletableFuture<?> call = propose(1, false);
        timer.advance(TIMEOUT.toMillis() - 1);
        assertThat(call).isNotDone();
        timer.advance(1);
        assertThat(failureOf(call)).isInstanceOf(OutcomeUnknownException.class);
        turn();
        assertThat(commandsOf(leader)).containsExactly(1);
        timer.advance(5_000);
        assertThat(timer.scheduled()).isZero();
    }

    @Test
    void aCommandThatWaitsForAConnectionIsTakenBack() {
        leader.neverConnects();
        CompletableFuture<?> kept = propose(1, false);
        CompletableFuture<?> givenUp = propose(2, false);
        turn();
        client.giveUp(givenUp, "not wanted");
        turn();
        assertThat(failureOf(givenUp)).isInstanceOf(NotAppliedException.class);
        assertThat(kept).isNotDone();
    }

    @Test
    void aCommandThatIsGivenUpInTheQueueIsNeverSent() {
        CompletableFuture<?> call = propose(1, true);
        client.giveUp(call, "not wanted");
        turn();
        assertThat(failureOf(call)).isInstanceOf(NotAppliedException.class);
        timer.advance(5_000);
        assertThat(leader.requests).isEmpty();
        assertThat(timer.scheduled()).isZero();
    }

    @Test
    void closingEndsSentAndQueuedCommandsWithWhatIsKnownOfEach() {
        CompletableFuture<?> sent = propose(1, true);
        turn();
        CompletableFuture<?> queued = propose(2, true);
        client.close();
        turn();
        assertThat(failureOf(sent)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(queued)).isInstanceOf(NotAppliedException.class);
        assertThat(commandsOf(leader)).containsExactly(1);
    }
}
