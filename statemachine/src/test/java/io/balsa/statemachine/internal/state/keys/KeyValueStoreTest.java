package io.balsa.statemachine.internal.state.keys;

import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Mismatch;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeyValueStoreTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");

    @Test
    void compareAndSetWritesOnlyIfTheConditionHolds() {
        assertThat(swap().setRevision(1))
                .satisfies(swap -> assertThat(mismatch(alice.swaps(swap))).isEqualTo(Mismatch.getDefaultInstance()));
        assertThat(alice.swaps(swap().setValue(ByteString.EMPTY)).hasMismatch()).isTrue();

        long revision = alice.swaps(swap().setAbsent(true)).getWritten().getRevision();
        Mismatch mismatch = mismatch(alice.swaps(swap().setAbsent(true)));
        assertThat(mismatch.getExists()).isTrue();
        assertThat(mismatch.getValue().toStringUtf8()).isEqualTo("new");
        assertThat(mismatch.getRevision()).isEqualTo(revision);
        assertThat(alice.swaps(swap().setRevision(revision - 1)).hasMismatch()).isTrue();
        assertThat(alice.swaps(swap().setRevision(revision)).hasWritten()).isTrue();
        assertThat(alice.swaps(swap().setValue(ByteString.copyFromUtf8("old"))).hasMismatch())
                .isTrue();
        assertThat(alice.swaps(swap().setValue(ByteString.copyFromUtf8("new"))).hasWritten())
                .isTrue();
    }

    @Test
    void invalidValuesAreRefused() {
        assertAllRefused(
                Error.Code.INVALID,
                alice.puts("", "value"),
                alice.puts("x".repeat(513), "value"),
                alice.puts("key", "x".repeat((1 << 20) + 1)),
                alice.deletes(""),
                alice.swaps(swap()),
                alice.swaps(swap().setAbsent(false)));
        assertThat(replica.key("").getError().getCode()).isEqualTo(Error.Code.INVALID);
        assertThat(alice.puts("key", "x".repeat(1 << 20)).hasWritten()).isTrue();
    }

    @Test
    void keysAndValuesAreLimited() {
        TestReplica small = new TestReplica(
                StateMachineLimits.DEFAULT.with(StateLimit.KEYS, 2).with(StateLimit.KEY_VALUE_BYTES, 20));
        TestSession session = small.open("alice");
        session.puts("a", "123456789");

        assertThat(error(session.puts("b", "1234567890"))).isEqualTo(Error.Code.LIMIT);
        assertThat(session.puts("b", "123456789").hasWritten()).isTrue();
        assertThat(error(session.puts("c", ""))).isEqualTo(Error.Code.LIMIT);
        assertThat(session.puts("b", "").hasWritten()).isTrue();
        assertThat(session.deletes("a").getDeleted().getExisted()).isTrue();
        assertThat(session.puts("c", "1234567890").hasWritten()).isTrue();
    }

    @Test
    void aWatchIsAnsweredWhenTheKeyChanges() {
        CompletableFuture<byte[]> first = watches("key", 0);
        alice.puts("other", "value");
        assertThat(first).isNotDone();
        long revision = alice.puts("key", "value").getWritten().getRevision();
        assertThat(TestReplica.answer(first).getKeyState().getRevision()).isEqualTo(revision);

        assertThat(watches("key", revision - 1)).isCompleted();
        CompletableFuture<byte[]> second = watches("key", revision);
        assertThat(second).isNotDone();
        alice.deletes("key");
        assertThat(TestReplica.answer(second).getKeyState().getExists()).isFalse();
    }

    private CompletableFuture<byte[]> watches(String key, long seenRevision) {
        return replica.read(TestReplica.query()
                .setWatchKey(WatchKey.newBuilder().setKey(key).setSeenRevision(seenRevision))
                .build());
    }

    private static CompareAndSet.Builder swap() {
        return CompareAndSet.newBuilder().setKey("key").setNewValue(ByteString.copyFromUtf8("new"));
    }

    private static Mismatch mismatch(Result result) {
        assertThat(result.hasMismatch()).as(result.toString()).isTrue();
        return result.getMismatch();
    }
}
