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
import java.util.Arrays;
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

    /** If such an error halted the node, it would halt every member whenever a snapshot is due. */
    /** Only one member restores the snapshot, so a call there would change only its copy. */
    @Test
    void aRestoreDoesNotAdvanceTheStateAgain() throws IOException {
        ReplicatedStateMachine<Words> first = new ReplicatedStateMachine<>(Words::new);
        first.apply(new LogEntry(20, 1, EntryType.COMMAND, 5, Words.command("tea=3")));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        first.cutSnapshot().writeTo(snapshot);
        ReplicatedStateMachine<Words> second = new ReplicatedStateMachine<>(Words::new);
        second.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        assertThat(second.state().index).isZero();
        assertThat(second.cutSnapshot().index()).isEqualTo(20);
    }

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
