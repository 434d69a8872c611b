package io.balsa.raft;

import static io.balsa.raft.Words.command;
import static io.balsa.raft.port.ReadConsistency.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.node.requests.NodeFigures;
import io.balsa.raft.port.ReadConsistency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that are in flight together still behave as separate reads. */
class BatchedReadsTest extends GroupFixture {
    private static final int READS = 600;

    enum Kind {
        STATE,
        QUICK_STATE,
        STORE,
        CONCURRENT_STORE
    }

    private RaftGroup.Builder<Words> alone() {
        return new Members("n1").builder("n1", data).state(Words::new);
    }

    private static int size(Object state) {
        return state instanceof WordStore store ? store.words.size() : ((Words) state).words.size();
    }

    private static NodeFigures.Requests figures(RaftGroup<?> group) {
        return group.node().figures().requests().stream()
                .filter(requests -> requests.kind().equals("read"))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<Void> futureGate() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        open.add(0, () -> gate.complete(null));
        return gate;
    }

    /** Occupies the state's thread until the returned future is completed, so that later reads form batches. */
    private CompletableFuture<Void> hold(RaftGroup<?> group) throws Exception {
        group.awaitReady(TIMEOUT);
        CompletableFuture<Void> gate = futureGate();
        CompletableFuture<Void> inside = new CompletableFuture<>();
        CompletableFuture<?> holder = group.read(LOCAL, state -> {
            inside.complete(null);
            return gate.join();
        });
        get(CompletableFuture.anyOf(inside, holder));
        return gate;
    }

    private static <R> List<CompletableFuture<R>> readMany(RaftGroup<?> group, int count, Function<Object, R> query) {
        return IntStream.range(0, count)
                .mapToObj(i -> group.<R>read(LOCAL, query))
                .toList();
    }

    private static void getAll(List<? extends CompletableFuture<?>> reads) throws Exception {
        get(CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new)));
    }

    private static Throwable failureOfRead(CompletableFuture<?> read) throws Exception {
        return get(read.handle((value, failure) -> failure));
    }

    @ParameterizedTest
    @EnumSource
    void eachReadHasItsOwnOutcomeOnEveryMemberAndLevel(Kind kind) throws Exception {
        Members members = new Members("n1", "n2", "n3");
        List<RaftGroup<?>> groups = new ArrayList<>();
        for (String id : List.of("n1", "n2", "n3")) {
            RaftGroup.Builder<Void> builder = members.builder(id, data);
            groups.add(
                    switch (kind) {
                        case STATE -> start(builder.state(Words::new));
                        case QUICK_STATE -> start(builder.state(Words::new).quickState());
                        case STORE, CONCURRENT_STORE ->
                            start(builder.diskState(directory -> new WordStore(directory) {
                                @Override
                                public boolean isConcurrent() {
                                    return kind == Kind.CONCURRENT_STORE;
                                }
                            }));
                    });
        }
        int words = 0;
        for (RaftGroup<?> group : groups) {
            // LOCAL comes last, when the member has applied the word.
            for (String level : List.of("SESSION", "LINEARIZABLE", "LEASE")) {
                get(group.propose(command("word" + ++words + "=1")));
                checkOutcomes(group, ReadConsistency.valueOf(level), words);
            }
            checkOutcomes(group, LOCAL, words);
        }
    }

    private static void checkOutcomes(RaftGroup<?> group, ReadConsistency level, int words) throws Exception {
        AtomicIntegerArray runs = new AtomicIntegerArray(READS);
        List<CompletableFuture<String>> reads = IntStream.range(0, READS)
                .mapToObj(i -> group.read(level, state -> {
                    runs.incrementAndGet(i);
                    if (i % 50 == 0) {
                        throw new IllegalStateException("read " + i);
                    }
                    return i + " sees " + size(state);
                }))
                .toList();
        for (int i = 0; i < READS; i++) {
            if (i % 50 == 0) {
                assertThat(failureOfRead(reads.get(i))).hasMessage("read " + i);
            } else {
                assertThat(get(reads.get(i))).isEqualTo(i + " sees " + words);
            }
            assertThat(runs.get(i)).isOne();
        }
    }

    @Test
    void theMetricsCountReads() throws Exception {
        RaftGroup<Words> group = start(alone());
        CompletableFuture<Void> gate = hold(group);
        long before = figures(group).accepted();
        List<CompletableFuture<Integer>> reads = readMany(group, READS, BatchedReadsTest::size);

        // A retry counts again.
        await(() ->
                figures(group).accepted() - before >= READS && figures(group).pending() > READS);
        gate.complete(null);
        getAll(reads);
        await(() -> figures(group).pending() == 0);
    }

    @Test
    void readsAboveTheNodesLimitWaitAndAreServed() throws Exception {
        RaftGroup<Words> group = start(alone().options(raft -> raft.maxPendingReads(20)));
        CompletableFuture<Void> gate = hold(group);
        List<CompletableFuture<Integer>> reads = readMany(group, 60, BatchedReadsTest::size);

        await(() -> figures(group).pending() == 20 && figures(group).failed().of("busy") >= 41);
        gate.complete(null);
        getAll(reads);
    }

    @Test
    void readsAboveTheClientsLimitFailAtOnceUntilOthersHaveCompleted() throws Exception {
        RaftGroup<Words> group = start(alone());
        for (int round = 0; round < 2; round++) {
            CompletableFuture<Void> gate = hold(group);
            List<CompletableFuture<Integer>> reads = readMany(group, (16 << 10) - 1, BatchedReadsTest::size);

            assertThat(failureOfRead(group.read(LOCAL, BatchedReadsTest::size)))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("there may be 16384");
            gate.complete(null);
            getAll(reads);
            get(group.read(LOCAL, BatchedReadsTest::size));
        }
    }

    @Test
    void aReadTimesOutAloneAndItsFunctionNeverRuns() throws Exception {
        RaftGroup<Words> group = start(alone());
        CompletableFuture<Void> gate = hold(group);
        AtomicInteger lateRuns = new AtomicInteger();
        CompletableFuture<Integer> before = group.read(LOCAL, BatchedReadsTest::size);
        List<CompletableFuture<Integer>> hurried = IntStream.range(0, 3)
                .mapToObj(i -> group.read(LOCAL, Duration.ofMillis(300), state -> lateRuns.incrementAndGet()))
                .toList();
        CompletableFuture<Integer> after = group.read(LOCAL, BatchedReadsTest::size);

        List<Throwable> failures = new ArrayList<>();
        for (CompletableFuture<Integer> read : hurried) {
            failures.add(failureOfRead(read));
        }
        assertThat(failures).doesNotHaveDuplicates().allSatisfy(failure -> assertThat(failure)
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("within 300ms"));
        gate.complete(null);
        getAll(List.of(before, after));
        assertThat(lateRuns).hasValue(0);
    }

    @Test
    void neitherALaterSlowFunctionNorABlockedContinuationHoldsUpAResult() throws Exception {
        RaftGroup<Words> group = start(alone());
        CompletableFuture<Void> gate = hold(group);
        CompletableFuture<Void> never = futureGate();
        CompletableFuture<?> blocked = group.read(LOCAL, BatchedReadsTest::size).thenRun(never::join);
        List<CompletableFuture<Integer>> quick = readMany(group, 10, BatchedReadsTest::size);
        CompletableFuture<?> slow = group.read(LOCAL, state -> never.join());

        gate.complete(null);
        getAll(quick);
        assertThat(List.of(blocked, slow)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aContinuationMayWaitForLaterLinearizableReads() throws Exception {
        RaftGroup<Words> group = start(alone());
        CompletableFuture<Void> gate = hold(group);
        List<CompletableFuture<Integer>> quick = linearizableReads(group);
        CompletableFuture<?> waiting = quick.get(READS / 2).thenRun(() -> quick.forEach(CompletableFuture::join));

        gate.complete(null);
        get(waiting);
        assertThat(quick).allSatisfy(read -> assertThat(read).isCompletedWithValue(0));
    }

    @Test
    void anApplicationsExecutorGetsATaskPerLinearizableRead() throws Exception {
        ThreadLocal<Object> currentTask = ThreadLocal.withInitial(Object::new);
        RaftGroup<Words> group = start(alone().executor(task -> new Thread(task).start()));
        CompletableFuture<Void> gate = hold(group);
        List<CompletableFuture<Object>> tasks = linearizableReads(group).stream()
                .map(read -> read.thenApply(size -> currentTask.get()))
                .toList();

        gate.complete(null);
        getAll(tasks);
        assertThat(tasks.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
    }

    @Test
    void onlyTheDefaultExecutorGetsResultsTogether() {
        assertThat(alone().description().batchesAnswers()).isTrue();
        assertThat(alone().executor(Runnable::run).description().batchesAnswers())
                .isFalse();
        assertThat(alone().quickContinuations().description().batchesAnswers()).isFalse();
    }

    private static List<CompletableFuture<Integer>> linearizableReads(RaftGroup<?> group) {
        return IntStream.range(0, READS)
                .mapToObj(i -> group.read(BatchedReadsTest::size))
                .toList();
    }

    @Test
    void failuresReachTheExecutorInOrderAndNeedNoSecondTurnOfIt() throws Exception {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        AtomicBoolean isStuck = new AtomicBoolean();
        RaftGroup<Words> group = start(alone().executor(task -> {
            if (isStuck.get()) {
                tasks.add(task);
            } else {
                new Thread(task).start();
            }
        }));
        assertThat(hold(group)).isNotDone();
        open.add(0, () -> isStuck.set(false));
        isStuck.set(true);
        List<Integer> failed = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            int number = i;
            CompletableFuture<?> unused = group.read(LOCAL, Duration.ofSeconds(1), BatchedReadsTest::size)
                    .whenComplete((size, failure) -> failed.add(number));
        }

        await(() -> tasks.size() >= 5);
        while (failed.size() < 5) {
            tasks.take().run();
        }
        assertThat(failed).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void closingFailsEveryReadThatWaits() throws Exception {
        RaftGroup<Words> group = start(alone());
        CompletableFuture<Void> gate = hold(group);
        AtomicInteger runs = new AtomicInteger();
        List<CompletableFuture<Integer>> reads = readMany(group, READS, state -> runs.incrementAndGet());

        CompletableFuture<Void> closed = CompletableFuture.runAsync(group::close, task -> new Thread(task).start());
        await(() -> figures(group).pending() == 0);
        gate.complete(null);
        get(closed);
        for (CompletableFuture<Integer> read : reads) {
            assertThat(failureOfRead(read)).isInstanceOf(NotAppliedException.class);
        }
        assertThat(runs).hasValue(0);
    }

    /** An application may shut down its executor before it closes the group. */
    @ParameterizedTest(name = "on an executor of the application: {0}")
    @ValueSource(booleans = {false, true})
    void afterCloseAContinuationMayWaitForAnotherRead(boolean hasExecutor) throws Exception {
        ExecutorService executor = Executors.newCachedThreadPool();
        open.add(executor::shutdown);
        RaftGroup<Words> group = start(hasExecutor ? alone().executor(executor) : alone());
        group.close();
        executor.shutdown();
        ExecutorService callers = Executors.newCachedThreadPool();
        open.add(callers::shutdown);
        // With several callers, one may complete the read of another, and so run its continuation.
        Runnable reading = () -> {
            for (int i = 0; i < 1_000; i++) {
                assertThat(group.read(state -> 0)
                                .handle((none, failure) -> catchThrowable(group.read(state -> 0)::join))
                                .join())
                        .hasCauseInstanceOf(NotAppliedException.class);
            }
        };
        get(CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(reading, callers))
                .limit(4)
                .toArray(CompletableFuture[]::new)));
    }
}
