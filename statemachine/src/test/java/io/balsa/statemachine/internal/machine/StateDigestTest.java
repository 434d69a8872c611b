package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Verifiable;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateDigestTest {
    private final CoordinationMachine machine = CoordinationMachine.withinHeap(1 << 20);
    private long index;

    private void putAll(int keys, String letter) {
        for (int key = 0; key < keys; key++) {
            Command command = Command.newBuilder()
                    .setVersion(FormatVersions.COMMAND)
                    .setPut(Put.newBuilder().setKey("k" + key).setValue(ByteString.copyFromUtf8(letter.repeat(1000))))
                    .build();
            machine.apply(new LogEntry(++index, 1, EntryType.COMMAND, 0, command.toByteArray()));
        }
    }

    private static List<String> recordsOf(Verifiable state, Runnable commands) throws Exception {
        List<String> records = new ArrayList<>();
        state.digest(new Verifiable.Digest() {
            @Override
            public void add(Object... fields) {
                records.add(Arrays.deepToString(fields));
            }

            @Override
            public void resumeCommands() {
                commands.run();
            }
        });
        return records;
    }

    @Test
    void neitherARestoreNorLaterCommandsChangeIt() throws Exception {
        putAll(10, "a");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateMachine.Snapshot snapshot = machine.cutSnapshot()) {
            snapshot.writeTo(bytes);
        }
        CoordinationMachine restored = new CoordinationMachine();
        restored.restore(new ByteArrayInputStream(bytes.toByteArray()));

        assertThat(recordsOf(machine, () -> putAll(20, "b"))).hasSize(11).isEqualTo(recordsOf(restored, () -> {}));
        assertThat(recordsOf(machine, () -> {})).hasSize(21);
    }

    @Test
    void itFailsInsteadOfFillingTheHeap() {
        putAll(200, "a");
        assertThatThrownBy(() -> recordsOf(machine, () -> putAll(200, "b")))
                .hasMessageContaining("verify under less load");
    }
}
