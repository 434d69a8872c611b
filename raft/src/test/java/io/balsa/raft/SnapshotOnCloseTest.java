package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Role;
import io.balsa.raft.node.CompactionPolicy;
import io.balsa.raft.port.StateMachine;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An orderly close saves the state, so a stricter build keeps what the former one has acknowledged. */
@Tag("slow")
class SnapshotOnCloseTest extends GroupFixture {
    private static final int LAX = 127;
    private static final int STRICT = 100;

    private final AtomicInteger writes = new AtomicInteger();
    private Members members = new Members("n1");
    private volatile Runnable inWrite = () -> {};
    private volatile boolean writesNothing;

    /** Adds the amounts up to a limit, and fails on a negative one. */
    class Paid implements ReplicatedState {
        final int limit;
        long sum;

        Paid(int limit) {
            this.limit = limit;
        }

        @Override
        public byte[] apply(byte[] command) {
            assertThat(command[0]).isPositive();
            sum += command[0] <= limit ? command[0] : 0;
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            freeze().writeState(output);
        }

        public CopyOnWriteState.View freeze() {
            long frozen = sum;
            return output -> {
                if (frozen > 0) {
                    writes.incrementAndGet();
                    inWrite.run();
                }
                if (!writesNothing) {
                    output.writeLong(frozen);
                }
            };
        }

        @Override
        public void readState(DataInput input) throws IOException {
            sum = writesNothing ? 0 : input.readLong();
        }
    }

    private final class FrozenPaid extends Paid implements CopyOnWriteState {
        FrozenPaid(int limit) {
            super(limit);
        }
    }

    private RaftGroup.Builder<Void> member(String id) {
        return members.addTo(RaftGroup.builder(id))
                .dataDirectory(data.resolve(id))
                .options(raft -> raft.handoverTimeout(Duration.ofMillis(200)));
    }

    private RaftGroup<Paid> start(String id, int limit) {
        return start(member(id).state(() -> new Paid(limit)));
    }

    private static void pay(RaftGroup<?> group) throws Exception {
        get(group.propose(new byte[] {120}));
    }

    private static long sumOf(RaftGroup<Paid> group) throws Exception {
        return get(group.read(state -> state.sum));
    }

    @Test
    void aRollingRestartWithAStricterBuildKeepsTheSumAndTheLog() throws Exception {
        members = new Members("n1", "n2", "n3");
        List<RaftGroup<Paid>> lax =
                members.addresses.keySet().stream().map(id -> start(id, LAX)).toList();
        pay(lax.get(0));
        for (RaftGroup<Paid> member : lax) {
            assertThat(sumOf(member)).isEqualTo(120);
            member.close();
            RaftGroup<Paid> strict = start(member.id().name(), STRICT);

            assertThat(sumOf(strict)).isEqualTo(120);
            assertThat(strict.status().firstIndex()).isOne();
        }
    }

    @Test
    void aHostSavesAllItsGroups() throws Exception {
        for (int limit : List.of(LAX, STRICT)) {
            try (RaftGroups host = members.addTo(RaftGroups.builder("n1"))
                    .dataDirectory(data)
                    .encryption("ab".repeat(32))
                    .requestTimeout(TIMEOUT)
                    .open()) {
                for (RaftGroup<Paid> group : List.of(
                        host.<Paid>start("plain", () -> new Paid(limit)),
                        host.<Paid>start("frozen", () -> new FrozenPaid(limit)))) {
                    pay(group);
                    assertThat(sumOf(group)).isEqualTo(120);
                }
            }
        }
    }

    /** There are more groups than a host closes at a time. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostHandsOverAllItsGroupsBeforeItTakesASnapshot(boolean isEncrypted) throws Exception {
        members = new Members("n1", "n2");
        List<RaftGroups> hosts = new ArrayList<>();
        for (String id : members.addresses.keySet()) {
            RaftGroups.Builder builder = members.addTo(RaftGroups.builder(id))
                    .dataDirectory(data.resolve(id))
                    .options(raft -> Members.keepLeader(raft).handoverTimeout(TIMEOUT))
                    .requestTimeout(TIMEOUT);
            hosts.add((isEncrypted ? builder.encryption("ab".repeat(32)) : builder).open());
        }
        List<RaftGroup<Paid>> closing = new ArrayList<>();
        RaftGroups leaving = hosts.get(0);
        open.add(leaving);
        try (RaftGroups staying = hosts.get(1)) {
            for (int i = 0; i < 48; i++) {
                closing.add(leaving.start("g" + i, () -> new Paid(LAX)));
                staying.start("g" + i, () -> new Paid(LAX));
            }
            for (RaftGroup<Paid> group : closing) {
                pay(group);
                get(group.transferLeadership(group.id()));
                assertThat(sumOf(group)).isEqualTo(120);
            }
            List<Long> ledAtWrites = new CopyOnWriteArrayList<>();
            inWrite = () -> ledAtWrites.add(closing.stream()
                    .filter(group -> group.status().role() == Role.LEADER)
                    .count());
            leaving.close();
            inWrite = () -> {};

            assertThat(ledAtWrites).isNotEmpty().containsOnly(0L);
        }
    }

    @Test
    void theOptOutReplaysTheLog() throws Exception {
        pay(start(member("n1").withoutSnapshotOnClose().state(() -> new Paid(LAX))));
        closeAll();

        assertThat(sumOf(start("n1", STRICT))).isZero();
    }

    @Test
    void anUnchangedOrHaltedStateIsNotWritten() throws Exception {
        pay(start("n1", LAX));
        closeAll();
        writes.set(0);

        assertThat(sumOf(start("n1", LAX))).isEqualTo(120);
        closeAll();
        RaftGroup<Paid> halting = start("n1", LAX);
        pay(halting);
        assertThatThrownBy(() -> get(halting.propose(new byte[] {-1}))).hasMessageContaining("halted");
        assertThatThrownBy(() -> get(halting.halted())).hasMessageContaining("failed on the command");
        closeAll();

        assertThat(writes).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStateThatWritesNothingKeepsItsCommands(boolean isFrozen) throws Exception {
        writesNothing = true;
        pay(start(member("n1").state(() -> isFrozen ? new FrozenPaid(LAX) : new Paid(LAX))));

        assertClosesWithoutSnapshot();
    }

    @Test
    void aMachineThatCantCutASnapshotClosesNormally() throws Exception {
        StateMachine real = new ReplicatedStateMachine<>(() -> new Paid(LAX));
        StateMachine stub = (StateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateMachine.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("cutSnapshot")) {
                        throw new UnsupportedOperationException("planted");
                    }
                    return method.invoke(real, arguments);
                });
        RaftGroup<?> group = start(member("n1").stateMachine(stub));
        pay(group);

        assertClosesWithoutSnapshot();
        get(group.halted());
    }

    @Test
    @Tag("full")
    void aSnapshotThatExceedsTheBudgetIsGivenUp() throws Exception {
        RaftGroup<?> group = start(member("n1").state(() -> new FrozenPaid(LAX)));
        pay(group);
        inWrite = () -> await(() -> group.status().leader().isEmpty());

        assertClosesWithoutSnapshot();
        inWrite = () -> {};
    }

    private void assertClosesWithoutSnapshot() throws Exception {
        closeAll();
        RaftGroup<Paid> restarted = start("n1", LAX);
        assertThat(sumOf(restarted)).isEqualTo(120);
        assertThat(restarted.status().snapshotIndex()).isZero();
    }

    @Test
    void aMemberThatRestartsBetweenRegularSnapshotsStillCompactsItsLog() throws Exception {
        RaftGroup.Builder<Paid> builder = member("n1")
                .options(raft -> raft.compaction(new CompactionPolicy(1 << 30, 20, 0)))
                .state(() -> new Paid(LAX));
        RaftGroup<Paid> first = start(builder);
        for (int i = 0; i < 12; i++) {
            pay(first);
        }
        first.close();
        RaftGroup<Paid> second = start(builder);
        assertThat(second.status().firstIndex()).isOne();
        for (int i = 0; i < 12; i++) {
            pay(second);
        }

        await(() -> second.status().firstIndex() > 1);
    }
}
