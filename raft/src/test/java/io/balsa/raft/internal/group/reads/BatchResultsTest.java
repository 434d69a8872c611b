package io.balsa.raft.internal.group.reads;

import static io.balsa.raft.port.ReadConsistency.LINEARIZABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.FakeTimer;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the results of a batch reach the executor. The test plays the node, the executor and the timer. */
class BatchResultsTest {
    private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int SIZE = 4;

    private final FakeTimer clock = new FakeTimer();
    private final FakeTimer alarms = new FakeTimer();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final RaftClient client = new RaftClientBuilder()
            .service("a", request -> new CompletableFuture<>())
            .timer(clock)
            .executor(this::execute)
            .maxPending(SIZE, 1 << 20)
            .build();
    private final List<Integer> completed = new ArrayList<>();
    private FunctionReads<String> reads = newReads(Optional.of(alarms::schedule));
    private boolean isExecutorClosed;
    private FunctionBatch batch;
    private CompletableFuture<ClientResponse> response;

    private FunctionReads<String> newReads(Optional<Loop.Alarms> withAlarms) {
        return new FunctionReads<>(
                client,
                (request, sent) -> {
                    batch = sent;
                    response = new CompletableFuture<>();
                    sent.open(minIndex -> true);
                    return response;
                },
                () -> "state",
                Optional.empty(),
                withAlarms,
                100);
    }

    private void execute(Runnable task) {
        if (isExecutorClosed) {
            task.run();
        } else {
            tasks.add(task);
        }
    }

    @AfterEach
    void close() {
        client.close();
    }

    private CompletableFuture<Integer> read(ReadConsistency level, int result) {
        return reads.read(level, 0, TIMEOUT_NANOS, state -> result);
    }

    private List<CompletableFuture<Integer>> sealedBatch(ReadConsistency level) {
        List<CompletableFuture<Integer>> results =
                IntStream.range(0, SIZE).mapToObj(i -> read(level, i)).toList();
        results.forEach(result -> {
            CompletableFuture<?> unused = result.thenAccept(completed::add);
        });
        batch.seal();
        return results;
    }

    private void runFunctions(int count) {
        for (int i = 0; i < count; i++) {
            batch.runNext();
        }
    }

    private void serve() {
        runFunctions(batch.remaining());
        response.complete(new ClientResponse.Answer(1, new byte[0]));
    }

    /** Returns how many tasks it has run. */
    private int runTasks() {
        int count = 0;
        for (; !tasks.isEmpty(); count++) {
            tasks.remove().run();
        }
        return count;
    }

    @Test
    void linearizableReadsCompleteInOrderInOneTask() {
        sealedBatch(LINEARIZABLE);
        serve();

        assertThat(runTasks()).isOne();
        assertThat(completed).containsExactly(0, 1, 2, 3);
        assertThat(alarms.scheduled()).isZero();
    }

    @ParameterizedTest
    @EnumSource(ReadConsistency.class)
    void anApplicationsExecutorGetsATaskPerResult(ReadConsistency level) {
        reads = newReads(Optional.empty());
        assertOneByOne(level);
    }

    @ParameterizedTest
    @EnumSource(names = "LINEARIZABLE", mode = EnumSource.Mode.EXCLUDE)
    void otherResultsLeaveAtOnce(ReadConsistency level) {
        assertOneByOne(level);
    }

    private void assertOneByOne(ReadConsistency level) {
        sealedBatch(level);
        runFunctions(1);
        assertThat(tasks).hasSize(1);
        serve();

        assertThat(runTasks()).isEqualTo(SIZE);
        assertThat(completed).containsExactly(0, 1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, SIZE})
    void resultsLeaveWithoutAFunctionOrResponseThatIsLate(int served) {
        sealedBatch(LINEARIZABLE);
        runFunctions(served);
        assertThat(tasks).isEmpty();

        alarms.advance(1);
        runTasks();
        assertThat(completed).hasSize(Math.min(served, SIZE - 1));

        serve();
        runTasks();
        assertThat(completed).containsExactly(0, 1, 2, 3);
    }

    /** While the continuation waits, the alarm goes off, and other threads run the executor's tasks. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aContinuationMayWaitForTheLastReadOfItsBatch(int waiting) {
        List<CompletableFuture<Integer>> results = sealedBatch(LINEARIZABLE);
        CompletableFuture<Integer> awaited = results.get(waiting).thenApply(result -> {
            alarms.advance(1);
            runTasks();
            return results.get(SIZE - 1).getNow(-1);
        });
        serve();
        runTasks();

        assertThat(awaited).isCompletedWithValue(SIZE - 1);
        assertThat(completed).containsExactlyInAnyOrder(0, 1, 2, 3);
    }

    @Test
    void everyContinuationMayWaitForTheLastReadAfterTheExecutorWasClosed() {
        List<CompletableFuture<Integer>> results = sealedBatch(LINEARIZABLE);
        List<CompletableFuture<Integer>> awaited = results.subList(0, SIZE - 1).stream()
                .map(read -> read.thenApply(result -> {
                    isExecutorClosed = true;
                    alarms.advance(1);
                    return results.get(SIZE - 1).getNow(-1);
                }))
                .toList();
        serve();
        runTasks();

        assertThat(awaited).allSatisfy(last -> assertThat(last).isCompletedWithValue(SIZE - 1));
    }

    @Test
    void aSlowFunctionSplitsTheBatchBeforeTheAlarm() {
        CompletableFuture<String> slow = reads.read(LINEARIZABLE, 0, TIMEOUT_NANOS, state -> {
            clock.stall(1);
            return state;
        });
        CompletableFuture<Integer> last = read(LINEARIZABLE, 1);
        batch.seal();
        runFunctions(1);
        runTasks();

        assertThat(slow).isCompletedWithValue("state");
        assertThat(last).isNotDone();
    }

    @Test
    void slowContinuationsSplitTheBatchBeforeTheAlarm() {
        CompletableFuture<?> unused = sealedBatch(LINEARIZABLE).get(0).thenRun(() -> clock.stall(1));
        serve();

        assertThat(runTasks()).isEqualTo(SIZE);
        assertThat(completed).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aBatchThatGetsNoAlarmIsSplit() {
        reads = newReads(Optional.of((delayNanos, task) -> {
            throw new InternalError("no thread");
        }));
        assertOneByOne(LINEARIZABLE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCloseOrTimeoutFailsOnlyTheReadsThatHaveNotRun(boolean closes) {
        List<CompletableFuture<Integer>> results = sealedBatch(LINEARIZABLE);
        runFunctions(2);
        if (closes) {
            client.close();
        } else {
            clock.advance(2 * TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NANOS));
        }
        runTasks();

        assertThat(completed).containsExactly(0, 1);
        assertThat(results.subList(2, SIZE))
                .allSatisfy(result -> assertThat(failureOf(result)).isInstanceOf(NotAppliedException.class));
    }

    @Test
    void anInterruptDoesNotReachTheNextContinuation() {
        List<CompletableFuture<Integer>> results = sealedBatch(LINEARIZABLE);
        CompletableFuture<?> unused = results.get(0).thenRun(Thread.currentThread()::interrupt);
        CompletableFuture<Boolean> isInterrupted = results.get(1).thenApply(result -> Thread.interrupted());
        serve();
        runTasks();

        assertThat(isInterrupted).isCompletedWithValue(false);
    }

    @Test
    void aCancelledReadLeavesTheOthersAlone() {
        sealedBatch(LINEARIZABLE).get(0).cancel(true);
        serve();
        runTasks();

        assertThat(completed).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachReadIsReleasedOnce(boolean isSlow) {
        CompletableFuture<?> unused = sealedBatch(LINEARIZABLE).get(0).thenRun(() -> clock.stall(isSlow ? 1 : 0));
        serve();
        runTasks();

        List<CompletableFuture<Integer>> admitted = sealedBatch(LINEARIZABLE);
        CompletableFuture<Integer> excess = read(LINEARIZABLE, 0);
        runTasks();
        assertThat(admitted).noneMatch(CompletableFuture::isDone);
        assertThat(failureOf(excess)).isInstanceOf(NotAppliedException.class).hasMessageContaining("too many calls");
    }

    private static Throwable failureOf(CompletableFuture<?> result) {
        return result.handle((value, failure) -> failure).getNow(null);
    }
}
