package io.balsa.statemachine.internal.state.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.ListedKey;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lists of keys. */
class KeyQueriesTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");

    @Test
    void keysAreListedInOrderAndByPage() {
        for (String key : new String[] {"b/2", "a", "b/1", "c", "b/3", "b"}) {
            alice.puts(key, "value");
        }

        assertThat(keys("", "", 0)).containsExactly("a", "b", "b/1", "b/2", "b/3", "c");
        assertThat(keys("b", "", 0)).containsExactly("b", "b/1", "b/2", "b/3");
        assertThat(keys("b/", "", 2)).containsExactly("b/1", "b/2");
        assertThat(list("b/", "", 2).getMore()).isTrue();
        assertThat(keys("b/", "b/2", 2)).containsExactly("b/3");
        assertThat(list("b/", "b/2", 1).getMore()).isFalse();
        assertThat(keys("b", "b", 2)).containsExactly("b/1", "b/2");
        assertThat(keys("b", "a", 1)).containsExactly("b");
        assertThat(keys("b", "c", 1)).isEmpty();
        assertThat(keys("x", "", 0)).isEmpty();
        alice.deletes("b/1");
        assertThat(keys("b/", "", 0)).containsExactly("b/2", "b/3");
        assertThat(replica.restored().keys(ListKeys.newBuilder())).isEqualTo(replica.keys(ListKeys.newBuilder()));
    }

    @Test
    void valuesAreListedUpToTheLengthThatTheClientAsksFor() {
        long created = alice.puts("short", "abc").getWritten().getRevision();
        long written = alice.puts("short", "abcdef").getWritten().getRevision();
        // Stored in several pieces.
        alice.puts("text", "x".repeat(200_000));

        ListedKey without = replica.keys(ListKeys.newBuilder()).getKeyList().getKeys(0);
        assertThat(without)
                .isEqualTo(ListedKey.newBuilder()
                        .setKey("short")
                        .setSize(6)
                        .setRevision(written)
                        .setCreateRevision(created)
                        .build());
        KeyList beginnings =
                replica.keys(ListKeys.newBuilder().setValueBytes(4)).getKeyList();
        assertThat(beginnings.getKeys(0).getValue().toStringUtf8()).isEqualTo("abcd");
        assertThat(beginnings.getKeys(1).getValue().toStringUtf8()).isEqualTo("xxxx");
        assertThat(beginnings.getKeys(1).getSize()).isEqualTo(200_000);
        // The field is unsigned.
        KeyList whole = replica.keys(ListKeys.newBuilder().setValueBytes(-1)).getKeyList();
        assertThat(whole.getKeys(0).getValue().toStringUtf8()).isEqualTo("abcdef");
        assertThat(whole.getKeys(1).getValue().size()).isEqualTo(200_000);
    }

    @Test
    void aPageFitsIntoAnAnswerAndHasAtLeastOneKey() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.ANSWER_BYTES, 100));
        TestSession session = small.open("client");
        for (int i = 0; i < 10; i++) {
            session.puts("key" + i, "x".repeat(i == 0 ? 1000 : 30));
        }

        int pages = 0;
        int keys = 0;
        String after = "";
        boolean more = true;
        while (more) {
            KeyList page = small.keys(ListKeys.newBuilder().setAfterKey(after).setValueBytes(2000))
                    .getKeyList();
            pages++;
            keys += page.getKeysCount();
            after = page.getKeys(page.getKeysCount() - 1).getKey();
            more = page.getMore();
        }
        assertThat(keys).isEqualTo(10);
        assertThat(pages).isGreaterThan(3);
    }

    @Test
    void aPageHasALimitedNumberOfKeys() {
        for (int i = 0; i <= 1000; i++) {
            alice.puts("key" + i, "");
        }
        assertThat(list("", "", 0).getKeysCount()).isEqualTo(1000);
        assertThat(list("", "", 5000).getMore()).isTrue();
    }

    @Test
    void tooLongNamesAreRefused() {
        assertThat(replica.keys(ListKeys.newBuilder().setPrefix("x".repeat(2049)))
                        .getError()
                        .getCode())
                .isEqualTo(Error.Code.INVALID);
        assertThat(replica.keys(ListKeys.newBuilder().setAfterKey("x".repeat(2049)))
                        .getError()
                        .getCode())
                .isEqualTo(Error.Code.INVALID);
    }

    /** Clients know a server of an older version by this text, so it never changes. */
    @Test
    void aQueryOfALaterVersionIsRefusedAsEmpty() {
        Query later = TestReplica.query()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                1000,
                                UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                        .build())
                .build();
        assertThat(replica.ask(later).getError())
                .isEqualTo(Error.newBuilder()
                        .setCode(Error.Code.INVALID)
                        .setMessage("an empty query")
                        .setReason(Error.Reason.UNKNOWN_QUERY)
                        .build());
    }

    private KeyList list(String prefix, String afterKey, int limit) {
        return replica.keys(ListKeys.newBuilder()
                        .setPrefix(prefix)
                        .setAfterKey(afterKey)
                        .setLimit(limit))
                .getKeyList();
    }

    private List<String> keys(String prefix, String afterKey, int limit) {
        return list(prefix, afterKey, limit).getKeysList().stream()
                .map(ListedKey::getKey)
                .toList();
    }
}
