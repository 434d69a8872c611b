package io.balsa.statemachine;

import com.google.protobuf.ByteString;
import io.balsa.fuzz.Check;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Makes state machines with small limits, and checks their snapshots. */
final class Machines {
    private static final int NONCE_BYTES = 16;
    private static final int SESSIONS = 2;

    private final CoordinationStateMachine machine;
    private long index;
    private long millis;

    private Machines(CoordinationStateMachine machine) {
        this.machine = machine;
    }

    /** A state machine without any command. */
    static Machines empty() {
        return new Machines(new CoordinationStateMachine(StateMachineLimits.DEFAULT
                .with(StateLimit.SESSIONS, 8)
                .with(StateLimit.SESSION_RESULTS, 8)
                .with(StateLimit.PIPELINED_SESSION_RESULTS, 8)
                .with(StateLimit.SESSION_RESULT_BYTES, 2000)
                .with(StateLimit.ALL_RESULT_BYTES, 4000)
                .with(StateLimit.LOCKS, 6)
                .with(StateLimit.WAITERS, 8)
                .with(StateLimit.WAITERS_PER_LOCK, 4)
                .with(StateLimit.HOLDS, 3)
                .with(StateLimit.HOLDERS_PER_LOCK, 3)
                .with(StateLimit.HOLDERS_AND_WAITERS, 12)
                .with(StateLimit.PERMITS, 5)
                .with(StateLimit.HOLDER_DATA_BYTES, 40)
                .with(StateLimit.ALL_HOLDER_DATA_BYTES, 120)
                .with(StateLimit.INSTANCES, 6)
                .with(StateLimit.INSTANCE_BYTES, 500)
                .with(StateLimit.ALL_INSTANCE_BYTES, 1500)
                .with(StateLimit.KEYS, 6)
                .with(StateLimit.VALUE_BYTES, 200)
                .with(StateLimit.KEY_VALUE_BYTES, 800)
                .with(StateLimit.COUNTERS, 4)
                .with(StateLimit.BARRIERS, 3)
                .with(StateLimit.BARRIER_PARTIES, 3)
                .with(StateLimit.BARRIER_ARRIVALS, 5)
                .with(StateLimit.EVENTS, 6)
                .with(StateLimit.EVENT_BYTES, 2000)
                .with(StateLimit.PARKED_READS, 8)
                .with(StateLimit.ANSWER_BYTES, 600)));
    }

    /** A state machine with the sessions 1 and 2. */
    static Machines withSessions() throws IOException {
        Machines machines = empty();
        for (int i = 1; i <= SESSIONS; i++) {
            byte[] nonce = new byte[NONCE_BYTES];
            nonce[0] = (byte) (100 + i);
            machines.apply(
                    EntryType.COMMAND,
                    0,
                    Command.newBuilder()
                            .setVersion(FormatVersions.COMMAND)
                            .setOpenSession(OpenSession.newBuilder()
                                    .setTtlMillis(10_000)
                                    .setNonce(ByteString.copyFrom(nonce)))
                            .build()
                            .toByteArray());
        }
        return machines;
    }

    CoordinationStateMachine machine() {
        return machine;
    }

    byte[] apply(EntryType type, long afterMillis, byte[] payload) {
        index++;
        millis += afterMillis;
        return machine.apply(new LogEntry(index, 1, type, millis, payload));
    }

    static byte[] snapshotOf(CoordinationStateMachine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateMachine.Snapshot snapshot = machine.cutSnapshot()) {
            snapshot.writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    /** Restores a snapshot into an empty state machine, and fails if the next snapshot differs. */
    static void checkSurvives(byte[] snapshot) throws IOException {
        CoordinationStateMachine restored = empty().machine();
        try {
            restored.restore(new ByteArrayInputStream(snapshot));
        } catch (IOException e) {
            throw new AssertionError("a snapshot of our own is refused", e);
        }
        Check.same(snapshot, snapshotOf(restored), "a snapshot");
    }
}
