package io.balsa.statemachine.internal.state.keys;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.proto.KeyEvents;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.ListedKey;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Earlier revisions of keys, versions, watches of several keys, and deletion by prefix. */
class KeyRevisionsTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");

    private long puts(String key, String value) {
        return alice.puts(key, value).getWritten().getRevision();
    }

    @Test
    void earlierRevisionsCanBeRead() {
        long first = puts("a", "1");
        long second = puts("a", "2");
        alice.deletes("a");
        long deleted = replica.lastIndex();
        puts("a", "3");
        puts("b", "1");

        assertThat(replica.key("a", first).getKeyState().getValue().toStringUtf8())
                .isEqualTo("1");
        assertThat(replica.key("a", second).getKeyState().getCreateRevision()).isEqualTo(first);
        assertThat(replica.key("a", deleted).getKeyState().getExists()).isFalse();
        assertThat(replica.key("a", first - 1).getKeyState().getExists()).isFalse();
        assertThat(keys(ListKeys.newBuilder().setAtRevision(second))).containsExactly("a");
        assertThat(keys(ListKeys.newBuilder().setAtRevision(deleted))).isEmpty();
        assertThat(keys(ListKeys.newBuilder())).containsExactly("a", "b");
        assertThat(replica.key("a", replica.lastIndex() + 1).getError().getCode())
                .isEqualTo(Error.Code.INVALID);
    }

    @Test
    void aLongCountComesInParts() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.KEYS_COUNTED_AT_ONCE, 4));
        TestSession session = small.open("alice");
        for (int i = 0; i < 10; i++) {
            session.puts("key" + i, "");
        }
        KeyList part = small.keys(ListKeys.newBuilder().setOnlyCount(true)).getKeyList();
        assertThat(part.getCount()).isEqualTo(4);
        assertThat(part.getMore()).isTrue();
        assertThat(part.getKeys(0).getKey()).isEqualTo("key3");
    }

    @Test
    void theHistoryIsLimitedAndBeginsWithARestore() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.KEY_CHANGES, 2));
        TestSession session = small.open("alice");
        session.puts("a", "1");
        long revision = session.puts("a", "2").getWritten().getRevision();
        session.puts("a", "3");
        assertThat(small.key("a", revision).getKeyState().getValue().toStringUtf8())
                .isEqualTo("2");
        session.deletes("a");
        session.puts("b", "1");
        assertThat(small.key("a", revision).hasCompacted()).isTrue();
        assertThat(small.keys(ListKeys.newBuilder().setAtRevision(revision)).hasCompacted())
                .isTrue();
        assertThat(answer(small.watchesKeys("", revision)).hasCompacted()).isTrue();

        TestReplica restored = replica.restored();
        assertThat(restored.watchesKeys("", restored.lastIndex())).isNotDone();
        assertThat(answer(restored.watchesKeys("", restored.lastIndex() - 1)).hasCompacted())
                .isTrue();
    }

    /** A value that is larger than the whole history would otherwise make each watch begin anew. */
    @Test
    void theLastChangesStayAlthoughTheHistoryIsFull() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.KEY_CHANGE_BYTES, 100));
        TestSession session = small.open("alice");
        session.puts("a", "x".repeat(1_000));
        long seen = small.lastIndex();
        session.puts("a", "x".repeat(1_000));
        assertThat(answer(small.watchesKeys("", seen)).getKeyEvents().getEventsCount())
                .isEqualTo(1);
        small.passes(1);
        session.puts("b", "");
        assertThat(small.machine().heapUse().history()).isZero();
    }

    @Test
    void keysAreDeletedByPrefixInOneEntry() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.KEYS_DELETED_AT_ONCE, 3));
        TestSession session = small.open("alice");
        for (String key : List.of("a", "b1", "b2", "b3", "b4", "c")) {
            session.puts(key, "");
        }
        assertThat(error(session.deletesAll("b", 0))).isEqualTo(Error.Code.LIMIT);
        assertThat(session.deletesAll("b", 1).getKeysDeleted().getMore()).isTrue();
        assertThat(session.deletesAll("b", 0).getKeysDeleted().getCount()).isEqualTo(3);
        assertThat(session.deletesAll("b", 0).getKeysDeleted().getCount()).isZero();
        assertThat(session.deletesAll("", 9).getKeysDeleted().getCount()).isEqualTo(2);
        KeyEvents events = answer(small.watchesKeys("b", small.lastIndex() - 3)).getKeyEvents();
        assertThat(events.getEventsList()).extracting(KeyEvent::getKey).containsExactly("b2", "b3", "b4");
    }

    @Test
    void versionsCountFromTheFirstCommandOfTheirFormat() {
        puts("old", "");
        puts("old", "");
        assertThat(replica.key("old").getKeyState().getVersion()).isZero();
        alice.deletesAll("none", 0);
        assertThat(replica.key("old").getKeyState().getVersion()).isEqualTo(1);
        puts("old", "");
        puts("new", "");
        assertThat(replica.key("old").getKeyState().getVersion()).isEqualTo(2);
        assertThat(replica.key("new").getKeyState().getVersion()).isEqualTo(1);
        assertThat(replica.restored().keys(ListKeys.newBuilder())).isEqualTo(replica.keys(ListKeys.newBuilder()));
        alice.deletes("old");
        puts("old", "");
        assertThat(replica.key("old").getKeyState().getVersion()).isEqualTo(1);
    }

    private List<String> keys(ListKeys.Builder query) {
        return replica.keys(query).getKeyList().getKeysList().stream()
                .map(ListedKey::getKey)
                .toList();
    }
}
