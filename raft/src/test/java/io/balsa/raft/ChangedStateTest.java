package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows "Change your state machine" in docs/reference/byte-states.md. */
@Tag("slow")
class ChangedStateTest extends GroupFixture {
    private final Members members = new Members("n1", "n2", "n3");
    private final Map<String, RaftGroup<?>> running = new TreeMap<>();
    private boolean replaysLog;

    private static final class FirstVersion implements ReplicatedState {
        long sum;

        @Override
        public byte[] apply(byte[] command) {
            assertThat(command[0]).isEqualTo(Payments.PAY);
            sum += ByteBuffer.wrap(command).getLong(1);
            return new byte[] {1};
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(1);
            output.writeLong(sum);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            assertThat(input.readInt()).isEqualTo(1);
            sum = input.readLong();
        }
    }

    private RaftGroup.Builder<Void> restart(String id, int version) {
        Optional.ofNullable(running.get(id)).ifPresent(RaftGroup::close);
        var builder = members.addTo(RaftGroup.builder(id))
                .dataDirectory(data.resolve(id))
                .applicationVersion(version);
        return replaysLog ? builder.withoutSnapshotOnClose() : builder;
    }

    private RaftGroup<FirstVersion> runFirstVersion(String id) {
        RaftGroup<FirstVersion> member = start(restart(id, 1).state(FirstVersion::new));
        running.put(id, member);
        return member;
    }

    private RaftGroup<Payments> runSecondVersion(String id) {
        RaftGroup<Payments> member = start(restart(id, 2).state(Payments::new));
        running.put(id, member);
        return member;
    }

    private static byte[] pay(RaftGroup<Payments> group, long amount) {
        return group.call(Payments.pay(group, amount));
    }

    private static void snapshot(RaftGroup<?> group) throws Exception {
        get(group.read(state -> true));
        get(group.snapshotNow());
    }

    @Test
    void aRollingUpgradeKeepsWhatWasAcknowledged() throws Exception {
        members.addresses.keySet().forEach(this::runFirstVersion);
        byte[] first = ByteBuffer.allocate(9).put(Payments.PAY).putLong(4_000).array();
        assertThat(running.get("n1").call(first)).containsExactly(1);
        snapshot(running.get("n1"));

        assertThat(pay(runSecondVersion("n1"), 1_000)).containsExactly(1);
        snapshot(running.get("n1"));
        assertThat(get(runFirstVersion("n1").<Long>read(state -> state.sum))).isEqualTo(5_000);

        List.of("n1", "n2").forEach(id -> runSecondVersion(id).awaitReady(TIMEOUT));
        RaftGroup<Payments> last = runSecondVersion("n3");
        last.awaitReady(TIMEOUT);
        await(() -> last.lowestApplicationVersion() == 2);
        assertThat(pay(last, 101)).containsExactly(0);
        snapshot(last);
        runSecondVersion("n3");
        for (RaftGroup<?> member : running.values()) {
            assertThat(get(member.<List<Long>>read(
                            state -> List.of(((Payments) state).sum, ((Payments) state).rejected))))
                    .containsExactly(5_000L, 1L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLimitHoldsWhileOneMemberIsDownAndAnotherRestarts(boolean withoutSnapshot) {
        replaysLog = withoutSnapshot;
        RaftGroup<Payments> first = runSecondVersion("n1");
        List.of("n2", "n3").forEach(this::runSecondVersion);
        await(() -> first.lowestApplicationVersion() == 2);
        assertThat(pay(first, 0)).containsExactly(1);

        running.get("n3").close();
        RaftGroup<Payments> restarted = runSecondVersion("n2");

        assertThat(pay(restarted, 500)).containsExactly(0);
        assertThat(restarted.lowestApplicationVersion()).isZero();
        assertThat(pay(restarted, 100)).containsExactly(1);
        assertThat(first.<Long>readShared(state -> state.sum)).isEqualTo(100);
    }
}
