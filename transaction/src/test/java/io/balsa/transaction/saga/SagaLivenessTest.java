package io.balsa.transaction.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.Transactions;
import io.balsa.testrules.TestTimeouts;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** A saga reaches an end or a human, though steps hang and processes die. Backoffs and scans that must not be waited for take an hour. */
@Timeout(TestTimeouts.TEST_SECONDS)
class SagaLivenessTest {
    private static final Duration TIMEOUT = TestTimeouts.DEFAULT;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final StepOptions QUICK =
            StepOptions.defaults().withTimeout(HOUR).withPauses(Duration.ofMillis(1), Duration.ofMillis(1));
    private static final StepOptions SLOW = QUICK.withPauses(HOUR, HOUR);
    private static final StepOptions IMPATIENT = QUICK.withTimeout(Duration.ofMillis(100));
    private static final SagaAction<String> NOTHING = call -> {};
    private static final SagaAction<String> FAILS = call -> {
        throw new IllegalStateException("not yet");
    };

    private static TestCluster cluster;
    private static Session session;
    private static StateClient client;
    private static SagaOperator operator;

    private final Queue<String> calls = new ConcurrentLinkedQueue<>();
    private final Queue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();
    /** Like a read from a socket, {@code join()} ignores interrupts. */
    private final CompletableFuture<Void> socket = new CompletableFuture<>();

    private static final class DeclinedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        DeclinedException() {
            super("declined");
        }
    }

    @BeforeAll
    static void startANode() {
        cluster = TestCluster.inMemory(1);
        cluster.awaitLeader();
        session = Session.connect(cluster.clientAddresses());
        client = StateClient.connect(cluster.clientAddresses());
        operator = new SagaOperator(client);
    }

    @AfterAll
    static void stopIt() {
        client.close();
        session.close();
        cluster.close();
    }

    @AfterEach
    void closeAll() throws Exception {
        socket.complete(null);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private static Sagas.Builder runner(Session owner, Saga<?> saga) {
        return Sagas.builder(owner).execute(saga).takeOverAfter(HOUR);
    }

    private Sagas open(Sagas.Builder builder) {
        Sagas sagas = builder.build();
        opened.add(sagas);
        return sagas;
    }

    private ExecutorService threads(int count) {
        ExecutorService threads = Executors.newFixedThreadPool(count);
        opened.add(threads::shutdownNow);
        return threads;
    }

    private static SagaInfo info(String saga, String id) {
        return operator.find(saga, id).orElseThrow();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    private static void awaitState(String saga, String id, SagaState state) {
        until(() -> info(saga, id).state() == state);
    }

    private Queue<String> logOfWorkers() {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger(Workers.class);
        logger.setAdditive(false);
        logger.addAppender(appender);
        opened.add(() -> {
            logger.detachAppender(appender);
            logger.setAdditive(true);
        });
        return lines;
    }

    @Test
    void theMetersEndWithTheirSagasAndDescribeTheSuccessor() {
        Saga<String> saga = Saga.named("metered").finalStep("a", NOTHING).build();
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        Sagas first = open(runner(session, saga));
        new SagaMetrics(first).bindTo(registry);
        first.close();
        assertThat(registry.getMeters()).isEmpty();

        Sagas second = open(runner(session, saga));
        new SagaMetrics(second).bindTo(registry);
        second.start(saga, "1", "");
        until(() -> registry.get("balsa.sagas.ended")
                        .tag("state", "done")
                        .functionCounter()
                        .count()
                == 1);
    }

    // ---- steps that hang -------------------------------------------------------------------------------------------

    @Test
    @Tag("slow")
    void stepsThatIgnoreTheirInterruptHoldUpOnlyThemselves() {
        Queue<String> log = logOfWorkers();
        Saga<String> hanging = Saga.named("socket")
                .finalStep("a", call -> socket.join(), IMPATIENT)
                .build();
        Saga<String> healthy = Saga.named("beside").finalStep("a", NOTHING).build();
        Sagas sagas = open(runner(session, hanging).execute(healthy));
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new SagaMetrics(sagas).bindTo(registry);
        IntStream.range(0, 4).forEach(i -> sagas.start(hanging, "" + i, ""));
        until(() -> registry.get("balsa.sagas.threads.abandoned").gauge().value() >= 20);

        sagas.start(healthy, "1", "");

        assertThat(sagas.awaitEnd(healthy, "1", TIMEOUT).state()).isEqualTo(SagaState.DONE);
        IntStream.range(0, 4).forEach(i -> awaitState("socket", "" + i, SagaState.WAITING));
        assertThat(log).anyMatch(line -> line.startsWith("step socket/0/a ignores its interrupt"));
        socket.complete(null);
        until(() -> sagas.abandonedThreads() == 0);
    }

    @Test
    void theRetriesOfOneSagaDoNotUseUpTheAbandonedThreads() {
        logOfWorkers();
        Saga<String> saga = Saga.named("retries")
                .finalStep("a", call -> socket.join(), IMPATIENT)
                .build();
        Sagas sagas = open(runner(session, saga).workers(threads(1)).maxAbandonedThreads(4));

        sagas.start(saga, "1", "");

        awaitState("retries", "1", SagaState.WAITING);
        assertThat(sagas.abandonedThreads()).isEqualTo(2);
        assertThat(info("retries", "1").error().orElseThrow()).startsWith("an earlier attempt still hangs");
    }

    @Test
    void aRunnerAtItsLimitOfAbandonedThreadsHandsItsSagasOverAndComesBack() {
        Queue<String> log = logOfWorkers();
        Saga<String> hanging = Saga.named("limit")
                .finalStep("a", call -> socket.join(), IMPATIENT)
                .build();
        Saga<String> working = Saga.named("limit").finalStep("a", NOTHING).build();
        Sagas sick = open(runner(session, hanging).workers(threads(1)).maxAbandonedThreads(2));
        IntStream.range(0, 5).forEach(i -> sick.start(hanging, "" + i, ""));
        until(() -> sick.underWay() == 0 && sick.abandonedThreads() >= 2);

        try (Sagas other = runner(session, working).build()) {
            IntStream.range(0, 5).forEach(i -> awaitState("limit", "" + i, SagaState.DONE));
            assertThat(other.counts().takenOver()).isEqualTo(5);
        }

        assertThat(sick.abandonedThreads()).isEqualTo(2);
        assertThat(log).anyMatch(line -> line.startsWith("this process leaves its sagas to others: 2 threads hang"));
        sick.start(hanging, "later", "");
        socket.complete(null);
        awaitState("limit", "later", SagaState.DONE);
    }

    @Test
    @Tag("slow")
    void aRunnerWhoseExecutorRunsNothingHandsItsSagasOver() {
        logOfWorkers();
        Saga<String> saga = Saga.named("stalled").finalStep("a", NOTHING).build();
        ExecutorService shutDown = threads(1);
        shutDown.shutdown();
        Sagas stalled = open(runner(session, saga).workers(shutDown).takeOverAfter(Duration.ofSeconds(2)));
        stalled.start(saga, "1", "");
        open(runner(session, saga).takeOverAfter(Duration.ofSeconds(10)));

        awaitState("stalled", "1", SagaState.DONE);
    }

    @Test
    void aReaderOfTheInputThatHangsIsTimedOutLikeItsStep() {
        logOfWorkers();
        Saga<String> saga = Saga.named("reader", Function.<String>identity(), text -> socket.thenApply(read -> text)
                        .join())
                .finalStep("a", NOTHING, IMPATIENT.withAttempts(1))
                .build();

        open(runner(session, saga)).start(saga, "1", "");

        awaitState("reader", "1", SagaState.WAITING);
    }

    @Test
    void anInterruptThatAStepLeavesBehindDoesNotReachTheNextStep() {
        Saga<String> saga = Saga.named("flag")
                .finalStep("a", call -> Thread.currentThread().interrupt())
                .finalStep("b", call -> call.put("flag", "" + Thread.interrupted()))
                .build();
        Sagas sagas = open(runner(session, saga));

        sagas.start(saga, "1", "");

        assertThat(sagas.awaitEnd(saga, "1", TIMEOUT).data()).containsEntry("flag", "false");
    }

    // ---- processes that die ----------------------------------------------------------------------------------------

    /** Runs a process until the condition holds. It dies when a step closes its session, or at the end. */
    private void runProcess(Function<Session, Saga<String>> definition, List<String> ids, Callable<Boolean> isOver) {
        Session own = Session.connect(cluster.clientAddresses());
        opened.add(own);
        Saga<String> saga = definition.apply(own);
        Sagas sagas = open(runner(own, saga));
        ids.forEach(id -> sagas.start(saga, id, ""));
        until(isOver);
        own.close();
    }

    @Test
    void aStepThatKillsItsProcessUsesUpItsAttempts() {
        AtomicInteger deaths = new AtomicInteger();
        CompletableFuture<Void> started = new CompletableFuture<>();
        Function<Session, Saga<String>> definition = own -> Saga.named("kills")
                .finalStep(
                        "a",
                        call -> {
                            calls.add("attempt " + call.attempt());
                            started.join();
                            own.close();
                            deaths.incrementAndGet();
                        },
                        QUICK.withAttempts(2))
                .build();

        runProcess(definition, List.of("1"), () -> !started.complete(null) && deaths.get() == 1);
        runProcess(definition, List.of(), () -> deaths.get() == 2);
        runProcess(
                definition,
                List.of(),
                () -> deaths.get() > 2 || info("kills", "1").state() == SagaState.WAITING);

        assertThat(calls).containsExactly("attempt 1", "attempt 2");
        assertThat(info("kills", "1").takeovers()).isEqualTo(2);
        assertThat(info("kills", "1").error()).contains("its process died or lost its lock in attempt 2");
    }

    @Test
    void attemptsThatMayBeTheLastAfterACrashDoNotRunTogether() {
        Function<SagaAction<String>, Saga<String>> with = action -> Saga.named("suspects")
                .finalStep("a", action, QUICK.withAttempts(2))
                .build();
        SagaAction<String> hangs = call -> {
            calls.add(call.id());
            socket.join();
        };
        List<String> ids = List.of("1", "2", "3");
        runProcess(own -> with.apply(hangs), ids, () -> calls.size() == 3);
        runProcess(
                own -> with.apply(hangs),
                List.of(),
                () -> calls.size() > 3
                        && ids.stream().allMatch(id -> info("suspects", id).takeovers() == 1));

        open(runner(session, with.apply(NOTHING)));

        String guilty = List.copyOf(calls).get(3);
        ids.forEach(id -> awaitState("suspects", id, id.equals(guilty) ? SagaState.WAITING : SagaState.DONE));
    }

    @Test
    void neitherACloseNorADeathDuringABackoffCostsAnAttempt() {
        Saga<String> saga = Saga.named("rolling")
                .finalStep("a", FAILS, SLOW.withAttempts(2))
                .build();
        runProcess(
                own -> saga,
                List.of("backoff"),
                () -> info("rolling", "backoff").failures() == 1);
        for (int restart = 0; restart < 3; restart++) {
            // Its executor never gets to the first attempt.
            try (Sagas sagas = runner(session, saga).workers(task -> {}).build()) {
                sagas.start(saga, "queued", "");
                until(() -> List.of("backoff", "queued").stream()
                        .allMatch(id -> info("rolling", id).runnerLock().isPresent()
                                && info("rolling", "backoff").takeovers() > 0));
            }
        }

        assertThat(info("rolling", "backoff").failures()).isEqualTo(1);
        assertThat(info("rolling", "backoff").takeovers()).isEqualTo(1);
        assertThat(info("rolling", "queued").failures()).isZero();
        assertThat(info("rolling", "queued").takeovers()).isZero();
    }

    // ---- errors, commands and limits -------------------------------------------------------------------------------

    @Test
    void neverRetrySeesThroughExceptionsThatOnlyWrap() {
        CompletableFuture<Void> declined = CompletableFuture.failedFuture(new DeclinedException());
        Saga<String> saga = Saga.named("wrapped")
                .neverRetry(DeclinedException.class)
                .finalStep(
                        "pay",
                        call -> {
                            calls.add(call.id());
                            switch (call.id()) {
                                case "join" -> declined.join();
                                case "get" -> declined.get();
                                case "lambda" -> throw new RuntimeException(new DeclinedException());
                                default -> throw new IllegalStateException("half done", new DeclinedException());
                            }
                        },
                        QUICK.withAttempts(2))
                .build();
        Sagas sagas = open(runner(session, saga));

        for (String id : List.of("join", "get", "lambda")) {
            sagas.start(saga, id, "");
            assertThat(sagas.awaitEnd(saga, id, TIMEOUT).reason()).contains("pay: declined");
        }
        sagas.start(saga, "other", "");
        awaitState("wrapped", "other", SagaState.WAITING);

        assertThat(calls).containsExactly("join", "get", "lambda", "other", "other");
    }

    @Test
    void anOperatorWaitsForNoBackoffAndNoScan() {
        Saga<String> saga = Saga.named("commands")
                .step(
                        "a",
                        FAILS,
                        call -> {
                            calls.add(call.key());
                            FAILS.run(call);
                        },
                        SLOW.withCompensationAttempts(1))
                .build();
        open(runner(session, saga)).start(saga, "1", "");
        until(() -> info("commands", "1").failures() == 1);

        operator.compensate("commands", "1");
        awaitState("commands", "1", SagaState.WAITING);
        operator.retry("commands", "1");

        until(() -> calls.size() == 2);
    }

    @Test
    void theTimeoutOfASagaEndsABackoffAStepAndTheWaitForAWorker() {
        SagaAction<String> step = call -> {
            if (call.id().equals("step")) {
                new CountDownLatch(1).await();
            }
            FAILS.run(call);
        };
        Saga<String> saga = Saga.named("deadline")
                .timeout(Duration.ofMillis(500))
                .step("a", step, NOTHING, SLOW)
                .build();
        Sagas sagas = open(runner(session, saga));
        for (String id : List.of("backoff", "step")) {
            sagas.start(saga, id, "");
        }
        awaitState("deadline", "backoff", SagaState.COMPENSATED);
        awaitState("deadline", "step", SagaState.COMPENSATED);

        open(runner(session, saga).workers(task -> {})).start(saga, "worker", "");

        awaitState("deadline", "worker", SagaState.COMPENSATING);
        assertThat(info("deadline", "step").reason()).contains("the saga took longer than its timeout");
    }

    @Test
    void aBurstOfStartsKeepsTheLimitOfSagasAtOnce() {
        Saga<String> saga =
                Saga.named("burst").finalStep("a", call -> socket.join(), QUICK).build();
        Sagas sagas = open(runner(session, saga).mostAtOnce(3));

        IntStream.range(0, 100)
                .mapToObj(i -> sagas.startAsync(saga, "" + i, ""))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(sagas.underWay()).isLessThanOrEqualTo(3);
        socket.complete(null);
        until(() -> sagas.counts().ended(SagaState.DONE) == 100);
    }

    /** Starts a saga without a runner. Its number is its id and the time of its start. */
    private static void queue(Saga<String> saga, int number) {
        SagaRecord record = SagaRecord.newBuilder()
                .setSaga(saga.name())
                .setId("" + number)
                .setState(SagaRecord.State.RUNNING)
                .setStartedMillis(number)
                .setKeepMillis(HOUR.toMillis())
                .addAllSteps(saga.newSteps())
                .build();
        SagaStore.await(new SagaStore(session.keyValues(), session).create(record, SagaStore.Commit.ASYNC));
    }

    @Test
    void aRecordThatATransactionHasLockedHoldsUpOnlyItsSaga() {
        Saga<String> saga = Saga.named("locked").finalStep("a", NOTHING).build();
        queue(saga, 1);
        queue(saga, 2);
        String group = session.participant().identify().join();
        TransactionId stuck = new TransactionId("f".repeat(32), 7, 1);
        session.participant()
                .prepare(group, stuck, List.of(), List.of(Transactions.delete(SagaKeys.ofRecord("locked", "1"))))
                .join();

        open(runner(session, saga).takeOverAfter(Duration.ofSeconds(10)));

        awaitState("locked", "2", SagaState.DONE);
        session.participant().finish(group, stuck, false).join();
        awaitState("locked", "1", SagaState.DONE);
    }

    @Test
    void theOldestSagaOfAllDefinitionsLeavesTheQueueFirst() {
        SagaAction<String> notes = call -> calls.add(call.id());
        List<Saga<String>> definitions = List.of(
                Saga.named("queue1").finalStep("a", notes).build(),
                Saga.named("queue2").finalStep("a", notes).build());
        IntStream.range(0, 6).forEach(i -> queue(definitions.get(i % 2), i));

        open(runner(session, definitions.get(0)).execute(definitions.get(1)).mostAtOnce(1));

        until(() -> calls.size() == 6);
        assertThat(calls).containsExactly("0", "1", "2", "3", "4", "5");
    }

    @Test
    void aTakeoverTimeThatNoLockCanHaveIsRejected() {
        assertThatThrownBy(() -> Sagas.builder(session).takeOverAfter(Duration.ofMillis(99)))
                .hasMessageStartingWith("takeOverAfter must be from 100 ms to 24 h");
    }
}
