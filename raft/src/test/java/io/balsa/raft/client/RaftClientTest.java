package io.balsa.raft.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.ProgressFuture;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a client finds the leader and distinguishes outcomes. The test controls the servers and the time. */
class RaftClientTest {
    private static final Duration FIVE_SECONDS = Duration.ofSeconds(5);
    private static final byte[] COMMAND = "command".getBytes(UTF_8);

    private final FakeTimer timer = new FakeTimer();
    private final Map<String, FakeService> servers = new HashMap<>();
    private final List<String> connected = new ArrayList<>();
    private final List<RaftClient> clients = new ArrayList<>();

    private FakeService server(String address) {
        return servers.computeIfAbsent(address, unused -> new FakeService());
    }

    private RaftClientBuilder builder(String... addresses) {
        return new RaftClientBuilder()
                .addresses(List.of(addresses))
                .connector(address -> {
                    connected.add(address);
                    FakeService service = servers.get(address);
                    if (service == null) {
                        throw new IllegalStateException("connection refused");
                    }
                    return service;
                })
                .seed(7)
                .executor(Runnable::run)
                .timer(timer);
    }

    private RaftClient client(String... addresses) {
        return open(builder(addresses));
    }

    /** Opens a client that is closed with the test. */
    private RaftClient open(RaftClientBuilder builder) {
        RaftClient client = builder.build();
        clients.add(client);
        return client;
    }

    @AfterEach
    void closeClients() {
        clients.forEach(RaftClient::close);
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        try {
            future.join();
            throw new AssertionError("did not fail");
        } catch (CompletionException failure) {
            return failure.getCause();
        }
    }

    @Test
    void followsAHintAndRemembersTheLeader() {
        server("a").hintsAt("b");
        server("b").leads();
        RaftClient client = client("a");
        assertThat(client.propose(COMMAND, FIVE_SECONDS, true)).isCompleted();
        assertThat(client.propose(COMMAND, FIVE_SECONDS, true)).isCompleted();
        assertThat(client.leaderAddress()).contains("b");
        assertThat(server("a").requests).hasSize(1);
        assertThat(server("b").requests).hasSize(2);
        assertThat(timer.scheduled())
                .as("one alarm for the timeouts of all calls, and one for the leader")
                .isEqualTo(2);
        timer.advance(2_000);
        assertThat(timer.scheduled()).isZero();
    }

    @Test
    void aSlowLeaderThatFindsTheStateFullGetsTheNextCommands() {
        server("a");
        server("b");
        RaftClient client = client("a", "b");
        client.tryFirstAsLeader("a");
        assertThat(client.propose(COMMAND, FIVE_SECONDS, true)).isNotDone();
        timer.advance(2_000);
        assertThat(client.leaderAddress()).isEmpty();

        server("a").unanswered.getFirst().complete(new ClientResponse.NoRoom("full"));

        assertThat(client.leaderAddress()).contains("a");
    }

    @Test
    void aResponseThatCameWhileTheClientWasStalledIsReadBeforeItsCallTimesOut() {
        server("a");
        CompletableFuture<?> call = client("a").propose(COMMAND, FIVE_SECONDS, false);
        timer.stall(10_000);
        timer.advance(0);

        server("a").unanswered.getFirst().complete(new ClientResponse.Applied(1, COMMAND));

        assertThat(call).isCompleted();
    }

    @Test
    void aCallTimesOutAlthoughTheClientStallsAgainAndAgain() {
        server("a");
        CompletableFuture<?> call = client("a").propose(COMMAND, FIVE_SECONDS, false);

        for (int i = 0; i < 2; i++) {
            timer.stall(10_000);
            timer.advance(0);
        }

        assertThat(failureOf(call)).isInstanceOf(OutcomeUnknownException.class);
    }

    /** A read with a timeout of 40 s, which the server a reports as running for this long. */
    private CompletableFuture<?> readRunningFor(int seconds) {
        server("a");
        server("b").leads();
        RaftClient client = client("a", "b");
        client.tryFirstAsLeader("a");
        CompletableFuture<?> read = client.read(ReadConsistency.LINEARIZABLE, 0, COMMAND, Duration.ofSeconds(40));
        for (int i = 0; i < 10 * seconds; i++) {
            timer.advance(100);
            ((ProgressFuture) server("a").unanswered.getFirst()).reportProgress();
        }
        assertThat(server("b").requests).noneMatch(ClientRequest.Read.class::isInstance);
        return read;
    }

    @Test
    void aServerThatFreezesInAQueryIsLeftAfterOneAttemptTimeout() {
        CompletableFuture<?> read = readRunningFor(7);
        assertThat(read).isNotDone();
        timer.advance(2_100);
        assertThat(read).isCompleted();
    }

    @Test
    void aRunningQueryStillTimesOut() {
        assertThat(failureOf(readRunningFor(41)))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("40s");
    }

    @Test
    void findsTheLeaderAfterAllKnownServersHaveMovedOneByOne() {
        server("a").hintsAt("a2");
        server("a2").leads();
        RaftClient client = client("a");
        assertThat(client.propose(COMMAND, FIVE_SECONDS, true)).isCompleted();
        server("a").answers(new ClientResponse.Unavailable("moved"));
        for (int moves = 2; moves < 30; moves++) {
            // At first the server does not know the new leader either. So the client forgets that it was the
            // leader.
            server("a" + moves)
                    .answersInTurn(
                            new ClientResponse.NotLeader(Optional.empty()),
                            new ClientResponse.NotLeader(
                                    Optional.of(new LeaderHint(NodeId.of("a"), "a" + (moves + 1), 0))));
            server("a" + (moves + 1)).leads();
            CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, true);
            timer.advance(1_000);
            assertThat(call).isCompleted();
            server("a" + moves).answers(new ClientResponse.Unavailable("moved"));
        }
        assertThat(client.leaderAddress()).contains("a30");
        assertThat(server("a5").isClosed()).as("left long ago").isTrue();
        assertThat(server("a29").isClosed()).isFalse();
    }

    @Test
    void triesAllServersWithoutAPauseWhenTheFirstOnesCantBeReached() {
        server("c").leads();
        RaftClient client = client("a", "b", "c");
        assertThat(client.propose(COMMAND, FIVE_SECONDS, false)).isCompleted();
        assertThat(connected).contains("c");
    }

    @Test
    @Tag("case-66")
    void circularHintsLeadToALimitedNumberOfAttempts() {
        server("a").hintsAt("b");
        server("b").hintsAt("c");
        server("c").hintsAt("a");
        RaftClient client = client("a", "b", "c");
        CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, false);
        assertThat(asked("a", "b", "c")).isLessThanOrEqualTo(3);
        timer.advance(4_000);
        // The pauses are 10, 20, 40, … ms, and then at most 250 ms. This gives about 20 rounds over three servers.
        assertThat(asked("a", "b", "c")).isBetween(30, 150);
        server("b").leads();
        timer.advance(300);
        assertThat(call).isCompleted();
    }

    /** The JDK's default executor may be blocked by the application, and starts a thread for each task on two cores. */
    @Test
    void futuresCompleteOnBalsasOwnThreadsByDefault() {
        RaftClient client = open(new RaftClientBuilder()
                .addresses(List.of("a"))
                .connector(this::server)
                .timer(timer));
        CompletableFuture<String> thread = client.propose(COMMAND, Duration.ofMinutes(1), false)
                .handle((applied, failure) -> Thread.currentThread().getName());
        client.close();
        assertThat(thread.join()).startsWith("balsa-application");
    }

    @Test
    @Tag("case-66")
    void hintsLeadToALimitedNumberOfConnections() {
        int[] next = {0};
        RaftClientBuilder builder = new RaftClientBuilder()
                .addresses(List.of("h0"))
                .connector(address -> {
                    connected.add(address);
                    return new FakeService().hintsAt("h" + ++next[0]);
                })
                .executor(Runnable::run)
                .timer(timer);
        RaftClient client = open(builder);
        CompletableFuture<?> call = client.propose(COMMAND, Duration.ofMinutes(1), false);
        timer.advance(60_000);
        assertThat(failureOf(call)).isInstanceOf(NotAppliedException.class);
        assertThat(connected).hasSizeLessThanOrEqualTo(20);
    }

    /** What the server in the table below answers. It does not answer "silence". */
    private static final Map<String, ClientResponse> ANSWERS = Map.of(
            "cut", new ClientResponse.Unknown("the connection broke"),
            "invalid", new ClientResponse.Invalid("too large"),
            "full", new ClientResponse.NoRoom("the state is full"),
            "refusal", new ClientResponse.Unavailable("takes only TLS"));

    /** A call is a command that may be sent only once, one that may be repeated, or a read. */
    @ParameterizedTest
    @Tag("case-60")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # call       | answers          | ends after | requests | failure                   | message
            once         | silence          | 5000       | 1        | OutcomeUnknownException   | within 5s, tried a (no answer)
            once         | cut              | 0          | 1        | OutcomeUnknownException   | the connection broke
            repeatable   | cut refusal      | 5000       |          | OutcomeUnknownException   | takes only TLS
            repeatable   | invalid          | 0          | 1        | MalformedRequestException | too large
            repeatable   | full             | 0          | 1        | StateFullException        | the state is full
            LOCAL        | silence          | 5000       |          | NotAppliedException       | the read was not served
            LINEARIZABLE | refusal silence  | 1000       |          | NotAppliedException       | tried a (takes only TLS, then no answer)
            """)
    void aFailureTellsWhetherTheCallMayHaveHadAnEffect(
            String call, String answers, long endsAfterMillis, Integer requests, String failure, String message) {
        server("a")
                .answersInTurn(Stream.of(answers.split(" ")).map(ANSWERS::get).toArray(ClientResponse[]::new));
        RaftClient client = client("a");
        Duration timeout = endsAfterMillis == 0 ? FIVE_SECONDS : Duration.ofMillis(endsAfterMillis);
        CompletableFuture<?> result = call.equals("once") || call.equals("repeatable")
                ? client.propose(COMMAND, timeout, call.equals("repeatable"))
                : client.read(ReadConsistency.valueOf(call), 0, COMMAND, timeout);
        if (endsAfterMillis > 0) {
            timer.advance(endsAfterMillis - 1);
            assertThat(result).isNotDone();
            timer.advance(1);
        }
        assertThat(failureOf(result))
                .hasMessageContaining(message)
                .extracting(end -> end.getClass().getSimpleName())
                .isEqualTo(failure);
        if (requests != null) {
            assertThat(server("a").requests).hasSize(requests);
        }
    }

    @Test
    @Tag("case-60")
    void aTimeoutAfterRefusalsIsNotAppliedAndNamesTheAttempts() {
        server("b").answers(new ClientResponse.NotLeader(Optional.empty()));
        RaftClient client = client("a", "b");
        CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, false);
        timer.advance(5_000);
        assertThat(failureOf(call))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("no leader answered within 5s")
                .hasMessageContaining("a (connection refused)")
                .hasMessageContaining("b (is not the leader and knows none)");
    }

    @Test
    @Tag("case-57")
    void anExactlyOnceCommandIsRetriedAfterAnUnknownOutcome() {
        server("a").answersInTurn(ANSWERS.get("cut"), ANSWERS.get("cut"), new ClientResponse.Applied(7, COMMAND));
        RaftClient client = client("a");
        CompletableFuture<ClientResponse.Applied> call = client.propose(COMMAND, FIVE_SECONDS, true);
        timer.advance(100);
        assertThat(call.join().index()).isEqualTo(7);
        assertThat(server("a").requests).hasSize(3).allMatch(new ClientRequest.Propose(COMMAND)::equals);
    }

    @Test
    void anExactlyOnceCommandMovesFromASilentServerToAnother() {
        server("a");
        server("b");
        RaftClient client = client("a", "b");
        CompletableFuture<ClientResponse.Applied> call = client.propose(COMMAND, FIVE_SECONDS, true);
        String first = server("a").requests.isEmpty() ? "b" : "a";
        String second = first.equals("a") ? "b" : "a";
        timer.advance(1_999);
        assertThat(commandsTo(second)).isZero();
        timer.advance(1);
        assertThat(commandsTo(second)).isEqualTo(1);
        // A late answer of the first server counts as much as one of the second.
        server(first).unanswered.getFirst().complete(new ClientResponse.Applied(3, COMMAND));
        assertThat(call.join().index()).isEqualTo(3);
    }

    /** If the connection fails after the attempt was given up, the request was never sent. */
    @Test
    @Tag("case-60")
    void aLateRefusalShowsThatAnAttemptHadNoEffect() {
        server("a");
        RaftClient client = client("a");
        CompletableFuture<?> refused = client.propose(COMMAND, FIVE_SECONDS, true);
        timer.advance(2_000);
        server("a").unanswered.removeFirst().complete(new ClientResponse.Unavailable("can't connect"));
        server("a").answers(new ClientResponse.Unavailable("can't connect"));
        timer.advance(3_000);
        assertThat(failureOf(refused))
                .isInstanceOf(NotAppliedException.class)
                .hasMessage("the command was not applied: no leader answered within 5s, tried a (can't connect)");
    }

    @Test
    @Tag("case-60")
    void giveUpReportsWhetherTheCallMayHaveHadAnEffect() {
        server("a").answers(new ClientResponse.Unavailable("can't connect"));
        RaftClient client = client("a");
        CompletableFuture<?> unsent = client.propose(COMMAND, FIVE_SECONDS, true);
        timer.advance(1_000);
        client.giveUp(unsent, "the session was lost");
        assertThat(failureOf(unsent))
                .isInstanceOf(NotAppliedException.class)
                .hasMessage("the command was not applied: the session was lost, tried a (can't connect)");
        int before = server("a").requests.size();
        timer.advance(5_000);
        assertThat(server("a").requests).as("nothing more is sent").hasSize(before);

        server("a").answersBy(request -> Optional.empty());
        CompletableFuture<?> sent = client.propose(COMMAND, FIVE_SECONDS, true);
        client.giveUp(sent, "the session was lost");
        assertThat(failureOf(sent))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the session was lost, tried a (no answer)");

        server("a").leads();
        CompletableFuture<?> done = client.propose(COMMAND, FIVE_SECONDS, true);
        client.giveUp(done, "too late");
        assertThat(done).isCompleted();
        assertThatThrownBy(() -> client.giveUp(done.thenApply(applied -> applied), "not ours"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** If an address drops all packets, each attempt waits for its connection. */
    @Test
    @Tag("case-60")
    void aCommandWithoutAConnectionIsNotAppliedAtItsTimeout() {
        server("a").neverConnects();
        server("b").neverConnects();
        RaftClient client = client("a", "b");
        CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, true);
        timer.advance(5_000);
        assertThat(failureOf(call)).isInstanceOf(NotAppliedException.class).hasMessageContaining("no connection");
        assertThat(commandsTo("a") + commandsTo("b")).isEqualTo(3);

        CompletableFuture<?> givenUp = client.propose(COMMAND, FIVE_SECONDS, true);
        client.giveUp(givenUp, "the session was lost");
        assertThat(failureOf(givenUp)).isInstanceOf(NotAppliedException.class);
    }

    /** A stopped process accepts connections, and does not answer. Its commands have not left the client yet. */
    @Test
    void aCommandThatMustNotBeRepeatedGoesToAnotherServerIfItWasNeverSent() {
        server("a").neverConnects();
        server("b").neverConnects();
        RaftClient client = client("a", "b");
        CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, false);
        server(server("a").requests.isEmpty() ? "a" : "b").leads();
        timer.advance(1_999);
        assertThat(call).isNotDone();
        timer.advance(1);
        assertThat(call).isCompleted();
    }

    private long commandsTo(String address) {
        return server(address).requests.stream()
                .filter(ClientRequest.Propose.class::isInstance)
                .count();
    }

    private static ClientResponse.Status status(Role role, long term, String leader) {
        return new ClientResponse.Status(new NodeStatus(
                "cluster",
                NodeId.of("n"),
                role,
                term,
                Optional.of(new LeaderHint(NodeId.of("l"), leader, 0)),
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

    /** The answer of a server that reports that it leads. */
    private static Optional<ClientResponse> asLeader(ClientRequest request, long term, String address) {
        return Optional.of(
                request instanceof ClientRequest.Status
                        ? status(Role.LEADER, term, address)
                        : request instanceof ClientRequest.Propose
                                ? new ClientResponse.Applied(7, new byte[0])
                                : new ClientResponse.Answer(7, new byte[0]));
    }

    @Test
    @Tag("case-83")
    void aClientRetriesLessOftenInALongOutage() {
        RaftClient client = client("a");
        CompletableFuture<?> call = client.propose(COMMAND, Duration.ofMinutes(10), true);
        timer.advance(60_000);
        int before = connected.size();
        timer.advance(60_000);
        assertThat(connected.size() - before).isBetween(30, 60);
        server("a").leads();
        timer.advance(2_000);
        assertThat(call).isCompleted();
    }

    @Test
    void callsMoveFromAStoppedLeaderToTheNextOne() {
        server("a").leads();
        server("b")
                .answersBy(request -> Optional.of(
                        request instanceof ClientRequest.Status
                                ? status(Role.FOLLOWER, 1, "a")
                                : new ClientResponse.NotLeader(Optional.of(new LeaderHint(NodeId.of("l"), "a", 0)))));
        RaftClient client = client("a", "b");
        assertThat(client.propose(COMMAND, FIVE_SECONDS, true)).isCompleted();
        server("a").answersBy(request -> Optional.empty());
        long before = commandsTo("b");
        CompletableFuture<?> command = client.propose(COMMAND, FIVE_SECONDS, true);
        CompletableFuture<?> onlyOnce = client.propose(COMMAND, FIVE_SECONDS, false);
        CompletableFuture<?> wait = client.await(ReadConsistency.LINEARIZABLE, 0, COMMAND, Duration.ofSeconds(30));
        timer.advance(900);
        assertThat(command).isNotDone();
        assertThat(commandsTo("b")).as("as long as no other leads").isEqualTo(before);

        server("b").answersBy(request -> asLeader(request, 2, "b"));
        timer.advance(300);
        assertThat(command).isCompleted();
        assertThat(wait).isCompleted();
        assertThat(onlyOnce).as("it may have had its effect").isNotDone();
        assertThat(client.leaderAddress()).contains("b");
    }

    @Test
    void aLeaderOfAnEarlierTermIsNotTheNextLeader() {
        server("a").leads();
        server("b").hintsAt("a");
        server("c").hintsAt("a");
        RaftClient client = client("a", "b", "c");
        assertThat(client.propose(COMMAND, FIVE_SECONDS, true)).isCompleted();
        server("a").answersBy(request -> Optional.empty());
        server("b").answers(status(Role.FOLLOWER, 5, "a"));
        server("c").answers(status(Role.FOLLOWER, 5, "a"));
        CompletableFuture<?> command = client.propose(COMMAND, FIVE_SECONDS, true);
        timer.advance(600);
        server("b").answersBy(request -> asLeader(request, 3, "b"));
        timer.advance(1_300);
        assertThat(command).isNotDone();
    }

    @Test
    void aBusyLeaderIsAskedAgainAfterAPause() {
        server("a")
                .answersInTurn(
                        new ClientResponse.Busy(), new ClientResponse.Busy(), new ClientResponse.Applied(1, COMMAND));
        server("b").answers(new ClientResponse.NotLeader(Optional.empty()));
        RaftClient client = client("a");
        CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, false);
        assertThat(server("a").requests).hasSize(1);
        timer.advance(10);
        assertThat(server("a").requests).hasSize(2);
        timer.advance(20);
        assertThat(call).isCompleted();
    }

    @Test
    void readsThatNeedNoLeaderGoToThePreferredServerFirst() {
        server("a").leads();
        server("b").leads();
        server("c").leads();
        RaftClient client = open(builder("a", "b", "c").preferred("b"));
        assertThat(client.read(ReadConsistency.SESSION, 5, COMMAND, FIVE_SECONDS))
                .isCompleted();
        assertThat(server("b").requests)
                .containsExactly(new ClientRequest.Read(ReadConsistency.SESSION, 5, COMMAND, 2_000));
        server("b").answers(new ClientResponse.Unavailable("it was closed"));
        assertThat(client.read(ReadConsistency.LOCAL, 0, COMMAND, FIVE_SECONDS)).isCompleted();
        assertThat(asked("a", "c")).isEqualTo(1);
    }

    @Test
    void linearizableReadsGoToTheLeaderOrToAnotherServerIfItIsSilent() {
        server("a").hintsAt("b");
        server("b");
        RaftClient client = client("a");
        CompletableFuture<?> call = client.read(ReadConsistency.LINEARIZABLE, 0, COMMAND, FIVE_SECONDS);
        assertThat(server("b").requests).hasSize(1);
        server("a").leads();
        timer.advance(2_100);
        assertThat(call).isCompleted();
        assertThat(client.leaderAddress()).contains("a");
    }

    @Test
    void aWaitingReadIsEmptyAfterTheServersTimeout() {
        server("a");
        RaftClient client = client("a");
        CompletableFuture<Optional<ClientResponse.Answer>> call =
                client.await(ReadConsistency.SESSION, 4, COMMAND, Duration.ofSeconds(30));
        assertThat(server("a").requests)
                .containsExactly(new ClientRequest.Read(ReadConsistency.SESSION, 4, COMMAND, 30_000));
        timer.advance(30_100);
        assertThat(call).isNotDone();
        server("a").unanswered.getFirst().complete(new ClientResponse.ReadTimedOut());
        assertThat(call.join()).isEmpty();
    }

    @Test
    void statusAsksOneServerOnce() {
        server("b").leads();
        RaftClient client = client("a", "b");
        assertThat(failureOf(client.status("a", FIVE_SECONDS)))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("connection refused");
        assertThat(server("b").requests).isEmpty();
    }

    @Test
    void closingFailsEachCallWithItsOwnOutcome() {
        server("a");
        server("b").answers(new ClientResponse.Busy());
        RaftClient client = builder("a").build();
        CompletableFuture<?> unknown = client.propose(COMMAND, FIVE_SECONDS, false);
        CompletableFuture<?> read = client.read(ReadConsistency.LOCAL, 0, COMMAND, FIVE_SECONDS);
        RaftClient other = builder("b").build();
        CompletableFuture<?> notApplied = other.propose(COMMAND, FIVE_SECONDS, false);
        client.close();
        client.close();
        other.close();
        assertThat(failureOf(unknown)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(read)).isInstanceOf(NotAppliedException.class);
        assertThat(failureOf(notApplied)).isInstanceOf(NotAppliedException.class);
        assertThat(failureOf(client.propose(COMMAND, FIVE_SECONDS, true))).isInstanceOf(NotAppliedException.class);
        assertThat(server("a").isClosed()).isTrue();
        assertThat(timer.isClosed()).isTrue();
    }

    @Test
    @Tag("case-88")
    void callsBeyondTheLimitFailAtOnce() {
        server("a");
        RaftClient client = open(builder("a").maxPending(2, 1_000));
        CompletableFuture<?> first = client.propose(COMMAND, FIVE_SECONDS, false);
        CompletableFuture<?> second = client.propose(COMMAND, FIVE_SECONDS, false);
        assertThat(failureOf(client.propose(COMMAND, FIVE_SECONDS, false)))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("too many calls");
        assertThat(first).isNotDone();
        server("a").unanswered.getFirst().complete(new ClientResponse.Applied(1, COMMAND));
        assertThat(first).isCompleted();
        CompletableFuture<?> third = client.propose(COMMAND, FIVE_SECONDS, false);
        assertThat(second).isNotDone();
        assertThat(third).isNotDone();
    }

    /** Without this the requests would pile up in the connection to a server that hangs. */
    @Test
    @Tag("case-88")
    void requestsThatAServerDoesNotAnswerCountAfterTheEndOfTheirCall() {
        server("a");
        RaftClient client = open(builder("a").maxPending(2, 1_000));
        CompletableFuture<?> first = client.propose(new byte[600], FIVE_SECONDS, false);
        client.giveUp(first, "the caller has no time");
        assertThat(first).isCompletedExceptionally();
        assertThat(failureOf(client.propose(new byte[600], FIVE_SECONDS, false)))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("too many calls are under way: they may have 1000 bytes together")
                .hasMessageContaining("wait for answers");
        server("a").unanswered.getFirst().complete(new ClientResponse.Applied(1, COMMAND));
        assertThat(client.propose(new byte[600], FIVE_SECONDS, false)).isNotDone();
    }

    /** Calls that moved on to another server have an answer. What the silent one keeps must not block the next ones. */
    @Test
    void requestsLeftAtASilentServerTakeNoRoomFromCallsUnderWay() {
        server("a");
        RaftClient client = open(builder("a").maxPending(2, 1_000));
        client.giveUp(client.propose(new byte[400], FIVE_SECONDS, false), "the caller has no time");
        assertThat(client.propose(new byte[500], FIVE_SECONDS, false)).isNotDone();
        assertThat(client.propose(new byte[400], FIVE_SECONDS, false)).isNotDone();
    }

    /** It prefers a, which is silent, and was answered by b. */
    private RaftClient clientWhosePreferredServerTimedOut() {
        server("a");
        server("b").leads();
        RaftClient client = open(builder("a", "b").preferred("a"));
        CompletableFuture<?> first = client.read(ReadConsistency.LOCAL, 0, COMMAND, FIVE_SECONDS);
        timer.advance(2_000);
        assertThat(first).isCompleted();
        return client;
    }

    @Test
    void aServerThatTimedOutIsTriedLastUntilItAnswers() {
        RaftClient client = clientWhosePreferredServerTimedOut();

        assertThat(client.read(ReadConsistency.LOCAL, 0, COMMAND, FIVE_SECONDS)).isCompleted();
        assertThat(server("a").requests).hasSize(1);

        server("a").leads().unanswered.getFirst().complete(new ClientResponse.ReadTimedOut());
        assertThat(client.read(ReadConsistency.LOCAL, 0, COMMAND, FIVE_SECONDS)).isCompleted();
        assertThat(server("a").requests).hasSize(2);
    }

    @Test
    void aServerThatTimedOutIsTriedAgainByOneCallAfterAWhile() {
        RaftClient client = clientWhosePreferredServerTimedOut();
        timer.advance(30_000);

        assertThat(client.read(ReadConsistency.LOCAL, 0, COMMAND, FIVE_SECONDS)).isNotDone();
        assertThat(client.read(ReadConsistency.LOCAL, 0, COMMAND, FIVE_SECONDS)).isCompleted();
    }

    @Test
    void aCallLargerThanTheLimitIsMalformed() {
        server("a").leads();
        RaftClient client = open(builder("a").maxPending(2, 1_000));
        assertThat(failureOf(client.propose(new byte[1_001], FIVE_SECONDS, true)))
                .isInstanceOf(MalformedRequestException.class)
                .hasMessageContaining("1001 bytes");
        assertThat(client.propose(new byte[1_000], FIVE_SECONDS, true))
                .as("it took no room")
                .isCompleted();
    }

    @Test
    void futuresCompleteOnTheExecutor() {
        server("a");
        List<Runnable> executor = new ArrayList<>();
        RaftClient client = open(builder("a").executor(executor::add));
        CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, false);
        server("a").unanswered.getFirst().complete(new ClientResponse.Applied(1, COMMAND));
        assertThat(call).isNotDone();
        executor.forEach(Runnable::run);
        assertThat(call).isCompleted();
    }

    @Test
    void aCancelledCallIsNotRetried() {
        server("a").answers(new ClientResponse.Busy());
        RaftClient client = client("a");
        CompletableFuture<?> call = client.propose(COMMAND, FIVE_SECONDS, true);
        call.cancel(false);
        timer.advance(5_000);
        assertThat(server("a").requests).hasSize(1);
    }

    @Test
    void aClientNeedsAServer() {
        assertThatThrownBy(() -> builder().build()).isInstanceOf(IllegalArgumentException.class);
    }

    private int asked(String... addresses) {
        int asked = 0;
        for (String address : addresses) {
            asked += server(address).requests.size();
        }
        return asked;
    }

    @Test
    void aWatchMovesToAnotherServerOnlyBeforeItsFirstAnswer() {
        server("a").answers(new ClientResponse.Unavailable("stopping"));
        server("b");
        server("c").answers(new ClientResponse.Unavailable("stopping"));
        List<Long> told = new ArrayList<>();
        RaftClient client = client("a", "b", "c");
        CompletableFuture<?> watch = client.watch(
                ReadConsistency.SESSION, 0, COMMAND, FIVE_SECONDS, answer -> told.add(answer.appliedIndex()));
        Watcher watcher = ((ClientRequest.Read) server("b").requests.get(0)).watcher();
        for (long i = 1; i <= 5; i++) {
            timer.advance(4_000);
            assertThat(watcher.take(new ClientResponse.Answer(i, COMMAND, true)))
                    .isTrue();
        }
        assertThat(watch).as("each answer gives it time").isNotDone();
        server("b").unanswered.remove().complete(new ClientResponse.Unavailable("stopping"));
        assertThat(failureOf(watch)).isInstanceOf(NotAppliedException.class);
        assertThat(watcher.take(new ClientResponse.Answer(6, COMMAND, true)))
                .as("too late")
                .isFalse();
        assertThat(told).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(server("b").requests).hasSize(1);
    }

    @Test
    void aWatchThatEndsWhileItMovesToTheNextLeaderGetsNoAnswersFromThere() {
        server("a");
        server("b")
                .answersBy(request -> request instanceof ClientRequest.Status
                        ? Optional.of(status(Role.LEADER, 2, "b"))
                        : Optional.empty());
        RaftClient client = client("a", "b");
        client.tryFirstAsLeader("a");
        CompletableFuture<?> watch =
                client.watch(ReadConsistency.LINEARIZABLE, 0, COMMAND, Duration.ofSeconds(30), answer -> true);
        ((ClientRequest.Read) server("a").requests.get(0))
                .watcher()
                .whenEnded(() -> server("a").unanswered.remove().complete(new ClientResponse.ReadTimedOut()));
        timer.advance(10_000);

        assertThat(watch).isCompleted();
        assertThat(server("b").requests)
                .filteredOn(ClientRequest.Read.class::isInstance)
                .singleElement()
                .matches(read ->
                        !((ClientRequest.Read) read).watcher().take(new ClientResponse.Answer(1, COMMAND, true)));
    }

    @Test
    void aWatchThatIsGivenUpEndsAtTheServer() {
        server("a");
        RaftClient client = client("a");
        CompletableFuture<?> watch = client.watch(ReadConsistency.SESSION, 0, COMMAND, FIVE_SECONDS, answer -> true);
        List<String> ended = new ArrayList<>();
        ((ClientRequest.Read) server("a").requests.get(0)).watcher().whenEnded(() -> ended.add("a"));
        client.giveUp(watch, "closed");
        assertThat(ended).containsExactly("a");
        assertThat(watch).isCompletedExceptionally();
    }
}
