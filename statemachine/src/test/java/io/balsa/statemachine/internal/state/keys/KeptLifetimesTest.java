package io.balsa.statemachine.internal.state.keys;

import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.machine.TestGroup;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Writes that keep the lifetime and the owner of a key. */
class KeptLifetimesTest {
    private static final Lifetime KEEP = Lifetime.newBuilder().setKeep(true).build();

    private final TestReplica replica = new TestReplica(
            StateMachineLimits.DEFAULT.with(StateLimit.SESSION_KEYS, 1).with(StateLimit.KEYS, 2));
    private final TestSession owner = replica.open("owner");
    private final TestSession writer = replica.open("writer");

    /** The commands that can replace the value "old" of "key" by "new". */
    private enum Write {
        PUT,
        COMPARE_AND_SET,
        THEN,
        OTHERWISE;

        Command.Builder in(Command.Builder command, Lifetime lifetime) {
            Put put = put("key").setLifetime(lifetime).build();
            Action action = Action.newBuilder().setPut(put).build();
            command.setVersion(FormatVersions.WITH_KEPT_LIFETIMES);
            return switch (this) {
                case PUT -> command.setPut(put);
                case COMPARE_AND_SET ->
                    command.setCompareAndSet(CompareAndSet.newBuilder()
                            .setKey("key")
                            .setValue(ByteString.copyFromUtf8("old"))
                            .setNewValue(put.getValue())
                            .setLifetime(lifetime));
                case THEN -> command.setTransact(Transact.newBuilder().addThen(action));
                case OTHERWISE ->
                    command.setTransact(Transact.newBuilder()
                            .addConditions(TestGroup.exists("missing", true))
                            .addOtherwise(action));
            };
        }
    }

    private static Put.Builder put(String key) {
        return Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("new"));
    }

    private Result send(Write write) {
        return writer.send(write.in(writer.next(), KEEP));
    }

    private static KeyState state(TestReplica replica) {
        return replica.key("key").getKeyState();
    }

    @ParameterizedTest
    @EnumSource
    void anEphemeralKeyStaysWithItsOwner(Write write) {
        long created = owner.putsWithSession("key", "old").getWritten().getRevision();
        // Both sessions are at their limit of keys, which the write does not touch.
        writer.putsWithSession("own", "");
        send(write);
        writer.closes();

        for (TestReplica each : new TestReplica[] {replica.restored(), replica}) {
            assertThat(state(each).getValue().toStringUtf8()).isEqualTo("new");
            assertThat(state(each).getSession()).isEqualTo(owner.id());
            assertThat(state(each).getCreateRevision()).isEqualTo(created);
            assertThat(state(each).getVersion()).isEqualTo(2);
        }
        assertThat(replica.key("key", created).getKeyState().getValue().toStringUtf8())
                .isEqualTo("old");
        owner.closes();
        assertThat(state(replica).getExists()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aDeadlineDoesNotMove(Write write) {
        owner.putsFor(1_000, "key", "old");
        long deadline = replica.nowMillis() + 1_000;
        replica.passes(600);
        send(write);

        for (TestReplica each : new TestReplica[] {replica.restored(), replica}) {
            each.passes(deadline - 1 - each.nowMillis());
            assertThat(state(each).getValue().toStringUtf8()).isEqualTo("new");
            each.passes(1);
            assertThat(state(each).getExists()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPermanentKeyStaysPermanent(Write write) {
        owner.puts("key", "old");
        send(write);
        owner.closes();
        writer.closes();
        replica.passes(StateLimit.LONGEST_LIFETIME_MILLIS.value());
        assertThat(state(replica).getValue().toStringUtf8()).isEqualTo("new");
    }

    @ParameterizedTest
    @EnumSource
    void anExpiredKeyIsNotCreatedAgain(Write write) {
        owner.putsFor(1_000, "key", "old");
        replica.later(1_000);
        Result result = send(write);
        assertThat(result.hasMismatch() || result.getTransacted().getFailedAction() == 1)
                .as(result.toString())
                .isTrue();
        assertThat(state(replica).getExists()).isFalse();
    }

    @Test
    void anAbsentKeyFailsItsWholeTransactionAndCountsForNoLimit() {
        owner.puts("a", "old");
        owner.puts("b", "old");
        Result result = writer.send(writer.next()
                .setVersion(FormatVersions.WITH_KEPT_LIFETIMES)
                .setTransact(Transact.newBuilder()
                        .addThen(Action.newBuilder().setPut(put("a")))
                        .addThen(Action.newBuilder().setPut(put("key").setLifetime(KEEP)))));
        assertThat(result.getTransacted().getFailedAction()).isEqualTo(2);
        assertThat(replica.key("a").getKeyState().getValue().toStringUtf8()).isEqualTo("old");
    }

    @ParameterizedTest
    @EnumSource
    void aKeptLifetimeHasNoNewEndAndNeedsItsFormat(Write write) {
        owner.puts("key", "old");
        assertAllRefused(
                Error.Code.INVALID,
                writer.send(
                        write.in(writer.next(), KEEP.toBuilder().setTtlMillis(1).build())),
                writer.send(write.in(
                        writer.next(), KEEP.toBuilder().setWithSession(true).build())),
                writer.send(write.in(writer.next(), KEEP).setVersion(FormatVersions.WITH_KEPT_LIFETIMES - 1)));
        assertThat(state(replica).getValue().toStringUtf8()).isEqualTo("old");
    }

    @Test
    void aKeyThatMustBeAbsentHasNoLifetimeToKeep() {
        Command.Builder command = Write.COMPARE_AND_SET.in(writer.next(), KEEP);
        command.getCompareAndSetBuilder().setAbsent(true);
        assertThat(error(writer.send(command))).isEqualTo(Error.Code.INVALID);
    }

    @Test
    void olderServersCanRestoreASnapshotUntilTheFormatIsUsed() {
        replica.uses(FormatVersions.WITH_KEPT_LIFETIMES - 1);
        assertThat(snapshotFormat()).isEqualTo(FormatVersions.SNAPSHOT_WITH_PREPARED_USERS);
        replica.uses(FormatVersions.WITH_KEPT_LIFETIMES);
        assertThat(snapshotFormat()).isEqualTo(FormatVersions.SNAPSHOT_WITH_KEPT_LIFETIMES);
    }

    private int snapshotFormat() {
        return ByteBuffer.wrap(replica.snapshot()).getInt(Long.BYTES);
    }
}
