package io.balsa.statemachine.internal.state.twophase;

import static io.balsa.statemachine.internal.machine.TestGroup.puts;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.machine.TestGroup;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.FinishParts;
import io.balsa.statemachine.internal.proto.Grant;
import io.balsa.statemachine.internal.proto.PasswordHash;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Right;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.SettleTransaction;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.proto.User;
import io.balsa.statemachine.internal.state.FormatVersions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A transaction over several groups is finished by its own user, an administrator or a server. */
class PreparedPartsOfUsersTest {
    private final TestGroup group = new TestGroup('a');
    private final TransactionId foreign = new TestGroup('b').transaction(1);

    @BeforeEach
    void addUsers() {
        addUser("root", "admin");
        change(ChangeAccess.newBuilder()
                .setAddRole(Role.newBuilder()
                        .setName("writer")
                        .addGrants(Grant.newBuilder().setRight(Right.RIGHT_WRITE))));
        addUser("alice", "writer");
        addUser("bob", "writer");
    }

    private void addUser(String name, String role) {
        change(ChangeAccess.newBuilder()
                .setAddUser(User.newBuilder()
                        .setName(name)
                        .addRoles(role)
                        .setPassword(PasswordHash.newBuilder()
                                .setIterations(1)
                                .setSalt(ByteString.copyFrom(new byte[16]))
                                .setHash(ByteString.copyFrom(new byte[64])))));
    }

    private void change(ChangeAccess.Builder change) {
        assertThat(as("", Command.newBuilder().setChangeAccess(change)).hasAccessChanged())
                .isTrue();
    }

    private Result as(String user, Command.Builder command) {
        return group.replica()
                .execute(command.setVersion(FormatVersions.WITH_TRANSACTIONS)
                        .setUser(user)
                        .build());
    }

    private TestSession open(String user) {
        Result opened = as(
                user,
                TestReplica.openCommand(
                        user, TestReplica.SESSION_TTL, group.replica().nonce())
                        .toBuilder());
        return new TestSession(group.replica(), opened.getSessionOpened().getSession());
    }

    private Result finishes(String user) {
        return as(
                user,
                Command.newBuilder()
                        .setFinishParts(FinishParts.newBuilder()
                                .setParticipant(group.id())
                                .addUndone(foreign)));
    }

    @Test
    void anotherUserCanNotFinishAPart() {
        Command.Builder prepare = open("alice").next();
        prepare.getPreparePartBuilder().setId(foreign).setPart(puts("x", "1")).setParticipant(group.id());
        assertThat(as("alice", prepare).hasTransacted()).isTrue();
        assertThat(group.unfinished().getPrepared(0).getUser()).isEqualTo("alice");

        assertThat(error(finishes("bob"))).isEqualTo(Error.Code.DENIED);
        assertThat(finishes("root").getPartsFinished().getExisted(0)).isTrue();
        assertThat(finishes("alice").getPartsFinished().getExisted(0)).isFalse();
    }

    @Test
    void anotherUserCanNotUndoATransaction() {
        TestSession alice = open("alice");
        TransactionId own =
                group.transaction(1).toBuilder().setSession(alice.id()).build();
        Command.Builder settle = Command.newBuilder()
                .setSettleTransaction(SettleTransaction.newBuilder().setId(own));
        assertThat(error(as("bob", settle))).isEqualTo(Error.Code.DENIED);

        Command.Builder commit = alice.next();
        commit.getCommitPartsBuilder().setId(own).setPart(puts("x", "1")).addParticipants("b".repeat(32));
        assertThat(as("alice", commit).hasTransacted()).isTrue();
        assertThat(as("bob", settle).getTransactionSettled().getCommitted()).isTrue();
    }
}
