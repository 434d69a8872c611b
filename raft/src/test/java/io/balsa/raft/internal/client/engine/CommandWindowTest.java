package io.balsa.raft.internal.client.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeService;
import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.health.ApplyCost;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandWindowTest {
    private static final ClientResponse APPLIED = new ClientResponse.Applied(1, new byte[] {0});
    private static final ClientResponse OUT_OF_ORDER = new ClientResponse.Applied(1, new byte[] {1});
    private static final ClientResponse BLOCKED = new ClientResponse.Applied(1, new byte[] {2});

    private final FakeTimer time = new FakeTimer();
    private final FakeService server = new FakeService();

    @AutoClose
    private final RaftClient client = new RaftClientBuilder()
            .service("a", server)
            .timer(time)
            .executor(Runnable::run)
            .attemptTimeout(Duration.ofMinutes(1))
            .build();

    private final Loop loop = Dispatcher.of(client).loop();
    private final List<Call> started = new ArrayList<>();
    private final List<String> ended = new ArrayList<>();
    private boolean isOver;
    private CommandWindow window = window(new CommandWindow.Limits(3, 2, 5, 100), CommandWindow.Guarantee.IN_ORDER);

    private enum Kind {
        SMALL,
        LARGE_RESULT,
        UPKEEP,
        RELEASE,
        UNBLOCKING,
        UNWANTED
    }

    private CommandWindow window(CommandWindow.Limits limits, CommandWindow.Guarantee guarantee) {
        return new CommandWindow(Dispatcher.of(client), limits, guarantee, Duration.ofSeconds(10), () -> isOver);
    }

    private void widen(CommandWindow.Guarantee guarantee) {
        window = window(CommandWindow.Limits.of(1_024), guarantee);
    }

    private final class Call extends Entrant {
        private final Kind kind;
        private final int bytes;
        private long sequence;
        private boolean isNoOp;

        Call(Kind kind, int bytes) {
            this.kind = kind;
            this.bytes = bytes;
            sinceNanos = time.nanoTime();
        }

        void respond() {
            respond(APPLIED);
        }

        /** Responds to its last attempt. */
        void respond(ClientResponse response) {
            List<String> attempts = attempts();
            int last = attempts.size() - 1;
            while (!attempts.get(last).startsWith(sequence + " ")) {
                last--;
            }
            List.copyOf(server.unanswered).get(last).complete(response);
        }

        @Override
        protected Rank rank() {
            return switch (kind) {
                case UPKEEP -> Rank.RENEWAL;
                case RELEASE -> Rank.RELEASE;
                case UNBLOCKING -> Rank.UNBLOCKING;
                default -> Rank.WRITE;
            };
        }

        @Override
        protected boolean hasSmallResult() {
            return kind != Kind.LARGE_RESULT;
        }

        @Override
        protected int bytes() {
            return bytes;
        }

        @Override
        protected Executor caller() {
            return Runnable::run;
        }

        @Override
        protected boolean enters() {
            return kind != Kind.UNWANTED && started.add(this);
        }

        @Override
        protected byte[] encode(long number, long after, long acknowledged) {
            sequence = number;
            String text = number + (after == UNORDERED ? " unordered" : " after " + after) + (isNoOp ? " no-op" : "");
            return text.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        protected boolean becomesNoOp(RequestException rejection) {
            isNoOp = true;
            return true;
        }

        @Override
        protected Verdict judge(ClientResponse.Applied response) {
            return List.of(Verdict.FINAL, Verdict.OUT_OF_ORDER, Verdict.BLOCKED).get(response.result()[0]);
        }

        @Override
        protected boolean outlastsTimeout(boolean isInDoubt) {
            return false;
        }

        @Override
        protected void overdue() {
            ended.add("overdue " + bytes);
        }

        @Override
        protected void applied(long number, ClientResponse.Applied response) {}

        @Override
        protected void failed(RequestException failure) {
            ended.add(failure.getClass().getSimpleName() + " " + bytes);
        }

        @Override
        protected void timedOut() {
            ended.add("timed out " + bytes);
        }

        @Override
        protected void evicted() {
            ended.add("evicted " + bytes);
        }
    }

    private List<String> attempts() {
        return server.requests.stream()
                .map(request -> new String(((ClientRequest.Propose) request).command(), StandardCharsets.UTF_8))
                .toList();
    }

    private Call add(Kind kind, int bytes) {
        Call call = new Call(kind, bytes);
        loop.run(() -> window.add(call));
        return call;
    }

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            add(Kind.SMALL, 0);
        }
    }

    @Test
    void numbersFromOneAndAcknowledgesCompletedCommands() {
        add(3);
        assertThat(started).extracting(call -> call.sequence).containsExactly(1L, 2L, 3L);
        started.get(1).respond();
        assertThat(window.acknowledged())
                .as("the first command may be sent again, so the cluster must keep its result and all later ones")
                .isZero();
        started.get(0).respond();
        assertThat(window.acknowledged()).isEqualTo(2);
        started.get(2).respond();
        assertThat(window.acknowledged()).isEqualTo(3);
    }

    @Test
    void limitsTheDistanceFromTheOldestCommandNotOnlyTheCount() {
        add(4);
        started.get(1).respond();
        started.get(2).respond();
        assertThat(started).as("the cluster keeps the results after the oldest").hasSize(3);
        started.get(0).respond();
        assertThat(started).hasSize(4);
    }

    @Test
    void thousandsOfCommandsThatAreNoLongerWantedGetNoNumber() {
        add(3);
        for (int i = 0; i < 20_000; i++) {
            add(Kind.UNWANTED, 0);
        }
        Call wanted = add(Kind.SMALL, 0);
        started.get(0).respond();
        assertThat(wanted.sequence).isEqualTo(4);
    }

    @Test
    void upkeepHasItsOwnReserveAndGoesFirst() {
        add(4);
        add(Kind.UPKEEP, 0);
        add(Kind.UPKEEP, 0);
        Call third = add(Kind.UPKEEP, 0);
        assertThat(started).hasSize(5);
        started.get(0).respond();
        assertThat(started).hasSize(6).endsWith(third);
    }

    @Test
    void aKeepAliveInAFullWindowTakesNoFurtherNumbers() {
        add(3);
        assertThat(List.of(window.numberOfKeepAlive(), window.numberOfKeepAlive(), window.numberOfKeepAlive()))
                .containsExactly(4L, 5L, 5L);
        List.copyOf(started).forEach(Call::respond);
        assertThat(window.acknowledged()).isEqualTo(5);
        assertThat(window.numberOfKeepAlive()).isEqualTo(6);
    }

    /** A deletion must not overtake the value that it deletes. */
    @Test
    void aValueThatWaitsForBytesIsNotOvertaken() {
        Call first = add(Kind.SMALL, 60);
        Call large = add(Kind.SMALL, 41);
        Call small = add(Kind.SMALL, 0);
        Call upkeep = add(Kind.UPKEEP, 50);
        assertThat(started).containsExactly(first, upkeep);
        upkeep.respond();
        first.respond();
        assertThat(started).containsExactly(first, upkeep, large, small);
    }

    @Test
    void commandsWithLargeResultsHaveAShorterWindow() {
        add(2);
        add(Kind.LARGE_RESULT, 0);
        assertThat(started).hasSize(2);
        started.get(0).respond();
        assertThat(started).hasSize(3);
    }

    @Test
    void theTimeoutOfQueuedCommandsCountsFromTheLastResponseToAnOrdinaryOne() {
        add(4);
        add(Kind.SMALL, 1);
        time.advance(9_000);
        started.get(0).respond();
        time.advance(9_000);
        add(Kind.UPKEEP, 0).respond();
        assertThat(ended).isEmpty();
        time.advance(1_000);
        assertThat(ended).contains("timed out 1").hasSize(4);
    }

    @Test
    void aCommandWithNextToNoTimeLeftIsNotSent() {
        add(3);
        time.advance(500);
        add(Kind.SMALL, 1);
        time.advance(9_500);

        assertThat(ended).contains("timed out 1");
        assertThat(started).hasSize(3);
    }

    @Test
    void nothingStartsInASessionThatIsOver() {
        for (int bytes = 1; bytes <= 5; bytes++) {
            add(Kind.SMALL, bytes);
        }
        isOver = true;
        started.get(0).respond();
        loop.run(() -> window.end("the session was closed"));

        assertThat(ended)
                .containsExactly("evicted 4", "evicted 5", "OutcomeUnknownException 2", "OutcomeUnknownException 3");
    }

    @Test
    void afterAFailureTheFirstCommandProbesAndTheOthersFollowInOrderAtAGrowingRate() {
        widen(CommandWindow.Guarantee.IN_ORDER);
        add(5);
        started.get(0).respond(new ClientResponse.Busy());
        started.subList(1, 5).forEach(call -> call.respond(OUT_OF_ORDER));
        add(1);
        time.advance(100);
        assertThat(attempts()).hasSize(6).endsWith("1 after 0");

        started.get(0).respond();
        assertThat(attempts()).endsWith("1 after 0", "2 after 0", "3 after 2");
        started.get(1).respond();
        started.get(2).respond();
        assertThat(attempts()).hasSize(11).endsWith("4 after 3", "5 after 4", "6 after 5");
    }

    @Test
    void theNextBurstAfterACongestedLogIsSentAtOnce() {
        widen(CommandWindow.Guarantee.IN_ORDER);
        add(1);
        started.get(0).respond(ApplyCost.CONGESTED);
        time.advance(100);
        started.get(0).respond();

        add(5);

        assertThat(attempts()).hasSize(7).endsWith("6 after 5");
    }

    static List<ClientResponse> withoutALeader() {
        return List.of(
                new ClientResponse.NotLeader(Optional.empty()),
                new ClientResponse.Unavailable("connection refused"),
                new ClientResponse.Unknown("the connection was lost"),
                NextLeader.HANDING_OVER);
    }

    @ParameterizedTest
    @MethodSource("withoutALeader")
    void withoutALeaderOnlyTheFirstCommandRetriesAndTheWindowKeepsItsSize(ClientResponse failure) {
        widen(CommandWindow.Guarantee.IN_ORDER);
        add(5);
        started.forEach(call -> call.respond(failure));
        for (int round = 0; round < 3; round++) {
            add(1);
            time.advance(250);
            started.get(0).respond(failure);
        }
        time.advance(250);
        assertThat(attempts().subList(5, attempts().size())).containsOnly("1 after 0");

        started.get(0).respond();
        assertThat(attempts())
                .endsWith("2 after 0", "3 after 2", "4 after 3", "5 after 4", "6 after 5", "7 after 6", "8 after 7");
    }

    @Test
    void responsesOfTheOutgoingLeaderDoNotSendItTheWindowAgain() {
        widen(CommandWindow.Guarantee.IN_ORDER);
        add(5);
        started.subList(2, 5).forEach(call -> call.respond(NextLeader.HANDING_OVER));
        started.get(0).respond();
        assertThat(attempts()).hasSize(5);

        started.get(1).respond();
        assertThat(attempts()).hasSize(6).endsWith("3 after 0");
    }

    @Test
    void aBusyNewLeaderGetsTheWindowAtAGrowingRate() {
        widen(CommandWindow.Guarantee.IN_ORDER);
        add(5);
        started.forEach(call -> call.respond(new ClientResponse.NotLeader(Optional.empty())));
        time.advance(100);
        started.get(0).respond(new ClientResponse.Busy());
        time.advance(100);
        started.get(0).respond();

        assertThat(attempts()).endsWith("1 after 0", "2 after 0", "3 after 2");
    }

    @Test
    void aRejectedCommandIsSkipped() {
        add(3);
        started.get(1).respond(new ClientResponse.NoRoom("full"));
        started.get(2).respond(OUT_OF_ORDER);
        started.get(0).respond();

        assertThat(ended).containsExactly("StateFullException 0");
        assertThat(attempts()).containsExactly("1 after 0", "2 after 1", "3 after 2", "3 after 0");
    }

    @Test
    void aNoOpFindsOutWhetherARejectedCommandWasAppliedBefore() {
        add(1);
        started.get(0).respond(new ClientResponse.Unknown("lost"));
        time.advance(100);
        started.get(0).respond(new ClientResponse.NoRoom("full"));

        assertThat(attempts()).containsExactly("1 after 0", "1 after 0", "1 after 0 no-op");
        assertThat(ended).isEmpty();
    }

    @Test
    void aLateRejectionEndsACommandUnlessItsRetryIsInFlight() {
        window = new CommandWindow(
                Dispatcher.of(client),
                CommandWindow.Limits.of(1_024),
                CommandWindow.Guarantee.IN_ORDER,
                Duration.ofMinutes(10),
                () -> false);
        add(Kind.SMALL, 1);
        add(Kind.SMALL, 2);
        time.advance(61_000);
        assertThat(attempts()).containsExactly("1 after 0", "2 after 1", "1 after 0");

        List.copyOf(server.unanswered).subList(0, 2).forEach(late -> late.complete(new ClientResponse.NoRoom("full")));

        assertThat(ended).containsExactly("StateFullException 2");
    }

    @Test
    void commandsInFlightDoNotTimeOutWhileEarlierOnesGetResponses() {
        add(3);
        for (Call call : List.copyOf(started)) {
            time.advance(9_000);
            call.respond();
        }

        assertThat(ended).isEmpty();
    }

    @Test
    void aReleaseIsUpkeepOnlyWhenNoWriteIsAheadOfIt() {
        Call write = add(Kind.SMALL, 0);
        add(Kind.RELEASE, 0);
        write.respond();
        add(Kind.RELEASE, 0);

        assertThat(attempts()).containsExactly("1 after 0", "2 after 1", "3 after 2");
        assertThat(server.requests)
                .map(request -> ((ClientRequest.Propose) request).isUpkeep())
                .containsExactly(false, false, true);
    }

    @Test
    void withOlderServersAReleaseWaitsForTheWritesBeforeIt() {
        widen(CommandWindow.Guarantee.ONCE);
        add(2);
        add(Kind.RELEASE, 0);
        started.get(1).respond();
        assertThat(attempts()).hasSize(2);

        started.get(0).respond();
        assertThat(attempts()).endsWith("3 after 0");
    }

    @Test
    void onlyWhatMayUnblockABlockedCommandPassesIt() {
        widen(CommandWindow.Guarantee.IN_ORDER);
        Call blocked = add(Kind.SMALL, 0);
        add(Kind.UNBLOCKING, 0);
        blocked.respond(BLOCKED);
        add(Kind.RELEASE, 0);
        add(Kind.UNBLOCKING, 0);

        assertThat(attempts()).containsExactly("1 after 0", "2 after 1", "2 unordered", "4 unordered");
    }

    @Test
    void aBlockedCommandThatTimesOutLeavesTheNextOneItsTime() {
        Call blocked = add(Kind.SMALL, 1);
        add(Kind.RELEASE, 2);
        blocked.respond(BLOCKED);
        time.advance(10_000);

        assertThat(ended).containsExactly("OutcomeUnknownException 1");
        assertThat(attempts()).endsWith("2 after 0");
    }

    @Test
    void commandsThatAreBlockedInARowGiveUpTogether() {
        server.answers(BLOCKED);
        add(3);
        time.advance(9_900);

        assertThat(ended).containsExactly("BusyException 0", "BusyException 0", "BusyException 0");
    }
}
