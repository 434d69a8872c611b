package io.balsa.statemachine.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import org.junit.jupiter.api.Test;

class CommandEnvelopesTest {
    @Test
    void ofAClientThatNamesNoPredecessorsOnlyRenewalsOvertake() {
        assertThat(of(old().setReleaseLock(ReleaseLock.getDefaultInstance())).after())
                .isEqualTo(6);
        assertThat(of(old().setCloseSession(CloseSession.getDefaultInstance())).after())
                .isEqualTo(6);
        assertThat(of(old().setKeepAlive(KeepAlive.getDefaultInstance())).after())
                .isZero();
        assertThat(of(old().setRenewLock(RenewLock.getDefaultInstance())).after())
                .isZero();
    }

    @Test
    void aCurrentClientSaysItselfWhatACommandFollows() {
        Command.Builder release = old().setSessionCheck(1).setReleaseLock(ReleaseLock.getDefaultInstance());

        assertThat(of(release).after()).isZero();
        assertThat(of(release.setAfter(3)).after()).isEqualTo(3);
    }

    @Test
    void aGuessedIdDoesNotJoinTheTurnOfItsSession() {
        assertThat(of(old().setSessionCheck(1)).session())
                .isNotEqualTo(of(old().setSessionCheck(2)).session());
    }

    /** A server appends the name of the user to whatever the client has sent. */
    @Test
    void theLastUserOfACommandCounts() {
        byte[] marked = old().setUser("claimed")
                .build()
                .toByteString()
                .concat(Command.newBuilder().setUser("proven").build().toByteString())
                .toByteArray();

        assertThat(CommandEnvelopes.of(marked).user()).isEqualTo("proven");
    }

    private static Command.Builder old() {
        return Command.newBuilder().setVersion(1).setSession(42).setSequence(7);
    }

    private static CommandEnvelope of(Command.Builder command) {
        return CommandEnvelopes.of(command.build().toByteArray());
    }
}
