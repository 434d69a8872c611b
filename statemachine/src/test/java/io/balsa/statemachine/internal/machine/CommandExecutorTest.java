package io.balsa.statemachine.internal.machine;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.NewerFormatException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CommandExecutorTest {
    private final TestReplica replica = new TestReplica();

    @Test
    void aRetryOfALeaseGetsItsSessionAndItsResult() {
        Command lease = lease("lease");
        Result granted = replica.execute(lease);
        long session = replica.lastIndex();

        assertThat(granted.getLockGranted().getToken()).isEqualTo(session);
        assertThat(replica.execute(lease).getSessionOpened().getSession()).isEqualTo(session);
        assertThat(replica.execute(lease.toBuilder()
                        .clearInNewSession()
                        .setSession(session)
                        .build()))
                .isEqualTo(granted);
    }

    /** Whatever comes late: a retry, another release, a renewal, or the request for the lock. */
    @Test
    void theSessionOfAReleasedLeaseEndsSoon() {
        Command lease = lease("lease");
        replica.execute(lease);
        long session = replica.lastIndex();
        Command release = release(session, session, 8);
        RenewLock renewal = RenewLock.newBuilder()
                .setName("lease")
                .setToken(session)
                .setTtlMillis(TestSession.LOCK_TTL)
                .build();

        Result released = replica.execute(release);
        assertThat(released.hasLockReleased()).isTrue();
        for (TestReplica copy : List.of(replica.restored(), replica)) {
            assertThat(copy.later(14_999).execute(release)).isEqualTo(released);
            assertThat(copy.later(14_999).execute(release(session, session, 9)).hasNotHolder())
                    .isTrue();
            Command late =
                    release.toBuilder().setSequence(10).setRenewLock(renewal).build();
            assertThat(copy.later(14_999).execute(late).hasNotHolder()).isTrue();
            assertThat(copy.later(14_999).execute(lease).getSessionOpened().getSession())
                    .isEqualTo(session);
            assertThat(copy.passes(14_999).isOpen(session)).isTrue();
            assertThat(copy.passes(1).isOpen(session)).isFalse();
        }
    }

    @Test
    void oneEntryEndsTheSessionsOfManyReleasedLeases() {
        List<Long> sessions = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            replica.later(1_000).execute(lease("lease"));
            long session = replica.lastIndex();
            sessions.add(session);
            assertThat(replica.execute(release(session, session, 8)).hasLockReleased())
                    .isTrue();
        }
        replica.passes(replica.machine().nextDeadlineMillis() - replica.nowMillis());
        assertThat(sessions).noneMatch(replica::isOpen);
        assertThat(replica.machine().nextDeadlineMillis()).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void onlyTheReleaseOfALeaseEndsItsSession() {
        replica.execute(lease("lease"));
        long holder = replica.lastIndex();
        assertThat(replica.execute(lease("lease")).hasLockHeld()).isTrue();
        long other = replica.lastIndex();

        assertThat(replica.execute(release(holder, holder + 1, 8)).hasNotHolder())
                .isTrue();
        replica.passes(15_000);
        assertThat(replica.isOpen(other)).as("it did not get the lock").isFalse();
        assertThat(replica.isOpen(holder)).isTrue();
        assertThat(replica.holdersOf("lease")).containsExactly(holder);
    }

    private Command lease(String lock) {
        return Command.newBuilder()
                .setVersion(FormatVersions.WITH_LEASES)
                .setInNewSession(TestReplica.openCommand("gateway", TestReplica.SESSION_TTL, replica.nonce())
                        .getOpenSession())
                .setSequence(7)
                .setAcquireLock(AcquireLock.newBuilder().setName(lock).setTtlMillis(TestReplica.SESSION_TTL))
                .build();
    }

    private static Command release(long session, long token, long sequence) {
        return Command.newBuilder()
                .setVersion(FormatVersions.WITH_LEASES)
                .setSession(session)
                .setSequence(sequence)
                .setReleaseLock(ReleaseLock.newBuilder()
                        .setName("lease")
                        .setToken(token)
                        .setEndsSession(true))
                .build();
    }

    @Test
    @Tag("case-25")
    @Tag("case-86")
    void bytesThatAreNotACommandAreRefusedAndTheNextCommandIsExecuted() {
        TestSession alice = replica.open("alice");

        assertAllRefused(
                Error.Code.INVALID,
                replica.execute("not a command".getBytes(StandardCharsets.UTF_8)),
                replica.execute(new byte[0]),
                replica.execute(alice.next().setVersion(0).build()),
                alice.send(alice.next()));
        assertThat(alice.puts("key", "value").hasWritten()).isTrue();
    }

    @Test
    @Tag("case-25")
    @Tag("case-86")
    void aNameThatIsNotUtf8IsRefused() {
        TestSession alice = replica.open("alice");
        byte[] command = alice.next()
                .setPut(Put.newBuilder().setKey("#").setValue(ByteString.EMPTY))
                .build()
                .toByteArray();
        command[indexOf(command, (byte) '#')] = (byte) 0xff;

        assertThat(error(replica.execute(command))).isEqualTo(Error.Code.INVALID);
    }

    @Test
    @Tag("case-25")
    void theCommandOfAnUnknownSessionIsNotExecuted() {
        Command command = Command.newBuilder()
                .setVersion(1)
                .setSession(99)
                .setSequence(1)
                .setPut(Put.newBuilder().setKey("key"))
                .build();

        assertThat(error(replica.execute(command))).isEqualTo(Error.Code.SESSION_EXPIRED);
        assertThat(replica.key("key").getKeyState().getExists()).isFalse();
    }

    @Test
    @Tag("case-93")
    void aCommandOfANewerFormatHalts() {
        Command command = Command.newBuilder()
                .setVersion(FormatVersions.COMMAND + 1)
                .setKeepAlive(KeepAlive.getDefaultInstance())
                .build();

        assertThatThrownBy(() -> replica.execute(command))
                .isInstanceOf(NewerFormatException.class)
                .hasMessageContaining("format " + (FormatVersions.COMMAND + 1));
    }

    /** A server of an older version finds no operation in the command, and all servers must have the same result. */
    @Test
    @Tag("case-93")
    void anOperationThatIsNewerThanTheFormatOfItsCommandIsIgnored() {
        TestSession alice = replica.open("alice");
        UpdateCounter update =
                UpdateCounter.newBuilder().setName("jobs").setSet(5).build();

        Result unseen = alice.send(alice.next().setVersion(1).setUpdateCounter(update));

        assertThat(unseen).isEqualTo(alice.send(alice.next()));
        assertThat(error(unseen)).isEqualTo(Error.Code.INVALID);
        assertThat(replica.counter("jobs").getValue()).isZero();
        assertThat(alice.send(alice.next().setVersion(2).setUpdateCounter(update))
                        .hasCounterUpdated())
                .isTrue();
    }

    @Test
    @Tag("case-93")
    void aCommandThatWouldHaltIsNotEvenProposed() {
        Command.Builder command = Command.newBuilder()
                .setSession(1)
                .setSequence(1)
                .setPut(Put.newBuilder().setKey("key").setValue(ByteString.copyFromUtf8("value")));

        assertThat(FormatVersions.refusalOf(command.setVersion(1).build().toByteArray()))
                .isEmpty();
        assertThat(FormatVersions.refusalOf(
                        command.setVersion(FormatVersions.COMMAND).build().toByteArray()))
                .isEmpty();
        assertThat(FormatVersions.refusalOf(
                        command.setVersion(FormatVersions.COMMAND + 1).build().toByteArray()))
                .hasValueSatisfying(reason -> assertThat(reason).contains("format " + (FormatVersions.COMMAND + 1)));
        assertThat(FormatVersions.refusalOf(command.setVersion(-1).build().toByteArray()))
                .isPresent();
        assertThat(FormatVersions.refusalOf("not a command".getBytes(StandardCharsets.UTF_8)))
                .isPresent();
    }

    @Test
    @Tag("case-86")
    void bytesThatAreNotAQueryAreAnsweredWithAnError() {
        assertThat(answer(read(new byte[] {1, 2, 3})).getError().getCode()).isEqualTo(Error.Code.INVALID);
        assertThat(answer(read(new byte[0])).getError().getCode()).isEqualTo(Error.Code.INVALID);
        assertThat(answer(read(Query.newBuilder().setVersion(2).build().toByteArray()))
                        .getError()
                        .getCode())
                .isEqualTo(Error.Code.INVALID);
        assertThat(replica.ask(TestReplica.query().build()).getError().getCode())
                .isEqualTo(Error.Code.INVALID);
    }

    @Test
    void entriesOfOtherTypesHaveNoResult() {
        assertThat(replica.append(EntryType.NO_OP, new byte[0])).isEmpty();
        assertThat(replica.append(EntryType.CLOCK, new byte[0])).isEmpty();
    }

    @Test
    void entriesComeInOrderAndTheirStampsNeverGoBack() {
        replica.passes(1);
        CoordinationMachine machine = replica.machine();
        LogEntry twice = new LogEntry(1, 1, EntryType.CLOCK, replica.nowMillis(), new byte[0]);
        LogEntry skipped = new LogEntry(3, 1, EntryType.CLOCK, replica.nowMillis(), new byte[0]);
        LogEntry early = new LogEntry(2, 1, EntryType.CLOCK, replica.nowMillis() - 1, new byte[0]);

        assertThatThrownBy(() -> machine.apply(twice)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> machine.apply(skipped)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> machine.apply(early)).isInstanceOf(InvariantViolation.class);
    }

    private CompletableFuture<byte[]> read(byte[] query) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        replica.machine().read(query, reply);
        return reply;
    }

    private static int indexOf(byte[] bytes, byte wanted) {
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == wanted) {
                return i;
            }
        }
        throw new AssertionError("not found");
    }
}
