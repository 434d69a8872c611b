package io.balsa.statemachine.internal.machine;

import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.FormatVersions;
import org.junit.jupiter.api.Test;

/** Commands that belong to no session. */
class SessionlessCommandsTest {
    private static final Command ADD_ONE = Command.newBuilder()
            .setVersion(FormatVersions.WITHOUT_SESSION)
            .setUpdateCounter(UpdateCounter.newBuilder()
                    .setName("jobs")
                    .setAdd(AddToCounter.newBuilder().setDelta(1)))
            .build();

    private final TestReplica replica = new TestReplica();

    @Test
    void aCommandWithoutASessionIsExecutedEachTimeThatItComes() {
        assertThat(replica.execute(ADD_ONE).getCounterUpdated().getAfter()).isEqualTo(1);
        assertThat(replica.execute(ADD_ONE).getCounterUpdated().getAfter()).isEqualTo(2);
    }

    /** Servers that know only older formats refuse it, and all servers must have the same state. */
    @Test
    void aCommandOfAnOlderFormatNeedsASession() {
        Command older = ADD_ONE.toBuilder()
                .setVersion(FormatVersions.WITHOUT_SESSION - 1)
                .build();

        assertThat(error(replica.execute(older))).isEqualTo(Error.Code.SESSION_EXPIRED);
        assertThat(replica.counter("jobs").getValue()).isZero();
    }

    @Test
    void aCommandOnALockNeedsASession() {
        Command acquire = Command.newBuilder()
                .setVersion(FormatVersions.WITHOUT_SESSION)
                .setAcquireLock(TestSession.shared("orders"))
                .build();

        assertThat(error(replica.execute(acquire))).isEqualTo(Error.Code.INVALID);
        assertThat(replica.lock("orders").getHeld()).isFalse();
    }

    @Test
    void sequenceNumbersBelongToASession() {
        Command numbered = Command.newBuilder()
                .setVersion(FormatVersions.WITHOUT_SESSION)
                .setSequence(1)
                .setPut(Put.newBuilder().setKey("key").setValue(ByteString.copyFromUtf8("value")))
                .build();

        assertThat(error(replica.execute(numbered))).isEqualTo(Error.Code.INVALID);
        assertThat(replica.key("key").getKeyState().getExists()).isFalse();
    }
}
