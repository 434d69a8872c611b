package io.balsa.statemachine.internal.state.counters;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestResults.arrived;
import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static io.balsa.statemachine.internal.machine.TestResults.left;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.AwaitedBarrier;
import io.balsa.statemachine.internal.proto.BarrierLeft;
import io.balsa.statemachine.internal.proto.BarrierState;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.LeaveBarrier;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SnapshotArrival;
import io.balsa.statemachine.internal.proto.SnapshotBarrier;
import io.balsa.statemachine.internal.proto.SnapshotHead;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.SnapshotSession;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BarrierTableTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");
    private final TestSession carol = replica.open("carol");

    @Test
    void allPassInTheEntryInWhichTheLastOneArrives() {
        assertThat(arrived(alice.arrives("start", 3)).getWaiting()).isEqualTo(1);
        assertThat(arrived(bob.arrives("start", 3)).getWaiting()).isEqualTo(2);
        CompletableFuture<byte[]> aliceWaits = replica.awaitsBarrier("start", alice);
        CompletableFuture<byte[]> bobWaits = replica.awaitsBarrier("start", bob);
        assertThat(aliceWaits).isNotDone();
        assertThat(replica.barrier("start")).isEqualTo(state(3, 2));

        Result last = carol.arrives("start", 3);

        assertThat(arrived(last).getPassed()).isTrue();
        assertThat(arrived(last).getGeneration()).isEqualTo(replica.lastIndex());
        for (CompletableFuture<byte[]> waits : List.of(aliceWaits, bobWaits, replica.awaitsBarrier("start", carol))) {
            assertThat(awaited(waits)).isEqualTo(passedAt(replica.lastIndex()));
        }
        assertThat(replica.barrier("start")).isEqualTo(BarrierState.getDefaultInstance());
    }

    @Test
    void anotherNumberOfPartiesIsRefusedWhileAPartyWaits() {
        alice.arrives("start", 3);

        Result refused = bob.arrives("start", 2);

        assertThat(error(refused)).isEqualTo(Error.Code.INVALID);
        assertThat(refused.getError().getMessage()).contains("3 parties, not 2");
        assertThat(error(alice.arrives("start", 2))).isEqualTo(Error.Code.INVALID);
        assertThat(replica.barrier("start")).isEqualTo(state(3, 1));
        alice.leaves("start");
        assertThat(arrived(bob.arrives("start", 2)).getPassed()).isFalse();
    }

    @Test
    void aPartyCanLeaveWhenResultsHaveReachedTheirLimit() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.SESSION_RESULT_BYTES, 1));
        TestSession session = small.open("alice");
        session.arrives("start", 2);

        assertThat(error(session.send(session.next().setAcknowledged(0)))).isEqualTo(Error.Code.LIMIT);
        LeaveBarrier leave = LeaveBarrier.newBuilder()
                .setName("start")
                .setHolder(session.holder())
                .build();
        assertThat(left(session.send(
                                session.next().setAcknowledged(0).setVersion(2).setLeaveBarrier(leave)))
                        .getKind())
                .isEqualTo(BarrierLeft.Kind.LEFT);
    }

    @Test
    void invalidArrivalsAreRefused() {
        assertAllRefused(
                Error.Code.INVALID,
                alice.arrives("", 2),
                alice.arrives("x".repeat(513), 2),
                alice.arrives("start", 0),
                alice.arrives("start", -1),
                alice.arrives("start", 10_001),
                alice.leaves(""));
        assertThat(arrived(alice.arrives("start", 10_000)).getPassed()).isFalse();
    }

    @Test
    void barriersAndArrivalsAreLimited() {
        TestReplica small = new TestReplica(
                StateMachineLimits.DEFAULT.with(StateLimit.BARRIERS, 2).with(StateLimit.BARRIER_ARRIVALS, 3));
        TestSession one = small.open("one");
        one.arrives("a", 2);
        one.arrives("b", 3);
        assertThat(error(one.arrives("c", 2))).isEqualTo(Error.Code.LIMIT);
        assertThat(arrived(one.as(2).arrives("a", 2)).getPassed()).isTrue();
        assertThat(error(one.as(2).arrives("b", 3))).isEqualTo(Error.Code.LIMIT);

        assertThat(arrived(one.arrives("a", 2)).getPassed())
                .as("a party that arrives again after passing takes its own place")
                .isFalse();
        one.as(2).leaves("a");
        assertThat(arrived(one.as(2).arrives("b", 3)).getPassed()).isFalse();
    }

    @Test
    @Tag("case-56")
    void aSnapshotWithAnImpossibleBarrierIsRefused() throws IOException {
        SnapshotArrival waits =
                SnapshotArrival.newBuilder().setSession(1).setHolder(1).build();
        SnapshotArrival passed = waits.toBuilder().setHolder(2).setGeneration(5).build();
        SnapshotBarrier good = SnapshotBarrier.newBuilder()
                .setName("start")
                .setParties(2)
                .addWaiting(waits)
                .addPassed(passed)
                .build();
        restore(good);

        assertRefused(good, good);
        assertRefused(good.toBuilder().setParties(1).build());
        assertRefused(good.toBuilder().setParties(0).build());
        assertRefused(good.toBuilder().clearWaiting().build());
        assertRefused(SnapshotBarrier.newBuilder().setName("start").build());
        assertRefused(good.toBuilder().setParties(3).addWaiting(waits).build());
        assertRefused(good.toBuilder().setParties(3).addWaiting(passed).build());
        assertRefused(good.toBuilder().addPassed(waits.toBuilder().setHolder(3)).build());
        assertRefused(
                good.toBuilder().addPassed(passed.toBuilder().setSession(2)).build());
    }

    private static void assertRefused(SnapshotBarrier... barriers) {
        assertThatThrownBy(() -> restore(barriers))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("damaged");
    }

    private static void restore(SnapshotBarrier... barriers) throws IOException {
        List<SnapshotRecord> records = new ArrayList<>();
        records.add(SnapshotRecord.newBuilder()
                .setHead(SnapshotHead.newBuilder().setIndex(9))
                .build());
        records.add(SnapshotRecord.newBuilder()
                .setSession(SnapshotSession.newBuilder().setId(1).setTtlMillis(1000))
                .build());
        for (SnapshotBarrier barrier : barriers) {
            records.add(SnapshotRecord.newBuilder().setBarrier(barrier).build());
        }
        byte[] bytes = TestReplica.snapshotOf(records);
        new CoordinationMachine().restore(new ByteArrayInputStream(bytes));
    }

    /** Compares the table with a set of waiting parties, also after snapshots. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("case-70")
    @Tag("random")
    void itOpensLikeAModel(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<TestSession> handles = new ArrayList<>();
        List.of(alice, bob, carol).forEach(session -> {
            handles.add(session);
            handles.add(session.as(2));
        });
        Set<TestSession> waiting = new LinkedHashSet<>();
        Map<TestSession, Long> passed = new HashMap<>();
        Map<TestSession, CompletableFuture<byte[]>> waits = new HashMap<>();
        int parties = 0;
        int generations = 0;
        TestReplica current = replica;
        for (int step = 0; step < 1_500; step++) {
            TestSession handle = handles.get(random.nextInt(handles.size()));
            TestSession speaker = handle.on(current);
            if (random.nextInt(4) == 0) {
                BarrierLeft left = left(speaker.leaves("b"));
                assertThat(left.getKind())
                        .isEqualTo(
                                waiting.contains(handle)
                                        ? BarrierLeft.Kind.LEFT
                                        : passed.containsKey(handle)
                                                ? BarrierLeft.Kind.PASSED
                                                : BarrierLeft.Kind.NOT_THERE);
                assertThat(left.getGeneration()).isEqualTo(passed.getOrDefault(handle, 0L));
                if (waiting.remove(handle)) {
                    assertThat(awaited(waits.remove(handle))).isEqualTo(AwaitedBarrier.getDefaultInstance());
                }
                passed.remove(handle);
            } else {
                int wanted = 1 + random.nextInt(4);
                Result result = speaker.arrives("b", wanted);
                if (!waiting.isEmpty() && wanted != parties) {
                    assertThat(error(result)).isEqualTo(Error.Code.INVALID);
                } else {
                    parties = wanted;
                    passed.remove(handle);
                    waiting.add(handle);
                    assertThat(arrived(result).getPassed()).isEqualTo(waiting.size() == parties);
                }
            }
            if (!waiting.isEmpty() && waiting.size() == parties) {
                generations++;
                for (TestSession each : waiting) {
                    passed.put(each, current.lastIndex());
                    CompletableFuture<byte[]> wait = waits.remove(each);
                    if (wait != null) {
                        assertThat(awaited(wait)).isEqualTo(passedAt(current.lastIndex()));
                    }
                }
                waiting.clear();
            }
            if (step % 50 == 0) {
                TestReplica restored = current.restored();
                assertThat(restored.snapshot()).isEqualTo(current.snapshot());
                current = restored;
                waits.clear();
            }
            for (TestSession each : waiting) {
                TestReplica asked = current;
                assertThat(waits.computeIfAbsent(each, key -> asked.awaitsBarrier("b", key)))
                        .isNotDone();
            }
            assertThat(current.barrier("b")).isEqualTo(state(waiting.isEmpty() ? 0 : parties, waiting.size()));
        }
        assertThat(generations).isGreaterThan(20);
    }

    private static BarrierState state(int parties, int waiting) {
        return BarrierState.newBuilder().setParties(parties).setWaiting(waiting).build();
    }

    private static AwaitedBarrier passedAt(long generation) {
        return AwaitedBarrier.newBuilder()
                .setPassed(true)
                .setGeneration(generation)
                .build();
    }

    private static AwaitedBarrier awaited(CompletableFuture<byte[]> reply) {
        return answer(reply).getAwaitedBarrier();
    }
}
