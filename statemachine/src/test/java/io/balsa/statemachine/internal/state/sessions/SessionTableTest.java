package io.balsa.statemachine.internal.state.sessions;

import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static io.balsa.statemachine.internal.machine.TestResults.token;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.internal.state.sessions.DuplicateTable;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.locks.LockInternals;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SessionTableTest {
    private final TestReplica replica = new TestReplica();

    @Test
    void theIdOfASessionIsTheIndexOfItsEntry() {
        replica.passes(1);

        assertThat(replica.open("alice").id()).isEqualTo(2);
    }

    @Test
    @Tag("case-57")
    void theSameNonceGivesTheSameSession() {
        ByteString nonce = replica.nonce();
        Command open = TestReplica.openCommand("alice", 10_000, nonce);

        Result first = replica.execute(open);
        replica.later(5_000);
        assertThat(replica.execute(open)).isEqualTo(first);
        replica.passes(9_999);

        // The retry has moved the deadline too.
        assertThat(replica.isOpen(first.getSessionOpened().getSession())).isTrue();
        assertThat(replica.tables().sessions().size()).isEqualTo(1);
    }

    @Test
    void theNonceOfAnEndedSessionOpensAnother() {
        Command open = TestReplica.openCommand("alice", 10_000, replica.nonce());
        long first = replica.execute(open).getSessionOpened().getSession();
        replica.passes(10_000);

        assertThat(replica.execute(open).getSessionOpened().getSession()).isGreaterThan(first);
    }

    @Test
    void aSessionEndsOnlyByReplicatedTime() {
        TestSession alice = replica.open("alice", 10_000);

        replica.passes(9_999);
        assertThat(replica.isOpen(alice.id())).isTrue();
        replica.passes(1);
        assertThat(replica.isOpen(alice.id())).isFalse();
    }

    @Test
    void everyCommandMovesTheDeadline() {
        TestSession alice = replica.open("alice", 10_000);

        replica.later(9_999);
        alice.keepsAlive();
        replica.later(9_999);
        alice.puts("key", "value");
        replica.later(9_999);
        alice.retries();
        replica.later(9_999);
        alice.tries("");
        replica.passes(9_999);
        assertThat(replica.isOpen(alice.id())).isTrue();

        replica.passes(1);
        assertThat(replica.isOpen(alice.id())).isFalse();
    }

    @Test
    @Tag("case-57")
    void aRetryHasOneEffectAndTheSameResult() {
        TestSession alice = replica.open("alice");

        Result result = alice.puts("key", "value");
        replica.open("bob").puts("key", "other");

        assertThat(alice.retries()).isEqualTo(result);
        assertThat(replica.key("key").getKeyState().getValue().toStringUtf8()).isEqualTo("other");
    }

    @Test
    @Tag("case-57")
    void aRetriedRefusalStaysARefusal() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.KEYS, 1));
        TestSession alice = small.open("alice");
        TestSession bob = small.open("bob");
        alice.puts("first", "");

        assertThat(error(bob.puts("second", ""))).isEqualTo(Error.Code.LIMIT);
        alice.deletes("first");

        assertThat(error(bob.retries())).isEqualTo(Error.Code.LIMIT);
        assertThat(small.key("second").getKeyState().getExists()).isFalse();
    }

    @Test
    @Tag("case-57")
    void sequenceNumbersMayArriveInAnyOrder() {
        TestSession alice = replica.open("alice");
        Command first = put(alice, 1, 0, "first");
        Command second = put(alice, 2, 0, "second");
        Command third = put(alice, 3, 0, "third");

        Result thirdResult = replica.execute(third);
        Result firstResult = replica.execute(first);
        Result secondResult = replica.execute(second);

        assertThat(replica.execute(first)).isEqualTo(firstResult);
        assertThat(replica.execute(second)).isEqualTo(secondResult);
        assertThat(replica.execute(third)).isEqualTo(thirdResult);
        assertThat(firstResult.getWritten().getRevision())
                .isGreaterThan(thirdResult.getWritten().getRevision());
        assertThat(replica.key("key").getKeyState().getValue().toStringUtf8()).isEqualTo("second");
    }

    @Test
    @Tag("case-58")
    void aRetryAfterTheEndIsNeverExecuted() {
        TestSession alice = replica.open("alice", 10_000);
        TestSession bob = replica.open("bob");
        alice.puts("key", "old");
        bob.deletes("key");
        replica.passes(10_000);

        assertThat(error(alice.retries())).isEqualTo(Error.Code.SESSION_EXPIRED);
        assertThat(error(alice.keepsAlive())).isEqualTo(Error.Code.SESSION_EXPIRED);
        assertThat(replica.key("key").getKeyState().getExists()).isFalse();
    }

    @Test
    @Tag("case-58")
    void aCommandInTheEntryAtWhichItsSessionEndsIsTooLate() {
        TestSession alice = replica.open("alice", 10_000);
        replica.later(10_000);

        assertThat(error(alice.keepsAlive())).isEqualTo(Error.Code.SESSION_EXPIRED);
    }

    @Test
    void aClosedSessionNoLongerExists() {
        TestSession alice = replica.open("alice");

        assertThat(alice.closes().hasDone()).isTrue();
        assertThat(replica.isOpen(alice.id())).isFalse();
        assertThat(error(alice.retries())).isEqualTo(Error.Code.SESSION_EXPIRED);
    }

    @Test
    @Tag("case-59")
    void acknowledgedResultsAreForgotten() {
        TestSession alice = replica.open("alice");
        Command first = put(alice, 1, 0, "first");
        replica.execute(first);
        replica.execute(put(alice, 2, 0, "second"));
        replica.execute(put(alice, 3, 1, "third"));

        assertThat(error(replica.execute(first))).isEqualTo(Error.Code.ALREADY_ACKNOWLEDGED);
        assertThat(tableOf(alice).size()).isEqualTo(2);
        assertThat(replica.key("key").getKeyState().getValue().toStringUtf8()).isEqualTo("third");
    }

    @Test
    @Tag("case-59")
    void anOlderAcknowledgementChangesNothing() {
        TestSession alice = replica.open("alice");
        replica.execute(put(alice, 5, 4, "five"));

        replica.execute(put(alice, 6, 2, "six"));

        assertThat(tableOf(alice).acknowledged()).isEqualTo(4);
        assertThat(error(replica.execute(put(alice, 3, 0, "three")))).isEqualTo(Error.Code.ALREADY_ACKNOWLEDGED);
    }

    /** Before, a member of an older version would reject what the others execute. */
    @Test
    void theTableIsDeeperOnceTheClusterHasUsedFormat8() {
        TestReplica full = new TestReplica(StateMachineLimits.DEFAULT);
        TestSession alice = full.open("alice", 10_000);
        for (int sequence = 1; sequence <= 8_192; sequence++) {
            if (sequence == 1_025) {
                assertThat(error(full.execute(put(alice, sequence, 0, "value"))))
                        .isEqualTo(Error.Code.TOO_MANY_OUTSTANDING);
                full.uses(FormatVersions.EIGHTH);
            }
            assertThat(full.execute(put(alice, sequence, 0, "value")).hasWritten())
                    .isTrue();
        }
        assertThat(error(full.execute(put(alice, 8_193, 0, "value")))).isEqualTo(Error.Code.TOO_MANY_OUTSTANDING);
    }

    @Test
    @Tag("case-59")
    void theTableIsLimitedByNumber() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.SESSION_RESULTS, 3));
        TestSession alice = small.open("alice", 10_000);
        for (int sequence = 1; sequence <= 3; sequence++) {
            small.execute(put(alice, sequence, 0, "value"));
        }

        small.later(9_999);
        assertThat(error(small.execute(put(alice, 4, 0, "four")))).isEqualTo(Error.Code.TOO_MANY_OUTSTANDING);
        assertThat(small.execute(put(alice, 3, 0, "value")).hasWritten()).isTrue();
        small.later(9_999);
        // This refusal is not stored: the command is executed as soon as there is room.
        assertThat(small.execute(put(alice, 4, 1, "four")).hasWritten()).isTrue();
    }

    @Test
    @Tag("case-59")
    void theTableIsLimitedByBytes() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.SESSION_RESULT_BYTES, 1_000));
        TestSession alice = small.open("alice");
        alice.puts("key", "x".repeat(2_000));
        Command.Builder compare = Command.newBuilder()
                .setVersion(1)
                .setSession(alice.id())
                .setAcknowledged(1)
                .setCompareAndSet(CompareAndSet.newBuilder().setKey("key").setAbsent(true));

        assertThat(small.execute(compare.setSequence(2).build()).hasMismatch()).isTrue();
        assertThat(error(small.execute(compare.setSequence(3).build()))).isEqualTo(Error.Code.LIMIT);
        compare.setAcknowledged(2);
        assertThat(small.execute(compare.setSequence(4).build()).hasMismatch()).isTrue();
    }

    @Test
    @Tag("case-57")
    @Tag("case-59")
    void aCommandRefusedAtTheLimitOfResultsIsNotExecutedLater() {
        StateMachineLimits limits = StateMachineLimits.DEFAULT.with(StateLimit.ALL_RESULT_BYTES, 1_000);
        TestReplica small = new TestReplica(limits);
        TestSession alice = fills(small);
        TestSession bob = small.open("bob");
        Command refused = put(bob, 1, 0, "late");
        assertThat(error(small.execute(refused))).isEqualTo(Error.Code.LIMIT);

        TestReplica restored = small.restored(limits);
        for (TestReplica server : List.of(small, restored)) {
            alice.on(server).closes();
            assertThat(error(server.execute(refused))).isEqualTo(Error.Code.LIMIT);
            assertThat(server.key("key").getKeyState().getValue().toStringUtf8())
                    .isNotEqualTo("late");
            assertThat(bob.on(server)
                            .send(bob.next()
                                    .setAcknowledged(0)
                                    .setSequence(2)
                                    .setPut(Put.newBuilder().setKey("key")))
                            .hasWritten())
                    .isTrue();
        }
        assertThat(restored.snapshot()).isEqualTo(small.snapshot());
    }

    @Test
    @Tag("case-59")
    void locksAreReleasedWhenResultsHaveReachedTheirLimit() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.ALL_RESULT_BYTES, 1_000));
        TestSession bob = small.open("bob");
        TestSession carol = small.open("carol");
        long held = token(bob.tries("orders"));
        long other = token(bob.tries("invoices"));
        carol.waitsFor("orders");
        fills(small);

        assertThat(error(carol.tries("stock"))).isEqualTo(Error.Code.LIMIT);
        assertThat(carol.cancels("orders").hasLockReleased()).isTrue();
        assertThat(bob.releases("orders", held).hasLockReleased()).isTrue();
        assertThat(bob.releases("invoices", other).hasLockReleased()).isTrue();
        assertThat(LockInternals.all(small.tables().locks())).isEmpty();
    }

    /** Opens a session whose results take more than 1,000 bytes. */
    private static TestSession fills(TestReplica small) {
        TestSession filler = small.open("filler");
        filler.puts("key", "x".repeat(2_000));
        filler.swaps(CompareAndSet.newBuilder().setKey("key").setAbsent(true));
        return filler;
    }

    @Test
    @Tag("case-59")
    void theTablesOfAllSessionsHaveACommonLimit() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.ALL_RESULT_BYTES, 1_000));
        TestSession alice = small.open("alice");
        TestSession bob = small.open("bob");
        alice.puts("key", "x".repeat(2_000));
        alice.swaps(CompareAndSet.newBuilder().setKey("key").setAbsent(true));

        assertThat(error(bob.puts("key", "value"))).isEqualTo(Error.Code.LIMIT);
        assertThat(bob.keepsAlive().hasDone()).isTrue();
        TestReplica restored = small.restored(StateMachineLimits.DEFAULT.with(StateLimit.ALL_RESULT_BYTES, 1_000));
        assertThat(error(bob.on(restored).puts("key", "value"))).isEqualTo(Error.Code.LIMIT);

        alice.closes();
        assertThat(bob.puts("key", "value").hasWritten()).isTrue();
    }

    @Test
    @Tag("case-59")
    @Tag("case-57")
    void theTableSurvivesASnapshot() {
        TestSession alice = replica.open("alice");
        long token = token(alice.tries("orders"));
        Command release = alice.next().setPut(Put.newBuilder().setKey("key")).build();
        Result result = replica.execute(release);

        TestReplica restarted = replica.restored();

        assertThat(restarted.execute(release)).isEqualTo(result);
        assertThat(restarted.lock("orders").getToken()).isEqualTo(token);
    }

    @Test
    void sessionsAreLimited() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.SESSIONS, 1));
        TestSession alice = small.open("alice", 10_000);
        Command open = TestReplica.openCommand("bob", 10_000, small.nonce());

        assertThat(error(small.execute(open))).isEqualTo(Error.Code.LIMIT);
        alice.closes();
        assertThat(small.execute(open).hasSessionOpened()).isTrue();
    }

    @Test
    void invalidValuesAreRefused() {
        ByteString nonce = replica.nonce();
        TestSession alice = replica.open("alice");

        assertAllRefused(
                Error.Code.INVALID,
                replica.execute(TestReplica.openCommand("x", 99, nonce)),
                replica.execute(TestReplica.openCommand("x", -1, nonce)),
                replica.execute(TestReplica.openCommand("x".repeat(513), 1_000, nonce)),
                replica.execute(TestReplica.openCommand("x", 1_000, nonce.substring(1))),
                replica.execute(TestReplica.openCommand("x", 1_000, nonce).toBuilder()
                        .setSession(alice.id())
                        .build()),
                replica.execute(put(alice, 0, 0, "zero")),
                replica.execute(put(alice, -1, 0, "minus one")),
                replica.execute(put(alice, 2, 2, "acknowledges itself")));
        assertThat(replica.execute(Command.newBuilder()
                                .setVersion(1)
                                .setSequence(1)
                                .setKeepAlive(KeepAlive.getDefaultInstance())
                                .build())
                        .getError()
                        .getCode())
                .isEqualTo(Error.Code.SESSION_EXPIRED);
    }

    private static Command put(TestSession session, long sequence, long acknowledged, String value) {
        return Command.newBuilder()
                .setVersion(1)
                .setSession(session.id())
                .setSequence(sequence)
                .setAcknowledged(acknowledged)
                .setPut(Put.newBuilder().setKey("key").setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    private DuplicateTable tableOf(TestSession session) {
        return replica.tables().sessions().find(session.id()).results();
    }
}
