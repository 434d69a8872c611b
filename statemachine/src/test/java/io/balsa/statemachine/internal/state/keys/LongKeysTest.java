package io.balsa.statemachine.internal.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CommitParts;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.DeleteKeys;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.KeysCondition;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LongKeysTest {
    /** 171 characters and 513 bytes. */
    private static final String LONG = "题".repeat(171);

    private static final String LONGEST = "题".repeat(682) + "ab";

    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");

    /** Each place in which a command names a key. */
    enum Place {
        PUT((command, key) -> command.setPut(put(key))),
        PUT_WITH_TTL((command, key) ->
                command.setPut(put(key).setLifetime(Lifetime.newBuilder().setTtlMillis(1_000)))),
        DELETE((command, key) -> command.setDelete(Delete.newBuilder().setKey(key))),
        COMPARE_AND_SET((command, key) ->
                command.setCompareAndSet(CompareAndSet.newBuilder().setKey(key).setAbsent(true))),
        DELETE_KEYS(
                (command, key) -> command.setDeleteKeys(DeleteKeys.newBuilder().setPrefix(key))),
        KEY_CONDITION(inCondition(key -> Condition.newBuilder()
                .setKey(KeyCondition.newBuilder().setKey(key).setExists(false)))),
        LIST_CONDITION(inCondition(key -> Condition.newBuilder()
                .setKeys(KeysCondition.newBuilder().setPrefix(key).setRevision(1)))),
        PUT_ACTION(inAction(key -> Action.newBuilder().setPut(put(key)))),
        DELETE_ACTION(inAction(
                key -> Action.newBuilder().setDelete(Delete.newBuilder().setKey(key)))),
        GET_ACTION(inAction(
                key -> Action.newBuilder().setGetKey(GetKey.newBuilder().setKey(key))));

        // The functions have no state.
        @SuppressWarnings("ImmutableEnumChecker")
        private final BiConsumer<Command.Builder, String> fill;

        Place(BiConsumer<Command.Builder, String> fill) {
            this.fill = fill;
        }

        Command.Builder in(Command.Builder command, String key) {
            fill.accept(command, key);
            return command;
        }
    }

    @Test
    void theLongestKeyIsKnownAlsoAfterARestore() {
        replica.uses(FormatVersions.WITH_LONG_KEYS);
        alice.puts("short", "value");
        assertThat(replica.machine().maxKeyBytes()).isEqualTo(5);

        alice.puts(LONGEST, "value");
        alice.puts("short", "other");
        assertThat(replica.machine().maxKeyBytes()).isEqualTo(2_048);
        assertThat(replica.restored().machine().maxKeyBytes()).isEqualTo(2_048);
    }

    private static Put.Builder put(String key) {
        return Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("value"));
    }

    private static BiConsumer<Command.Builder, String> inCondition(Function<String, Condition.Builder> condition) {
        return (command, key) -> command.setTransact(Transact.newBuilder().addConditions(condition.apply(key)));
    }

    private static BiConsumer<Command.Builder, String> inAction(Function<String, Action.Builder> action) {
        return (command, key) -> command.setTransact(Transact.newBuilder().addThen(action.apply(key)));
    }

    private Result send(Place place, String key) {
        Command.Builder command = place.in(alice.next(), key);
        return alice.send(command.setVersion(FormatVersions.neededBy(command)));
    }

    @ParameterizedTest
    @EnumSource
    void onlyALongKeyNeedsTheNewFormat(Place place) {
        assertThat(FormatVersions.neededBy(place.in(Command.newBuilder(), "k".repeat(512))))
                .isLessThan(FormatVersions.WITH_LONG_KEYS);
        assertThat(FormatVersions.neededBy(place.in(Command.newBuilder(), LONG)))
                .isEqualTo(FormatVersions.WITH_LONG_KEYS);
    }

    @Test
    void soDoesOneInAnotherBranchOrInAPartOfATransaction() {
        Transact.Builder part =
                Transact.newBuilder().addOtherwise(Action.newBuilder().setPut(put(LONG)));
        assertThat(FormatVersions.neededBy(Command.newBuilder()
                        .setPreparePart(PreparePart.newBuilder().setPart(part))))
                .isEqualTo(FormatVersions.WITH_LONG_KEYS);
        assertThat(FormatVersions.neededBy(Command.newBuilder()
                        .setCommitParts(CommitParts.newBuilder().setPart(part))))
                .isEqualTo(FormatVersions.WITH_LONG_KEYS);
    }

    @ParameterizedTest
    @EnumSource
    void aKeyMayHave2048Bytes(Place place) {
        assertThat(send(place, LONGEST).getError().getMessage()).isEmpty();
        assertThat(send(place, LONGEST + "c").getError().getMessage()).endsWith(" has more than 2048 bytes");
    }

    /** Older members store this result, and all states must stay equal. */
    @ParameterizedTest
    @EnumSource
    void aClusterWithOlderMembersRejectsALongKeyAsTheyDo(Place place) {
        Result result = alice.send(place.in(alice.next(), LONG).setVersion(FormatVersions.WITH_LONG_KEYS - 1));
        assertThat(result.getError().getMessage()).matches("the (key|prefix) has more than 512 bytes");
    }

    @Test
    void aLongKeyIsReadAndListedAlsoFromASnapshot() {
        replica.uses(FormatVersions.WITH_LONG_KEYS);
        alice.puts(LONG, "first");
        alice.puts(LONGEST, "second");
        TestReplica restored = replica.restored();
        assertThat(restored.key(LONGEST).getKeyState().getValue().toStringUtf8())
                .isEqualTo("second");
        assertThat(restored.keys(ListKeys.newBuilder().setPrefix(LONG).setAfterKey(LONG))
                        .getKeyList()
                        .getKeysList())
                .singleElement()
                .satisfies(listed -> assertThat(listed.getKey()).isEqualTo(LONGEST));
        assertThat(alice.on(restored).puts(LONG, "third").hasWritten()).isTrue();
    }
}
