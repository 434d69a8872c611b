package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitCounter;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.services.EventHistory;
import io.balsa.statemachine.internal.state.services.ServiceInternals;
import io.balsa.statemachine.internal.state.sessions.ServiceKey;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The estimated heap of the state. */
class StateHeapTest {
    private static final int STEPS = 1_500;
    private static final int STEPS_BETWEEN_LOOKS = 25;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("slow")
    @Tag("random")
    void isTheSameAfterARestore(long seed) {
        StateMachineLimits limits =
                StateMachineLimits.DEFAULT.with(StateLimit.EVENTS, 20).with(StateLimit.KEYS, 3);
        TestReplica replica = new TestReplica(limits);
        RandomWorkload workload = new RandomWorkload(seed, replica);
        for (int step = 0; step < STEPS; step++) {
            workload.step();
            if (step % STEPS_BETWEEN_LOOKS == 0) {
                // A restored state is counted from zero, so a wrong count of any change is found.
                assertThat(replica.machine().heapUse())
                        .as("after step %d", step)
                        .usingRecursiveComparison()
                        .ignoringFields("history")
                        .isEqualTo(replica.restored(limits).machine().heapUse());
            }
        }
    }

    @Test
    void parkedReadsStayWithinTheirShareAndWatchesLeaveSomeToWaits() throws InvalidProtocolBufferException {
        MemoryBudget memory = MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES);
        MemoryShare share = memory.share(MemoryBudget.Use.WATCHES);
        CoordinationMachine machine = CoordinationMachine.within(memory);
        List<CompletableFuture<byte[]>> replies = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            replies.add(new CompletableFuture<>());
            Query.Builder watch =
                    TestReplica.query().setWatchKey(WatchKey.newBuilder().setKey("key" + i));
            machine.watch(watch.build().toByteArray(), answer -> {}, replies.get(i));
        }

        assertThat(replies.get(4_000)).isNotDone();
        assertThat(Answer.parseFrom(replies.get(19_999).getNow(new byte[0]))
                        .getError()
                        .getMessage())
                .contains("memory for watches (8.0 MiB)");
        assertThat(share.usedBytes()).isLessThan(share.limitBytes());

        CompletableFuture<byte[]> wait = new CompletableFuture<>();
        machine.read(
                TestReplica.query()
                        .setAwaitCounter(
                                AwaitCounter.newBuilder().setName("counter").setAtMost(-1))
                        .build()
                        .toByteArray(),
                wait);
        assertThat(wait).isNotDone();

        wait.cancel(false);
        replies.forEach(reply -> reply.cancel(false));
        assertThat(share.usedBytes()).isZero();
    }

    @Test
    void growsWithAValueAndShrinksWhenTheKeyIsDeleted() {
        TestReplica replica = new TestReplica();
        TestSession session = replica.open("writer");
        long before = replica.machine().heapBytes();

        session.puts("k", "v".repeat(1 << 20));
        assertThat(replica.machine().heapBytes() - before).isBetween(1L << 20, (1L << 20) + 1_000);

        session.deletes("k");
        assertThat(replica.machine().heapUse().all() - before).isLessThan(1_000);
        // The last changes always stay, so that no watch misses them.
        assertThat(replica.machine().heapBytes() - before).isGreaterThan(1L << 20);
    }

    @Test
    void ofTheKeyHistoryReturnsToItsLimitWithTheNextEntry() {
        TestReplica replica = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.KEY_CHANGE_BYTES, 25_000));
        TestSession session = replica.open("writer");
        for (int key = 0; key < 20; key++) {
            session.puts("k" + key, "v".repeat(10_000));
        }
        session.deletesAll("k", 0);
        assertThat(replica.machine().heapUse().history()).isGreaterThan(200_000);

        session.keepsAlive();

        assertThat(replica.machine().heapUse().history()).isLessThanOrEqualTo(25_000);
        assertThat(replica.key("k19", replica.lastIndex() - 2).hasCompacted()).isTrue();
    }

    @Test
    void ofTheServiceHistoryIsCloseToItsEncodedBytes() {
        TestReplica replica = new TestReplica();
        TestSession session = replica.open("registrar");
        ServiceInstance.Builder instance =
                ServiceInstance.newBuilder().setName("shop").setId("a");
        for (int entry = 0; entry < 5_000; entry++) {
            instance.putMetadata(Integer.toString(entry), "");
        }
        for (int count = 0; count < 10; count++) {
            session.registers(instance.build());
        }

        EventHistory history = replica.machine().state().history();
        assertThat(history.heapBytes())
                .isBetween(ServiceInternals.bytes(history), ServiceInternals.bytes(history) + 10_000);
        assertThat(Allocations.of(() -> replica.watches("shop", 0).join()))
                .isLessThan(10 * ServiceInternals.bytes(history));
        assertThat(TestReplica.answer(replica.watches("shop", 0))
                        .getServiceEvents()
                        .getEventsList())
                .hasSize(10)
                .allMatch(event -> event.getService().getInstance().equals(instance.build()));
    }

    @Test
    void anUpdatedInstanceSharesItsNamesWithItsKey() {
        TestReplica replica = new TestReplica();
        TestSession session = replica.open("registrar");
        session.registers("shop", "a", "10.0.0.1");
        session.registers("shop", "a", "10.0.0.2");

        CoordinationState state = replica.machine().state();
        ServiceKey key = state.sessions().find(session.id()).services().first();
        ServiceInstance instance = state.services().find(key).orElseThrow().getInstance();
        assertThat(instance.getName()).isSameAs(key.name());
        assertThat(instance.getId()).isSameAs(key.id());
    }

    @Test
    void countsTwoBytesPerCharacterOfANameBeyondLatin1() {
        assertThat(HeapSize.of("€" + "a".repeat(499)) - HeapSize.of("é" + "a".repeat(499)))
                .isEqualTo(500);
    }

    @Test
    void isZeroForAnEmptyState() {
        TestReplica replica = new TestReplica();
        replica.open("short", 1_000);
        assertThat(replica.machine().heapBytes()).isPositive();

        replica.passes(1_000);
        assertThat(replica.machine().heapBytes()).isZero();
    }
}
