package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** The snapshot that an application writes and reads. */
class ReplicatedStateMachineTest {
    /** Writes a number of integers, and reads a number of integers. */
    private record Numbers(int written, int read) implements ReplicatedState {
        private static final int FAILS = -1;

        @Override
        public byte[] apply(byte[] command) {
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            if (written == FAILS) {
                throw new StackOverflowError("planted");
            }
            for (int i = 0; i < written; i++) {
                output.writeInt(i);
            }
        }

        @Override
        public void readState(DataInput input) throws IOException {
            for (int i = 0; i < read; i++) {
                assertThat(input.readInt()).isEqualTo(i);
            }
        }
    }

    private static byte[] write(int written, int read) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StateMachine machine = new ReplicatedStateMachine<>(() -> new Numbers(written, read));
        try (StateMachine.Snapshot snapshot = machine.cutSnapshot()) {
            snapshot.writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    private static void read(int count, byte[] snapshot) throws IOException {
        new ReplicatedStateMachine<>(() -> new Numbers(0, count)).restore(new ByteArrayInputStream(snapshot));
    }

    /** If an application forgot to flush a stream, the snapshot would be cut short, and the log before it deleted. */
    @Test
    void theOutputCantBeWrappedByAnUnflushedStream() {
        assertThat(Arrays.stream(ReplicatedState.class.getMethods())
                        .filter(method -> method.getName().equals("writeState"))
                        .flatMap(method -> Arrays.stream(method.getParameterTypes())))
                .isNotEmpty()
                .noneMatch(OutputStream.class::isAssignableFrom);
    }

    @Test
    void aStateIsReadToItsEnd() throws IOException {
        byte[] snapshot = write(100, 100);
        read(100, snapshot);
        assertThatThrownBy(() -> read(97, snapshot))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("12 bytes are left unread");
        assertThatThrownBy(() -> read(101, snapshot))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Numbers.readState failed on the state at index 0");
    }

    /** Adds the time of each command to a list, and keeps the arguments of {@code advance} without writing them. */
    private static final class Times implements ReplicatedState {
        private final BiConsumer<List<Long>, Long> onAdvance;
        private final List<Long> times = new ArrayList<>();
        private List<Long> kept = List.of(0L, 0L);
        private List<Long> derived;

        Times(BiConsumer<List<Long>, Long> onAdvance) {
            this.onAdvance = onAdvance;
        }

        @Override
        public void advance(long index, long timeMillis) {
            kept = List.of(index, timeMillis);
            derived = derived == null ? List.copyOf(times) : derived;
            onAdvance.accept(times, timeMillis);
        }

        @Override
        public byte[] apply(byte[] command) {
            times.add(kept.get(1));
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.writeInt(times.size());
            for (long time : times) {
                output.writeLong(time);
            }
        }

        @Override
        public void readState(DataInput input) throws IOException {
            for (int left = input.readInt(); left > 0; left--) {
                times.add(input.readLong());
            }
        }
    }

    /** Restores a snapshot of index 2 and time 50, and requires the same data as on the member that wrote it. */
    private static Times restored(BiConsumer<List<Long>, Long> onAdvance) throws IOException {
        ReplicatedStateMachine<Times> first = new ReplicatedStateMachine<>(() -> new Times(onAdvance));
        first.apply(new LogEntry(1, 1, EntryType.COMMAND, 0, new byte[1]));
        first.apply(new LogEntry(2, 1, EntryType.COMMAND, 50, new byte[1]));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        first.cutSnapshot().writeTo(snapshot);
        ReplicatedStateMachine<Times> second = new ReplicatedStateMachine<>(() -> new Times(onAdvance));
        second.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        assertThat(second.state().times).isEqualTo(first.state().times);
        assertThat(second.cutSnapshot().index()).isEqualTo(2);
        return second.state();
    }

    @Test
    void aRestoredStateHasTheIndexAndTimeOfItsSnapshot() throws IOException {
        assertThat(restored((times, now) -> {}).kept).containsExactly(2L, 50L);
    }

    @Test
    void aRestoreExpiresNothingThatOtherMembersStillHave() throws IOException {
        Times state = restored((times, now) -> times.removeIf(time -> time <= now));
        assertThat(state.times).containsExactly(50L);
    }

    @Test
    void whatAStateDerivesAtItsFirstAdvanceCoversTheRestoredData() throws IOException {
        assertThat(restored((times, now) -> {}).derived).containsExactly(0L, 50L);
    }

    @Test
    void aStateThatRecordsEachAdvanceIsRestoredWithoutOne() throws IOException {
        assertThat(restored(List::add).times).containsExactly(0L, 0L, 50L, 50L);
    }

    @Test
    void aStateThatFailsOnARepeatedAdvanceIsRestored() throws IOException {
        Times state = restored((times, now) -> {
            if (times.remove(now)) {
                throw new AssertionError("the same entry again");
            }
        });
        assertThat(state.times).containsExactly(0L, 50L);
    }

    /** If such an error halted the node, it would halt every member whenever a snapshot is due. */
    @Test
    void anErrorOfWriteStateFailsOnlyTheSnapshot() {
        assertThatThrownBy(() -> write(Numbers.FAILS, 0))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the state could not be written: java.lang.StackOverflowError: planted");
    }

    /** Such a snapshot must not replace the log. */
    @Test
    void noSnapshotIsTakenOfAStateThatReadsMoreThanItWrites() {
        assertThatThrownBy(() -> write(5_000, 5_001))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the log is kept, since the state can't be read back: Numbers.readState failed");
    }
}
