package io.balsa.statemachine.internal.state.twophase;

import static io.balsa.statemachine.internal.machine.TestGroup.puts;
import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestReplica.query;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestGroup;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.TransactionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which reads wait for a prepared part. It is about to change {@code k/c}. */
class LockedReadsTest {
    private final TestGroup primary = new TestGroup('a');
    private final TestGroup group = new TestGroup('b');
    private final TransactionId id = primary.transaction(1);
    private long before;
    private long prepared;

    @BeforeEach
    void prepare() {
        List.of("k/a", "k/b", "k/d").forEach(key -> group.session().puts(key, "old"));
        before = group.session().puts("k/c", "old").getWritten().getRevision();
        prepared = group.prepares(id, puts("k/c", "new")).getTransacted().getRevision();
    }

    private static ListKeys.Builder keys() {
        return ListKeys.newBuilder().setPrefix("k/");
    }

    private boolean waits(ListKeys.Builder list) {
        return !group.replica().read(query().setListKeys(list).build()).isDone();
    }

    @Test
    void aListWaitsOnlyIfItsRangeContainsTheKey() {
        assertThat(waits(keys().setFromKey("k/d"))).isFalse();
        assertThat(waits(keys().setAfterKey("k/c"))).isFalse();
        assertThat(waits(keys().setBeforeKey("k/c"))).isFalse();
        assertThat(waits(keys().setLimit(2).setTotalLimit(2))).isFalse();

        assertThat(waits(keys().setFromKey("k/c"))).isTrue();
        assertThat(waits(keys().setBeforeKey("k/d"))).isTrue();
        assertThat(waits(keys().setLimit(3).setTotalLimit(3))).isTrue();
        assertThat(waits(keys().setLimit(2)))
                .as("later pages show its revision")
                .isTrue();
    }

    @Test
    void aClientCanAskWhatIsInItsWay() {
        Error error = group.replica()
                .ask(query().setFailIfLocked(true).setListKeys(keys()).build())
                .getError();

        assertThat(error.getCode()).isEqualTo(Error.Code.LOCKED);
        assertThat(error.getMessage()).contains("'k/c'", id.getGroup() + "/" + id.getSession() + "/1");
    }

    private static Query snapshotRead(String key, long revision) {
        return query().setIsSnapshotRead(true)
                .setGetKey(GetKey.newBuilder().setKey(key).setAtRevision(revision))
                .build();
    }

    private void isConfirmed(Query query) {
        Answer answer = group.replica().ask(query);
        assertThat(answer.getIsSnapshotRead()).isTrue();
        assertThat(answer.getKeyState().getValue().toStringUtf8()).isEqualTo("old");
    }

    @Test
    void aSnapshotReadFailsIfAPartOfItsRevisionIsCommitted() {
        CompletableFuture<byte[]> key = group.replica().read(snapshotRead("k/c", prepared));
        CompletableFuture<byte[]> list = group.replica()
                .read(query().setIsSnapshotRead(true)
                        .setListKeys(keys().setAtRevision(prepared))
                        .build());
        assertThat(List.of(key, list)).noneMatch(CompletableFuture::isDone);
        isConfirmed(snapshotRead("k/c", before));
        group.session().puts("k/a", "new");
        group.finishes(id, true);

        assertThat(List.of(answer(key), answer(list))).allMatch(Answer::hasCompacted);
        isConfirmed(snapshotRead("k/c", before));
        isConfirmed(snapshotRead("k/a", prepared));
    }

    @Test
    void aSnapshotReadSucceedsIfThePartIsUndone() {
        CompletableFuture<byte[]> key = group.replica().read(snapshotRead("k/c", prepared));
        group.finishes(id, false);

        assertThat(answer(key).getIsSnapshotRead()).isTrue();
    }

    @Test
    void aServerThatHasForgottenThePartDoesNotConfirmASnapshotRead() {
        group.finishes(id, true);
        for (int number = 2; number < CommittedParts.CAPACITY + 2; number++) {
            group.prepares(primary.transaction(number), puts("other", ""));
            group.finishes(primary.transaction(number), true);
        }

        assertThat(group.replica().ask(snapshotRead("k/c", prepared)).getIsSnapshotRead())
                .isFalse();
    }
}
