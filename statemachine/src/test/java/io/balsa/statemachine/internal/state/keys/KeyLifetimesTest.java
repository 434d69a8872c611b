package io.balsa.statemachine.internal.state.keys;

import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values that end by themselves. */
@Tag("case-119")
class KeyLifetimesTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");

    @Test
    void invalidLifetimesAreRefused() {
        assertAllRefused(
                Error.Code.INVALID,
                alice.putsFor(0, "key", ""),
                alice.putsFor(-1, "key", ""),
                alice.putsFor(StateLimit.LONGEST_LIFETIME_MILLIS.value() + 1, "key", ""),
                alice.puts("key", "", Lifetime.newBuilder()),
                alice.puts("key", "", Lifetime.newBuilder().setWithSession(false)));
        Command.Builder withoutSession = Command.newBuilder()
                .setVersion(FormatVersions.WITH_TRANSACTIONS)
                .setPut(Put.newBuilder()
                        .setKey("key")
                        .setLifetime(Lifetime.newBuilder().setWithSession(true)));
        assertThat(error(replica.execute(withoutSession.build()))).isEqualTo(Error.Code.INVALID);
        assertThat(state("key").getExists()).isFalse();
        assertThat(alice.putsFor(StateLimit.LONGEST_LIFETIME_MILLIS.value(), "key", "")
                        .hasWritten())
                .isTrue();
    }

    @Test
    void compareAndSetTakesALifetimeToo() {
        alice.send(alice.next()
                .setVersion(FormatVersions.WITH_TRANSACTIONS)
                .setCompareAndSet(CompareAndSet.newBuilder()
                        .setKey("leader")
                        .setAbsent(true)
                        .setNewValue(ByteString.copyFromUtf8("alice"))
                        .setLifetime(Lifetime.newBuilder().setWithSession(true))));
        assertThat(state("leader").getSession()).isEqualTo(alice.id());
        alice.closes();
        assertThat(state("leader").getExists()).isFalse();
    }

    @Test
    void oneEntryEndsALimitedNumberOfValues() {
        TestReplica small = new TestReplica(
                StateMachineLimits.DEFAULT.with(StateLimit.SESSION_KEYS, 2).with(StateLimit.KEYS_DELETED_AT_ONCE, 2));
        TestSession session = small.open("alice");
        for (int i = 0; i < 5; i++) {
            session.putsFor(1_000, "timed" + i, "");
        }
        small.passes(1_000);
        assertThat(count(small)).isEqualTo(3);
        assertThat(small.machine().nextDeadlineMillis())
                .as("the next entry comes at once")
                .isEqualTo(small.nowMillis());
        small.passes(0).passes(0);
        assertThat(count(small)).isZero();

        session.putsWithSession("a", "");
        session.putsWithSession("b", "");
        assertThat(error(session.putsWithSession("c", ""))).isEqualTo(Error.Code.LIMIT);
        assertThat(session.putsWithSession("a", "again").hasWritten()).isTrue();
        assertThat(session.puts("a", "").hasWritten()).isTrue();
        assertThat(session.putsWithSession("c", "").hasWritten()).isTrue();
        session.closes();
        assertThat(count(small)).isEqualTo(1);
    }

    private static long count(TestReplica replica) {
        return replica.keys(ListKeys.newBuilder().setOnlyCount(true))
                .getKeyList()
                .getCount();
    }

    private KeyState state(String key) {
        return replica.key(key).getKeyState();
    }
}
