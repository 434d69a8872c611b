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
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows "Change your state machine" in docs/guide/library.md. */
@Tag("slow")
class ChangedStateTest extends GroupFixture {
    private final Members members = new Members("n1", "n2", "n3");
    private final Map<String, RaftGroup<?>> running = new TreeMap<>();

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

    private RaftGroup<?> restart(String id, int version) {
        Optional.ofNullable(running.get(id)).ifPresent(RaftGroup::close);
        Supplier<ReplicatedState> state = version == 1 ? FirstVersion::new : Payments::new;
        running.put(
                id,
                start(members.addTo(RaftGroup.builder(id))
                        .dataDirectory(data.resolve(id))
                        .applicationVersion(version)
                        .state(state)));
        return running.get(id);
    }

    private static byte[] pay(RaftGroup<?> group, long amount) throws Exception {
        return get(group.propose(Payments.pay(group, amount)));
    }

    private static void snapshot(RaftGroup<?> group) throws Exception {
        get(group.read(state -> true));
        get(group.snapshotNow());
    }

    @Test
    void aRollingUpgradeKeepsWhatWasAcknowledged() throws Exception {
        members.addresses.keySet().forEach(id -> restart(id, 1));
        assertThat(pay(running.get("n1"), 4_000)).containsExactly(1);
        snapshot(running.get("n1"));

        assertThat(pay(restart("n1", 2), 1_000)).containsExactly(1);
        snapshot(running.get("n1"));
        assertThat(get(restart("n1", 1).<Long>read(state -> ((FirstVersion) state).sum)))
                .isEqualTo(5_000);

        members.addresses.keySet().forEach(id -> restart(id, 2).awaitReady(TIMEOUT));
        RaftGroup<?> last = running.get("n3");
        await(() -> last.lowestApplicationVersion() == 2);
        assertThat(pay(last, 101)).containsExactly(0);
        snapshot(last);
        restart("n3", 2);
        for (RaftGroup<?> member : running.values()) {
            assertThat(get(member.<List<Long>>read(
                            state -> List.of(((Payments) state).sum, ((Payments) state).rejected))))
                    .containsExactly(5_000L, 1L);
        }
    }
}
