package io.balsa.transaction.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import io.balsa.transaction.internal.proto.SagaRecord;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sagas in a real cluster. Each test has a definition of its own. */
@Timeout(TestTimeouts.TEST_SECONDS)
class SagasTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final StepOptions QUICK =
            StepOptions.defaults().withPauses(Duration.ofMillis(1), Duration.ofMillis(1));

    private static TestCluster cluster;
    private static Session session;
    private static Session other;
    private static StateClient client;

    private final ConcurrentLinkedQueue<String> calls = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void startANode() {
        cluster = TestCluster.inMemory(1);
        cluster.awaitLeader();
        session = Session.connect(cluster.clientAddresses());
        other = Session.connect(cluster.clientAddresses());
        client = StateClient.connect(cluster.clientAddresses());
    }

    @AfterAll
    static void stopIt() {
        client.close();
        other.close();
        session.close();
        cluster.close();
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private Sagas open(Session owner, Saga<?> saga) {
        Sagas sagas = Sagas.on(owner, saga);
        opened.add(sagas);
        return sagas;
    }

    private SagaAction<String> noting(String what) {
        return call -> calls.add(what + " " + call.key());
    }

    @Test
    void theStepsFollowEachOther() {
        Saga<String> saga = Saga.named("steps")
                .step("a", call -> call.put("number", call.input() + "!"), noting("undo"))
                .tryConfirmCancel("b", noting("try"), call -> calls.add("confirm " + call.stepKey()), noting("cancel"))
                .finalStep("c", call -> calls.add(call.get("number").orElseThrow()))
                .build();
        Sagas sagas = open(session, saga);

        SagaInfo started = sagas.start(saga, "1", "tea");
        SagaInfo end = sagas.awaitEnd(saga, "1", PATIENCE);

        assertThat(started.state()).isEqualTo(SagaState.RUNNING);
        assertThat(end.state()).isEqualTo(SagaState.DONE);
        assertThat(calls).containsExactly("try steps/1/b", "confirm steps/1/b", "tea!");
        assertThat(sagas.start(saga, "1", "coffee").input())
                .as("a second start changes nothing")
                .isEqualTo("tea");
        assertThat(session.keyValues().get("saga/steps/id/1")).isPresent();
        assertThat(new SagaOperator(client).list("steps", false, 10)).isEmpty();
        assertThat(new SagaOperator(client).list("steps", true, 10)).hasSize(1);
    }

    @Test
    void aSagaIsCompensatedInReverseOrder() {
        Saga<String> saga = Saga.named("back")
                .neverRetry(IllegalArgumentException.class)
                .step("a", noting("do"), noting("undo"))
                .step(
                        "b",
                        call -> {
                            throw new IllegalArgumentException("declined");
                        },
                        noting("undo"))
                .build();
        Sagas sagas = open(session, saga);

        sagas.start(saga, "x/1", "");
        SagaInfo end = sagas.awaitEnd(saga, "x/1", PATIENCE);

        assertThat(end.state()).isEqualTo(SagaState.COMPENSATED);
        assertThat(end.reason()).contains("b: declined");
        assertThat(calls)
                .containsExactly("do back/x/1/a", "undo back/x/1/b:compensation", "undo back/x/1/a:compensation");
    }

    @Test
    void aStepThatHangsIsInterruptedAndRepeated() {
        AtomicBoolean hangs = new AtomicBoolean(true);
        CountDownLatch never = new CountDownLatch(1);
        Saga<String> saga = Saga.named("hangs")
                .finalStep(
                        "a",
                        call -> {
                            calls.add(call.key() + " " + call.attempt());
                            if (hangs.getAndSet(false)) {
                                never.await();
                            }
                        },
                        QUICK.withTimeout(Duration.ofMillis(100)))
                .build();
        Sagas sagas = open(session, saga);

        sagas.start(saga, "1", "");

        assertThat(sagas.awaitEnd(saga, "1", PATIENCE).state()).isEqualTo(SagaState.DONE);
        // On a busy machine, also an attempt that does not hang may take longer than its timeout.
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(calls).contains("hangs/1/a 1", "hangs/1/a 2"));
    }

    @Test
    void anOperatorDecidesAboutASagaThatCanNotGoOn() {
        AtomicBoolean fails = new AtomicBoolean(true);
        Saga<String> saga = Saga.named("stuck")
                .finalStep(
                        "mail",
                        call -> {
                            if (fails.get()) {
                                throw new IllegalStateException("no connection");
                            }
                        },
                        QUICK.withAttempts(2))
                .build();
        Sagas sagas = open(session, saga);
        SagaOperator operator = new SagaOperator(client);
        sagas.start(saga, "1", "");
        await().atMost(PATIENCE)
                .until(() -> operator.find("stuck", "1").orElseThrow().state() == SagaState.WAITING);

        assertThat(operator.list("", false, 10)).first().satisfies(info -> {
            assertThat(info.step()).contains("mail");
            assertThat(info.error()).contains("no connection");
            assertThat(info.failures()).isEqualTo(2);
        });
        fails.set(false);
        operator.retry("stuck", "1");

        assertThat(sagas.awaitEnd(saga, "1", PATIENCE).state()).isEqualTo(SagaState.DONE);
        assertThatThrownBy(() -> operator.retry("stuck", "1")).isInstanceOf(SagaRefusedException.class);
        assertThatThrownBy(() -> operator.compensate("stuck", "1"))
                .isInstanceOf(SagaRefusedException.class)
                .hasMessageContaining("has ended");
        assertThatThrownBy(() -> operator.retry("stuck", "2")).isInstanceOf(NoSuchElementException.class);
    }

    /** The runner is alive, but the cluster takes it for dead, as after a long pause of its process. */
    @Test
    void aRunnerThatHasLostItsLockChangesNothing() throws InterruptedException {
        CountDownLatch isPaused = new CountDownLatch(1);
        CountDownLatch goesOn = new CountDownLatch(1);
        Saga<String> pausing = Saga.named("paused")
                .finalStep("a", call -> {
                    isPaused.countDown();
                    goesOn.await();
                    call.put("by", "the paused one");
                })
                .build();
        Saga<String> next = Saga.named("paused")
                .finalStep("a", call -> call.put("by", "the next one"))
                .build();
        Sagas first = open(session, pausing);
        first.start(pausing, "1", "");
        isPaused.await();
        Sagas second = open(other, next);
        LockInfo lock = client.locks("saga/runner/").stream()
                .filter(held -> new SagaOperator(client)
                        .find("paused", "1")
                        .orElseThrow()
                        .runnerLock()
                        .orElseThrow()
                        .equals(held.name()))
                .findFirst()
                .orElseThrow();
        client.releaseLockAsync(lock.holder().orElseThrow().id()).join();

        assertThat(second.awaitEnd(next, "1", PATIENCE).data()).containsEntry("by", "the next one");
        goesOn.countDown();
        first.close();

        assertThat(new SagaOperator(client).find("paused", "1").orElseThrow().data())
                .containsEntry("by", "the next one");
    }

    @Test
    @Tag("case-120")
    void aClosedRunnerLeavesItsSagasToOthers() {
        Saga<String> failing = Saga.named("left")
                .finalStep("a", call -> {
                    throw new IllegalStateException("not yet");
                })
                .build();
        Saga<String> working = Saga.named("left").finalStep("a", noting("do")).build();
        try (Sagas first = open(session, failing)) {
            first.start(failing, "1", "");
        }
        Sagas second = open(other, working);

        assertThat(second.awaitEnd(working, "1", PATIENCE).state()).isEqualTo(SagaState.DONE);
    }

    @Test
    void moreSagasThanAtOnceWaitInTheCluster() {
        Saga<String> saga = Saga.named("many").finalStep("a", noting("do")).build();
        Sagas sagas = Sagas.builder(session).execute(saga).mostAtOnce(2).build();
        opened.add(sagas);
        for (int i = 0; i < 50; i++) {
            sagas.startAsync(saga, "" + i, "").join();
        }
        for (int i = 0; i < 50; i++) {
            assertThat(sagas.awaitEnd(saga, "" + i, PATIENCE).state()).isEqualTo(SagaState.DONE);
        }
        assertThat(calls).doesNotHaveDuplicates().hasSize(50);
    }

    @Test
    void aStepThatANewVersionLacksWaitsForAHuman() {
        Saga<String> former = Saga.named("versions")
                .finalStep("a", call -> {
                    throw new IllegalStateException("not yet");
                })
                .build();
        Saga<String> present =
                Saga.named("versions").finalStep("b", noting("do")).build();
        try (Sagas sagas = open(session, former)) {
            sagas.start(former, "1", "");
        }
        open(session, present);

        SagaOperator operator = new SagaOperator(client);
        await().atMost(PATIENCE)
                .until(() -> operator.find("versions", "1").orElseThrow().state() == SagaState.WAITING);
        assertThat(operator.find("versions", "1").orElseThrow().error().orElseThrow())
                .startsWith("this version of the application has no step 'a'");
    }

    @Test
    void aRecordOfANewerVersionIsLeftAlone() {
        Saga<String> saga = Saga.named("newer").finalStep("a", noting("do")).build();
        SagaRecord record = SagaRecord.newBuilder()
                .setFormat(SagaProgress.FORMAT + 1)
                .setSaga("newer")
                .setId("1")
                .setState(SagaRecord.State.RUNNING)
                .addAllSteps(saga.newSteps())
                .build();
        SagaStore.await(new SagaStore(session.keyValues(), session).create(record, SagaStore.Commit.ASYNC));
        Sagas sagas = open(session, saga);
        sagas.start(saga, "2", "");
        sagas.awaitEnd(saga, "2", PATIENCE);

        assertThat(sagas.find(saga, "1").orElseThrow().runnerLock()).isEmpty();
        assertThatThrownBy(() -> new SagaOperator(client).compensate("newer", "1"))
                .hasMessageContaining("newer version");
    }

    @Test
    void foreignKeysDoNotStopOthers() {
        Saga<String> saga = Saga.named("foreign").finalStep("a", noting("do")).build();
        session.keyValues().put("saga/foreign/id/1", "text");
        session.keyValues().put("saga/foreign/run/-/000000000000/1", "");
        session.keyValues().put("saga/foreign/run/-/x", "");
        session.keyValues().put("saga/foreign/run/x", "");
        Sagas sagas = Sagas.builder(session).execute(saga).mostAtOnce(1).build();
        opened.add(sagas);

        for (int i = 2; i < 6; i++) {
            sagas.start(saga, "" + i, "");
        }

        for (int i = 2; i < 6; i++) {
            assertThat(sagas.awaitEnd(saga, "" + i, PATIENCE).state()).isEqualTo(SagaState.DONE);
        }
        assertThatThrownBy(() -> sagas.start(saga, "1", "")).hasMessageContaining("is no saga");
        assertThat(new SagaOperator(client).list("foreign", true, 10)).hasSize(4);
    }

    @Test
    void wrongInputIsRefusedWithItsReason() {
        Saga<String> saga = Saga.named("wrong").finalStep("a", noting("do")).build();
        Sagas sagas = open(session, saga);

        assertThatThrownBy(() -> sagas.start(saga, "", ""))
                .hasMessage("the id of a saga must have 1 to 256 bytes, not 0");
        assertThatThrownBy(() -> sagas.start(saga, "1", "x".repeat(70_000)))
                .hasMessageContaining("at most 65536 bytes, not 70000");
        assertThatThrownBy(() -> sagas.start(
                        Saga.named("wrong").finalStep("a", noting("do")).build(), "1", ""))
                .hasMessageContaining("do not have the definition 'wrong'");
        assertThatThrownBy(() -> Saga.named("a/b")).hasMessageContaining("must not have '/'");
        assertThatThrownBy(() -> Saga.named("a").build()).hasMessageContaining("no steps");
        assertThatThrownBy(() -> Saga.named("a").finalStep("s", noting("")).finalStep("s", noting("")))
                .hasMessageContaining("two steps 's'");
        assertThatThrownBy(() -> sagas.awaitEnd(saga, "missing", PATIENCE)).isInstanceOf(NoSuchElementException.class);
        assertThat(List.copyOf(calls)).isEmpty();
    }
}
