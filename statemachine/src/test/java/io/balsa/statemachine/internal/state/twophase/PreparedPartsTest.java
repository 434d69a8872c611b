package io.balsa.statemachine.internal.state.twophase;

import static io.balsa.statemachine.internal.machine.TestGroup.exists;
import static io.balsa.statemachine.internal.machine.TestGroup.part;
import static io.balsa.statemachine.internal.machine.TestGroup.put;
import static io.balsa.statemachine.internal.machine.TestGroup.puts;
import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestReplica.query;
import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.statemachine.internal.machine.FormerState;
import io.balsa.statemachine.internal.machine.TestGroup;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.machine.TestTables;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.DeleteKeys;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What one group does for transactions over several groups. */
class PreparedPartsTest {
    private final TestGroup primary = new TestGroup('a');
    private final TestGroup other = new TestGroup('b');
    private final TransactionId first = primary.transaction(1);

    private static void isPrepared(Result result) {
        assertThat(result.hasTransacted()).as(result.toString()).isTrue();
        assertThat(result.getTransacted().getFailedCondition()).isZero();
    }

    private String value(TestGroup group, String key) {
        return group.replica().key(key).getKeyState().getValue().toStringUtf8();
    }

    @Test
    void aPartHappensWhenItIsFinished() {
        other.session().puts("x", "old");
        isPrepared(other.prepares(first, puts("x", "new")));
        assertThat(primary.commits(first, puts("y", "new"), other.id()).hasTransacted())
                .isTrue();
        assertThat(value(primary, "y")).isEqualTo("new");

        assertThat(primary.settles(first)).isTrue();
        assertThat(other.finishes(first, true)).isTrue();
        assertThat(value(other, "x")).isEqualTo("new");
        assertThat(other.finishes(first, true)).isFalse();

        primary.forgets(first);
        assertThat(primary.unfinished().getCommittedList()).isEmpty();
        assertThat(other.unfinished().getPreparedList()).isEmpty();
    }

    @Test
    void othersNeitherWriteNorReadWhatAPartWrites() {
        other.session().puts("x", "old");
        isPrepared(other.prepares(first, puts("x", "new")));

        assertAllRefused(
                Error.Code.LOCKED,
                other.session().puts("x", "mine"),
                other.send(other.command().setDeleteKeys(DeleteKeys.getDefaultInstance())),
                other.send(other.command().setTransact(part(List.of("x"), Map.of()))),
                other.prepares(primary.transaction(2), part(List.of("x"), Map.of())));
        other.session().puts("y", "mine");

        CompletableFuture<byte[]> key = other.replica()
                .read(query().setGetKey(GetKey.newBuilder().setKey("x")).build());
        CompletableFuture<byte[]> list = other.replica()
                .read(query().setListKeys(ListKeys.getDefaultInstance()).build());
        assertThat(List.of(key, list)).noneMatch(CompletableFuture::isDone);
        assertThat(other.replica()
                        .ask(query().setMayBeOld(true)
                                .setGetKey(GetKey.newBuilder().setKey("x"))
                                .build())
                        .getKeyState()
                        .getValue()
                        .toStringUtf8())
                .isEqualTo("old");
        assertThat(other.replica()
                        .keys(ListKeys.newBuilder().setAfterKey("x"))
                        .getKeyList()
                        .getKeysCount())
                .isEqualTo(1);

        other.finishes(first, true);
        assertThat(answer(key).getKeyState().getValue().toStringUtf8()).isEqualTo("new");
        assertThat(answer(list).getKeyList().getKeysCount()).isEqualTo(2);
    }

    @Test
    void othersReadButDoNotWriteWhatAPartReads() {
        other.session().puts("x", "old");
        isPrepared(other.prepares(first, part(List.of("x"), Map.of())));
        isPrepared(other.prepares(primary.transaction(2), part(List.of("x"), Map.of())));

        assertThat(value(other, "x")).isEqualTo("old");
        other.finishes(first, true);
        assertThat(error(other.session().puts("x", "mine"))).isEqualTo(Error.Code.LOCKED);
        other.finishes(primary.transaction(2), false);
        assertThat(other.session().puts("x", "mine").hasWritten()).isTrue();
    }

    @Test
    void nothingIsKeptIfAConditionDoesNotHold() {
        Result result = other.prepares(
                first,
                puts("x", "new").toBuilder().addConditions(exists("y", true)).build());
        assertThat(result.getTransacted().getFailedCondition()).isEqualTo(1);
        assertThat(other.unfinished().getPreparedList()).isEmpty();
        assertThat(other.session().puts("x", "mine").hasWritten()).isTrue();
    }

    @Test
    void theFirstOfCommitAndUndoWins() {
        assertThat(primary.settles(first)).isFalse();
        Result late = primary.commits(first, puts("y", "new"), other.id());
        assertThat(late.hasTransactionSettled()).isTrue();
        assertThat(late.getTransactionSettled().getCommitted()).isFalse();
        assertThat(primary.replica().key("y").getKeyState().getExists()).isFalse();

        TransactionId second = primary.transaction(2);
        assertThat(primary.commits(second, puts("y", "new"), other.id()).hasTransacted())
                .isTrue();
        assertThat(primary.settles(primary.transaction(3))).isFalse();
        assertThat(primary.settles(second)).isTrue();
        assertThat(primary.commits(primary.transaction(4), puts("y", "newer"), other.id())
                        .hasTransacted())
                .isTrue();
    }

    /** A refusal after the check would halt all servers. */
    @Test
    void aPartIsFinishedAlthoughAnotherOneReservesTheLastCounter() {
        TestGroup small = new TestGroup('c', StateMachineLimits.DEFAULT.with(StateLimit.COUNTERS, 1));
        isPrepared(small.prepares(first, adds("a", 1)));
        isPrepared(small.prepares(
                primary.transaction(2), updates("b", UpdateCounter.newBuilder().setSet(0))));
        assertThat(small.finishes(first, true)).isTrue();
    }

    private static Transact adds(String counter, long delta) {
        return updates(
                counter,
                UpdateCounter.newBuilder().setAdd(AddToCounter.newBuilder().setDelta(delta)));
    }

    private static Transact updates(String counter, UpdateCounter.Builder change) {
        return Transact.newBuilder()
                .addThen(Action.newBuilder().setUpdateCounter(change.setName(counter)))
                .build();
    }

    @Test
    void noClientChoosesTheIdOfAGroup() {
        assertThat(new TestGroup('a').id()).isNotEqualTo("a".repeat(32)).hasSize(32);
    }

    @Test
    void oneCommandHasBoundedIdsOfGroupsAndParts() {
        assertThat(error(primary.commits(first, puts("y", "new"), "x".repeat(1_000))))
                .isEqualTo(Error.Code.INVALID);
        Command.Builder finish = other.command();
        finish.getFinishPartsBuilder()
                .addAllUndone(Collections.nCopies(1_001, first))
                .setParticipant(other.id());
        assertThat(error(other.send(finish))).isEqualTo(Error.Code.INVALID);
    }

    @Test
    void onlyTheSessionThatHasBegunATransactionCommitsIt() {
        TestSession later = primary.replica().open("later");
        Command.Builder stolen = later.next().setVersion(FormatVersions.WITH_TRANSACTIONS);
        stolen.getCommitPartsBuilder().setId(first).setPart(puts("y", "new"));
        assertThat(later.send(stolen).hasTransactionSettled()).isTrue();

        primary.session().closes();
        assertThat(primary.replica()
                        .execute(stolen.setSession(0)
                                .setSequence(0)
                                .setAcknowledged(0)
                                .build())
                        .hasError())
                .isTrue();
        assertThat(primary.replica().key("y").getKeyState().getExists()).isFalse();
    }

    @Test
    void aGroupWithAnotherIdRefuses() {
        assertThat(error(other.commits(first, puts("y", "new")))).isEqualTo(Error.Code.OTHER_GROUP);
        assertThat(error(other.send(other.command()
                        .setSettleTransaction(io.balsa.statemachine.internal.proto.SettleTransaction.newBuilder()
                                .setId(first)))))
                .isEqualTo(Error.Code.OTHER_GROUP);
    }

    @Test
    void aPreparedPartKeepsItsRoom() {
        TestGroup small = new TestGroup('c', StateMachineLimits.DEFAULT.with(StateLimit.KEYS, 2));
        isPrepared(small.prepares(first, puts("x", "new")));

        assertThat(small.session().puts("a", "1").hasWritten()).isTrue();
        assertThat(error(small.session().puts("b", "1"))).isEqualTo(Error.Code.LIMIT);
        small.restore();
        assertThat(error(small.session().puts("b", "1"))).isEqualTo(Error.Code.LIMIT);

        assertThat(small.finishes(first, true)).isTrue();
        assertThat(value(small, "x")).isEqualTo("new");
    }

    @Test
    void aPartHasNothingThatMayEndBeforeIt() {
        Command.Builder ending = other.command();
        ending.setPut(
                put("lease", "1").toBuilder().setLifetime(Lifetime.newBuilder().setTtlMillis(1000)));
        assertThat(other.send(ending).hasWritten()).isTrue();
        assertThat(error(other.prepares(first, part(List.of("lease"), Map.of()))))
                .isEqualTo(Error.Code.INVALID);

        Transact withSession = Transact.newBuilder()
                .addThen(Action.newBuilder()
                        .setPut(put("x", "1").toBuilder()
                                .setLifetime(Lifetime.newBuilder().setWithSession(true))))
                .build();
        assertThat(error(other.prepares(first, withSession))).isEqualTo(Error.Code.INVALID);
        assertThat(primary.commits(first, withSession, other.id()).hasTransacted())
                .isTrue();
    }

    private void putsWithTtl(String key) {
        other.send(other.command()
                .setVersion(FormatVersions.EIGHTH)
                .setPut(put(key, "1").toBuilder()
                        .setLifetime(Lifetime.newBuilder().setTtlMillis(1000))));
    }

    @Test
    void aPartKeepsADeadlineThatPassesBeforeItIsFinished() {
        Transact keeps = Transact.newBuilder()
                .addThen(Action.newBuilder()
                        .setPut(put("done", "2").toBuilder()
                                .setLifetime(Lifetime.newBuilder().setKeep(true))))
                .build();
        assertThat(preparesWithKeptLifetime(first, keeps).getTransacted().getFailedAction())
                .isEqualTo(1);
        assertThat(other.unfinished().getPreparedList()).isEmpty();

        putsWithTtl("done");
        isPrepared(preparesWithKeptLifetime(first, keeps));
        other.replica().passes(2_000);
        other.restore();
        assertThat(other.finishes(first, true)).isTrue();
        assertThat(value(other, "done")).isEqualTo("2");
        // An overdue value ends with the next step of the expiry, long before a restarted TTL would.
        other.replica().passes(200);
        assertThat(other.replica().key("done").getKeyState().getExists()).isFalse();
    }

    private Result preparesWithKeptLifetime(TransactionId id, Transact part) {
        return other.send(other.command()
                .setVersion(FormatVersions.WITH_KEPT_LIFETIMES)
                .setPreparePart(PreparePart.newBuilder()
                        .setId(id)
                        .setParticipant(other.id())
                        .setPart(part)));
    }

    @Test
    void fromFormat8OnAValueDoesNotExpireWhileAPartNamesIt() {
        putsWithTtl("done");
        Transact reads = part(List.of("done"), Map.of());
        isPrepared(other.prepares(first, reads));
        isPrepared(other.prepares(primary.transaction(2), reads));
        other.replica().passes(2_000);
        other.restore();
        other.finishes(first, true);
        other.replica().passes(200);

        assertThat(value(other, "done")).isEqualTo("1");
        assertThat(error(other.prepares(primary.transaction(3), reads)))
                .as("no further part prolongs it")
                .isEqualTo(Error.Code.LOCKED);
        other.finishes(primary.transaction(2), false);
        other.replica().passes(200);
        assertThat(other.replica().key("done").getKeyState().getExists()).isFalse();
    }

    @Test
    void aPartReplacesAValueWhoseTtlHasPassedMeanwhile() {
        putsWithTtl("done");
        isPrepared(other.prepares(first, puts("done", "2")));
        other.replica().passes(2_000);
        other.finishes(first, true);
        other.replica().passes(200);

        assertThat(other.replica().key("done").getKeyState().getVersion()).isEqualTo(2);
    }

    @Test
    void aPartChangesCounters() {
        other.session().adds("sold", 5);
        Result prepared = other.prepares(first, adds("sold", 2));
        assertThat(prepared.getTransacted()
                        .getResults(0)
                        .getCommand()
                        .getCounterUpdated()
                        .getAfter())
                .isEqualTo(7);
        assertThat(error(other.session().adds("sold", 1))).isEqualTo(Error.Code.LOCKED);
        other.finishes(first, true);
        assertThat(other.replica().counter("sold").getValue()).isEqualTo(7);
    }

    @Test
    void aNewClusterHasTheUnfinishedTransactionsOfTheFormerOneButAnotherId() throws IOException {
        isPrepared(primary.prepares(other.transaction(1), puts("x", "new")));
        primary.commits(first, puts("y", "new"), other.id());

        ByteArrayOutputStream state = new ByteArrayOutputStream();
        FormerState.writeForNewCluster(
                new ByteArrayInputStream(primary.replica().snapshot()), 1_000_000, state);
        CoordinationMachine machine = new CoordinationMachine();
        machine.restore(new ByteArrayInputStream(state.toByteArray()));

        PartExecutor parts = new TestTables(machine).groupTransactions();
        assertThat(parts.group()).isEmpty();
        assertThat(parts.list().getPreparedList()).hasSize(1);
        assertThat(parts.list().getCommittedList()).hasSize(1);
        assertThat(new TestTables(machine).keyValues().find("y")).isNotNull();
    }
}
