package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ReadConsistency;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls that block: {@code call} of members and clients, and {@code ask}. */
class BlockingCallTest extends GroupFixture {
    /** More than the calls with futures that may be in flight. */
    private static final int MANY = 20_000;

    /** Eight of these take all capacity of blocking calls. The node would reject them, but none gets that far. */
    private static final byte[] LARGE = new byte[8 << 20];

    private static final byte[] EMPTY = new byte[0];

    private Members members = new Members("n1");
    private volatile CountDownLatch gate = new CountDownLatch(0);
    private volatile Runnable inCommand = () -> {};

    enum Via {
        MEMBER,
        CLIENT
    }

    private interface Calls {
        byte[] call(byte[] command, Duration timeout);
    }

    /** Counts its commands. Commands and queries wait for the gate, and return the count. */
    private final class Counter implements ReplicatedState, Queryable {
        int count;

        @Override
        public byte[] apply(byte[] command) {
            inCommand.run();
            count++;
            return query(EMPTY);
        }

        @Override
        public byte[] query(byte[] query) {
            if (query.length > 0) {
                throw new IllegalArgumentException("no such query");
            }
            try {
                gate.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return command(Integer.toString(count));
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(count);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            count = input.readInt();
        }
    }

    /** A virtual thread that makes one call. */
    private static final class Caller {
        final CompletableFuture<Integer> result = new CompletableFuture<>();
        final Thread thread;
        volatile boolean isInterruptedAfterwards;

        Caller(Supplier<byte[]> call) {
            thread = Thread.startVirtualThread(() -> {
                try {
                    result.complete(number(call.get()));
                } catch (RuntimeException failure) {
                    isInterruptedAfterwards = Thread.currentThread().isInterrupted();
                    result.completeExceptionally(failure);
                }
            });
        }

        boolean waits() {
            return thread.getState() == Thread.State.WAITING || thread.getState() == Thread.State.TIMED_WAITING;
        }

        void failsOnInterruptWith(Class<? extends Throwable> type) {
            await(this::waits);
            thread.interrupt();
            assertThatThrownBy(() -> get(result))
                    .cause()
                    .isExactlyInstanceOf(type)
                    .hasMessageContaining("interrupted");
            assertThat(isInterruptedAfterwards).isTrue();
        }
    }

    private static int number(byte[] result) {
        return Integer.parseInt(new String(result, UTF_8));
    }

    private static List<Caller> waitingCallers(int count, Supplier<byte[]> call) {
        List<Caller> callers =
                IntStream.range(0, count).mapToObj(_ -> new Caller(call)).toList();
        await(() -> callers.stream().allMatch(caller -> caller.waits() || caller.result.isDone()));
        return callers;
    }

    private static List<Integer> resultsOf(List<Caller> callers) throws Exception {
        List<Integer> results = new ArrayList<>();
        for (Caller caller : callers) {
            results.add(get(caller.result));
        }
        return results;
    }

    private static void assertEachAppliedOnce(List<Caller> callers, int countBefore) throws Exception {
        assertThat(resultsOf(callers).stream().sorted().toList())
                .isEqualTo(IntStream.rangeClosed(countBefore + 1, countBefore + callers.size())
                        .boxed()
                        .toList());
    }

    private RaftGroup.Builder<Counter> builder(String id) {
        return members.withoutHandover(id, data).state(Counter::new);
    }

    private RaftGroupClient.Builder clientBuilder() {
        return RaftGroupClient.builder(members.addresses.values().toArray(String[]::new));
    }

    private RaftGroupClient open(RaftGroupClient.Builder builder) {
        RaftGroupClient client = builder.requestTimeout(TIMEOUT).open();
        open.addFirst(client);
        return client;
    }

    private Calls calls(Via via, RaftGroup<Counter> member) {
        return switch (via) {
            case MEMBER -> member::call;
            case CLIENT -> open(clientBuilder())::call;
        };
    }

    /** Starts the first of two members, so that there is no leader until the second starts. */
    private RaftGroup<Counter> startWithoutQuorum() {
        members = new Members("n1", "n2");
        return start(builder("n1"));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void manyVirtualThreadsAllSucceedOnce(Via via) throws Exception {
        Calls calls = calls(via, start(builder("n1")));
        gate = newGate();
        List<Caller> callers = waitingCallers(MANY, () -> calls.call(EMPTY, TIMEOUT));
        gate.countDown();

        assertEachAppliedOnce(callers, 0);
    }

    @Test
    @Tag("slow")
    void manyVirtualThreadsAllGetTheirQueries() throws Exception {
        start(builder("n1")).call(EMPTY);
        RaftGroupClient client = open(clientBuilder());
        gate = newGate();
        List<Caller> callers = waitingCallers(MANY, () -> client.ask(EMPTY));
        gate.countDown();

        assertThat(resultsOf(callers)).containsOnly(1);
    }

    @Test
    @Tag("slow")
    void manyVirtualThreadsSucceedOnceWhileTheLeaderCloses() throws Exception {
        members = new Members("n1", "n2", "n3");
        List<RaftGroup<Counter>> all = members.addresses.keySet().stream()
                .map(id -> start(members.builder(id, data).state(Counter::new)))
                .toList();
        RaftGroup<Counter> leader = leaderOf(all);
        RaftGroup<Counter> follower = all.get((all.indexOf(leader) + 1) % all.size());
        follower.call(EMPTY);
        gate = newGate();
        List<Caller> callers = waitingCallers(MANY, () -> follower.call(EMPTY));
        gate.countDown();
        leader.close();

        assertEachAppliedOnce(callers, 1);
    }

    @Test
    @Tag("slow")
    void aCallWaitsBehindProposalsThatHaveReachedTheirLimit() throws Exception {
        RaftGroup<Counter> group = start(builder("n1"));
        gate = newGate();
        int accepted = 16_384;
        IntStream.range(0, accepted).forEach(_ -> {
            var _ = group.propose(EMPTY);
        });
        assertThatThrownBy(() -> get(group.propose(EMPTY))).hasMessageContaining("too many commands are in flight");
        List<Caller> callers = waitingCallers(1, () -> group.call(EMPTY));
        gate.countDown();

        assertEachAppliedOnce(callers, accepted);
    }

    @ParameterizedTest
    @EnumSource
    void failuresAreNotWrapped(Via via) {
        RaftGroup<Counter> group = start(builder("n1").validator(command -> {
            if (command.length == 1) {
                throw new IllegalArgumentException("too short");
            }
        }));
        Calls calls = calls(via, group);

        assertThatThrownBy(() -> calls.call(new byte[1], TIMEOUT))
                .isInstanceOf(MalformedRequestException.class)
                .hasMessageContaining("too short");
        assertThatThrownBy(() -> calls.call(new byte[65 << 20], TIMEOUT)).isInstanceOf(MalformedRequestException.class);
        assertThat(number(calls.call(EMPTY, TIMEOUT))).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void anInterruptAfterTheSendLeavesTheOutcomeUnknown(Via via) {
        Calls calls = calls(via, start(builder("n1")));
        CompletableFuture<Void> applying = new CompletableFuture<>();
        inCommand = () -> applying.complete(null);
        gate = newGate();
        Caller caller = new Caller(() -> calls.call(EMPTY, TIMEOUT));
        await(applying::isDone);

        caller.failsOnInterruptWith(OutcomeUnknownException.class);

        gate.countDown();
        assertThat(number(calls.call(EMPTY, TIMEOUT))).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void callsThatEndBeforeTheirSendAreNeverAppliedAndReleaseTheirCapacity(Via via) throws Exception {
        Calls calls = calls(via, startWithoutQuorum());
        List<Caller> queued = waitingCallers(8, () -> calls.call(LARGE, TIMEOUT));

        assertThatThrownBy(() -> calls.call(EMPTY, Duration.ofMillis(20)))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("it waited for capacity behind earlier calls for 20ms");
        new Caller(() -> calls.call(EMPTY, TIMEOUT)).failsOnInterruptWith(NotAppliedException.class);
        queued.forEach(caller -> caller.failsOnInterruptWith(NotAppliedException.class));
        new Caller(() -> calls.call(EMPTY, TIMEOUT)).failsOnInterruptWith(NotAppliedException.class);
        assertThatThrownBy(() -> calls.call(EMPTY, Duration.ofMillis(20))).isInstanceOf(NotAppliedException.class);

        start(builder("n2"));
        assertThat(number(calls.call(EMPTY, TIMEOUT))).isEqualTo(1);
    }

    @Test
    void anInterruptedThreadSendsNothing() {
        RaftGroup<Counter> group = start(builder("n1"));
        group.call(EMPTY);

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> group.call(EMPTY)).isInstanceOf(NotAppliedException.class);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(number(group.call(EMPTY))).isEqualTo(2);
    }

    @Test
    void aCloseFailsTheCallersThatWaitForCapacity() {
        members = new Members("n1", "n2");
        RaftGroup<Counter> group =
                builder("n1").requestTimeout(Duration.ofMillis(100)).start();
        open.add(group);
        List<Caller> callers = waitingCallers(10, () -> group.call(LARGE, TIMEOUT.multipliedBy(2)));

        group.close();

        for (Caller caller : callers) {
            assertThatThrownBy(() -> get(caller.result))
                    .hasCauseInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("closed");
        }
        assertThatThrownBy(() -> group.call(EMPTY)).isInstanceOf(NotAppliedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallThatWouldWaitForItsOwnThreadFails(boolean isQuick) throws Exception {
        RaftGroup<Counter> group = start(isQuick ? builder("n1").quickState() : builder("n1"));
        CompletableFuture<byte[]> nested = new CompletableFuture<>();
        inCommand = () -> nested.completeAsync(() -> group.call(EMPTY), Runnable::run);

        group.call(EMPTY);

        assertThatThrownBy(() -> get(nested)).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> get(group.read(_ -> group.call(EMPTY))))
                .hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> group.readShared(_ -> group.call(EMPTY)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("its own thread");
        assertThat(number(group.call(EMPTY))).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aContinuationMayCall(boolean isQuick) throws Exception {
        RaftGroup<Counter> group = start(isQuick ? builder("n1").quickState().quickContinuations() : builder("n1"));

        for (int round = 1; round <= 10; round++) {
            assertThat(number(get(group.propose(EMPTY).thenApply(_ -> group.call(EMPTY)))))
                    .isEqualTo(3 * round - 1);
            assertThat(number(get(group.read(state -> state.count).thenApply(_ -> group.call(EMPTY)))))
                    .isEqualTo(3 * round);
        }
    }

    @Test
    void theOnlyThreadOfTheExecutorMayCallAndAsk() throws Exception {
        try (ExecutorService executor = Executors.newSingleThreadExecutor()) {
            RaftGroup<Counter> group = start(builder("n1").executor(executor));
            RaftGroupClient client = open(clientBuilder().executor(executor));

            assertThat(get(CompletableFuture.supplyAsync(
                            () -> List.of(
                                    number(group.call(EMPTY)), number(client.call(EMPTY)), number(client.ask(EMPTY))),
                            executor)))
                    .containsExactly(1, 2, 2);
        }
    }

    @Test
    void aContinuationOnTheClientsOwnThreadFailsInsteadOfHanging() {
        start(builder("n1"));
        RaftGroupClient client = open(clientBuilder().executor(Runnable::run));
        gate = newGate();
        CompletableFuture<byte[]> nested = client.propose(EMPTY).thenApply(_ -> client.ask(EMPTY));
        gate.countDown();
        // A thread that waits for the future itself may run the continuation.
        await(nested::isDone);

        assertThatThrownBy(() -> get(nested)).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void askServesEachConsistencyAndThrowsTheRejection() {
        start(builder("n1"));
        RaftGroupClient client = open(clientBuilder());
        client.call(EMPTY);

        for (ReadConsistency consistency : ReadConsistency.values()) {
            assertThat(number(client.ask(consistency, TIMEOUT, EMPTY))).isEqualTo(1);
        }
        assertThatThrownBy(() -> client.ask(new byte[1]))
                .isInstanceOf(MalformedRequestException.class)
                .hasMessageContaining("no such query");
        assertThatThrownBy(() -> client.ask(new byte[65 << 20])).isInstanceOf(MalformedRequestException.class);
        client.close();
        assertThatThrownBy(() -> client.ask(EMPTY)).isInstanceOf(NotAppliedException.class);
    }

    @Test
    void interruptedQueriesReleaseTheirCapacity() {
        RaftGroupClient client = open(clientBuilder());
        List<Caller> unserved = waitingCallers(64, () -> client.ask(new byte[1 << 20]));
        assertThatThrownBy(() -> client.ask(ReadConsistency.LOCAL, Duration.ofMillis(20), EMPTY))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("it waited for capacity");

        unserved.forEach(caller -> caller.failsOnInterruptWith(NotAppliedException.class));

        start(builder("n1"));
        assertThat(number(client.ask(EMPTY))).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"LINEARIZABLE", "LOCAL"})
    @Tag("slow")
    void manyVirtualThreadsAllReadShared(ReadConsistency consistency) throws Exception {
        RaftGroup<Counter> group = start(builder("n1"));
        CompletableFuture<Void> applying = new CompletableFuture<>();
        inCommand = () -> applying.complete(null);
        gate = newGate();
        var _ = group.propose(EMPTY);
        await(applying::isDone);
        List<Caller> callers = waitingCallers(MANY, () -> group.readShared(consistency, state -> state.query(EMPTY)));
        gate.countDown();

        assertThat(resultsOf(callers)).containsOnly(1);
    }
}
