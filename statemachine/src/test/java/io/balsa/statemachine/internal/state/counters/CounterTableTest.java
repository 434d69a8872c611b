package io.balsa.statemachine.internal.state.counters;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.counted;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.CounterUpdated;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SnapshotCounter;
import io.balsa.statemachine.internal.proto.SnapshotHead;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CounterTableTest {
    private static final CounterKind LATCH = CounterKind.COUNTER_KIND_LATCH;
    private static final CounterKind LONG = CounterKind.COUNTER_KIND_ATOMIC_LONG;

    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");

    @Test
    void anUpdateThatChangesNothingLeavesTheIndexOfTheLastChange() {
        alice.sets("jobs", 3);
        long changed = replica.lastIndex();

        assertThat(counted(alice.sets("jobs", 3))).isEqualTo(updated(3, 3, true));
        alice.adds("jobs", 0);
        alice.swaps("jobs", 4, 5);
        alice.adds("jobs", -4, 0);

        assertThat(replica.counter("jobs").getChangedIndex()).isEqualTo(changed);
    }

    @Test
    void aLatchAndAnAtomicLongMayHaveTheSameName() {
        alice.sets("jobs", 1);
        alice.updates(UpdateCounter.newBuilder().setKind(LATCH).setName("jobs").setSet(7));

        assertThat(replica.counter("jobs").getValue()).isEqualTo(1);
        assertThat(answer(replica.awaitsCounter(LATCH, "jobs", 7))
                        .getCounterState()
                        .getValue())
                .isEqualTo(7);
        TestReplica restored = replica.restored();
        assertThat(restored.counter("jobs")).isEqualTo(replica.counter("jobs"));
        assertThat(restored.awaitsCounter(LATCH, "jobs", 6)).isNotDone();
    }

    @Test
    void aReadThatWaitsForAValueIsAnsweredWhenItIsReached() {
        alice.sets("jobs", 5);
        CompletableFuture<byte[]> three = replica.awaitsCounter(LONG, "jobs", 3);
        CompletableFuture<byte[]> zero = replica.awaitsCounter(LONG, "jobs", 0);
        CompletableFuture<byte[]> negative = replica.awaitsCounter(LONG, "jobs", -1);
        assertThat(answer(replica.awaitsCounter(LONG, "jobs", 5))
                        .getCounterState()
                        .getValue())
                .isEqualTo(5);

        alice.sets("jobs", 4);
        assertThat(three).isNotDone();
        alice.sets("jobs", 9);
        alice.adds("jobs", -8);
        assertThat(value(three)).isEqualTo(1);
        assertThat(zero).isNotDone();
        alice.adds("jobs", -1);
        assertThat(value(zero)).isZero();
        assertThat(negative).isNotDone();
        alice.swaps("jobs", 0, Long.MIN_VALUE);
        assertThat(value(negative)).isEqualTo(Long.MIN_VALUE);
        assertThat(replica.parkedReadCount()).isZero();
    }

    @Test
    @Tag("case-83")
    void countingDownWakesOnlyTheReadsOfTheReachedValue() {
        int waiters = 2_000;
        alice.sets("jobs", waiters);
        for (int i = 0; i < waiters; i++) {
            CompletableFuture<byte[]> waiting = replica.awaitsCounter(LONG, "jobs", i);
            assertThat(waiting).isNotDone();
        }

        for (int i = 1; i <= waiters; i++) {
            alice.adds("jobs", -1, 0);
            assertThat(replica.parkedReadCount()).isEqualTo(waiters - i);
        }
    }

    @Test
    void aParkedReadIsAnsweredByARestoredState() throws IOException {
        alice.sets("jobs", 5);
        TestReplica ahead = replica.restored();
        alice.on(ahead).sets("jobs", 1);
        CompletableFuture<byte[]> one = replica.awaitsCounter(LONG, "jobs", 1);
        CompletableFuture<byte[]> zero = replica.awaitsCounter(LONG, "jobs", 0);

        replica.machine().restore(new ByteArrayInputStream(ahead.snapshot()));

        assertThat(value(one)).isEqualTo(1);
        assertThat(zero).isNotDone();
    }

    @Test
    void invalidUpdatesAndQueriesAreRefused() {
        assertAllRefused(
                Error.Code.INVALID,
                alice.adds("", 1),
                alice.adds("x".repeat(513), 1),
                alice.updates(UpdateCounter.newBuilder().setName("jobs")),
                alice.updates(UpdateCounter.newBuilder()
                        .setKindValue(77)
                        .setName("jobs")
                        .setSet(1)));
        assertThat(refusal(replica.awaitsCounter(LONG, "", 0))).isEqualTo(Error.Code.INVALID);
        assertThat(counted(alice.adds("x".repeat(512), 1)).getAfter()).isEqualTo(1);
    }

    @Test
    void countersAreLimited() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.COUNTERS, 2));
        TestSession session = small.open("alice");
        session.adds("a", 1);
        session.adds("b", 1);

        assertThat(error(session.adds("c", 1))).isEqualTo(Error.Code.LIMIT);
        assertThat(counted(session.sets("c", 0)).getApplied()).isTrue();
        assertThat(counted(session.adds("b", 1)).getAfter()).isEqualTo(2);
        session.sets("a", 0);
        assertThat(counted(session.adds("c", 1)).getAfter()).isEqualTo(1);
    }

    @Test
    @Tag("case-56")
    void aSnapshotWithAnImpossibleCounterIsRefused() throws IOException {
        SnapshotCounter good =
                SnapshotCounter.newBuilder().setName("jobs").setValue(1).build();

        assertRefused(good.toBuilder().setValue(0).build());
        assertRefused(good.toBuilder().setKindValue(77).build());
        assertRefused(good, good);
    }

    private static void assertRefused(SnapshotCounter... counters) throws IOException {
        List<SnapshotRecord> records = new ArrayList<>();
        records.add(SnapshotRecord.newBuilder()
                .setHead(SnapshotHead.newBuilder().setIndex(9))
                .build());
        for (SnapshotCounter counter : counters) {
            records.add(SnapshotRecord.newBuilder().setCounter(counter).build());
        }
        byte[] bytes = TestReplica.snapshotOf(records);
        assertThatThrownBy(() -> new CoordinationMachine().restore(new ByteArrayInputStream(bytes)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("damaged");
    }

    /** Compares the table with a model that has numbers of any size, also after snapshots. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("random")
    void itCountsLikeAModel(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<String, BigInteger> model = new HashMap<>();
        TestReplica current = replica;
        for (int step = 0; step < 2_000; step++) {
            String name = "c" + random.nextInt(3);
            long operand = operand(random);
            long other = operand(random);
            BigInteger before = model.getOrDefault(name, BigInteger.ZERO);
            TestSession session = alice.on(current);
            BigInteger sum = before.add(BigInteger.valueOf(operand));
            boolean fits = sum.bitLength() <= 63;
            switch (random.nextInt(4)) {
                case 0 -> expect(session.adds(name, operand), model, name, sum, fits, true);
                case 1 -> {
                    boolean kept = sum.compareTo(BigInteger.valueOf(other)) < 0;
                    expect(session.adds(name, operand, other), model, name, kept ? before : sum, kept || fits, !kept);
                }
                case 2 -> expect(session.sets(name, operand), model, name, BigInteger.valueOf(operand), true, true);
                default -> {
                    boolean same = before.equals(BigInteger.valueOf(operand));
                    expect(
                            session.swaps(name, operand, other),
                            model,
                            name,
                            same ? BigInteger.valueOf(other) : before,
                            true,
                            same);
                }
            }
            assertThat(current.counter(name).getValue())
                    .isEqualTo(model.getOrDefault(name, BigInteger.ZERO).longValueExact());
            if (step % 100 == 0) {
                TestReplica restored = current.restored();
                assertThat(restored.snapshot()).isEqualTo(current.snapshot());
                current = restored;
            }
        }
    }

    private static void expect(
            Result result,
            Map<String, BigInteger> model,
            String name,
            BigInteger after,
            boolean fits,
            boolean applied) {
        if (!fits) {
            assertThat(error(result)).isEqualTo(Error.Code.OUT_OF_RANGE);
            return;
        }
        long before = model.getOrDefault(name, BigInteger.ZERO).longValueExact();
        assertThat(counted(result)).isEqualTo(updated(before, after.longValueExact(), applied));
        model.put(name, after);
    }

    private static long operand(SplittableRandom random) {
        return switch (random.nextInt(8)) {
            case 0 -> Long.MAX_VALUE - random.nextInt(2);
            case 1 -> Long.MIN_VALUE + random.nextInt(2);
            default -> random.nextInt(-3, 4);
        };
    }

    private static CounterUpdated updated(long before, long after, boolean applied) {
        return CounterUpdated.newBuilder()
                .setBefore(before)
                .setAfter(after)
                .setApplied(applied)
                .build();
    }

    private static long value(CompletableFuture<byte[]> reply) {
        Answer answer = answer(reply);
        assertThat(answer.hasCounterState()).as(answer.toString()).isTrue();
        return answer.getCounterState().getValue();
    }

    private static Error.Code refusal(CompletableFuture<byte[]> reply) {
        return answer(reply).getError().getCode();
    }
}
