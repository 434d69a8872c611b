package io.balsa.statemachine.internal.client.reads;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Compacted;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.UnicodeText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Lists or counts the keys of a range. */
public final class KeyPages extends RevisionPages<List<KeyInfo>> {
    private final ReadConsistency consistency;
    private PartialList<List<KeyInfo>> keys;
    private boolean onlyCounts;
    private long counted;
    private KeyRange rest;
    private boolean isSnapshotRead;
    private boolean isConfirmed = true;

    public KeyPages(Engine engine, KeyRange range, ReadConsistency consistency) {
        super(engine, range);
        this.consistency = consistency;
        reset();
    }

    /** For {@link #count}. */
    public static KeyPages counting(Engine engine, KeyRange range, ReadConsistency consistency) {
        KeyPages pages = new KeyPages(engine, range.withoutValues().first(Integer.MAX_VALUE), consistency);
        // A server counts all keys with the prefix.
        pages.onlyCounts = !range.isOnlyOneKey();
        return pages;
    }

    /** For a later read of a function in {@code transact}; see {@code Query.is_snapshot_read}. */
    public KeyPages asSnapshotRead() {
        isSnapshotRead = true;
        return this;
    }

    /** Whether the servers have served all pages as snapshot reads. */
    public boolean isConfirmed() {
        return isConfirmed;
    }

    @Override
    List<KeyInfo> result() {
        return keys.get();
    }

    /** The revision of the whole list. */
    public long revision() {
        return rest.revision();
    }

    /** The number of keys. */
    public long count() {
        return counted;
    }

    @Override
    String what() {
        return (onlyCounts ? "count " : "list ") + range;
    }

    @Override
    CompletableFuture<KeyList> readNext() {
        // Only the first page says how old the list may be. The others need a server that has its revision.
        ReadConsistency needed =
                consistency == ReadConsistency.LOCAL && rest.revision() != 0 ? ReadConsistency.SESSION : consistency;
        ListKeys query = query(rest)
                .setOnlyCount(onlyCounts)
                .setTotalLimit(rest.limit() == Integer.MAX_VALUE ? 0 : rest.limit())
                .build();
        return ask(engine, builder -> builder.setListKeys(query).setIsSnapshotRead(isSnapshotRead), needed, what())
                .thenApply(answer -> {
                    isConfirmed &= answer.getIsSnapshotRead();
                    return answer.getKeyList();
                });
    }

    @Override
    void reset() {
        keys = new PartialList<>(what(), new ArrayList<>());
        counted = 0;
        rest = range;
    }

    @Override
    boolean take(KeyList list) {
        if (rest.afterKey().equals(range.afterKey())) {
            rest = rest.atRevision(list.getShownRevision());
        }
        if (onlyCounts) {
            counted += list.getCount();
        } else {
            List<KeyInfo> page = keysOf(list, range);
            keys.get().addAll(page);
            counted += page.size();
        }
        int listed = keys.get().size();
        if (!hasMore(list, range) || listed >= range.limit()) {
            return true;
        }
        if (listed > 0) {
            keys.expectMore(list.getKeysCount(), list.getSerializedSize());
        }
        rest = rest.after(lastKey(list)).first(range.limit() - listed);
        return false;
    }

    /** Reads one page. It has at least one key, unless there is none left. */
    public static CompletableFuture<KeyPage> page(Engine engine, KeyRange range, ReadConsistency consistency) {
        return ask(engine, builder -> builder.setListKeys(query(range)), consistency, "list " + range)
                .thenCompose(answer -> {
                    KeyList list = answer.getKeyList();
                    List<KeyInfo> keys = keysOf(list, range);
                    boolean more = hasMore(list, range);
                    return keys.isEmpty() && more
                            ? page(engine, range.after(lastKey(list)), consistency)
                            : CompletableFuture.completedFuture(new KeyPage(keys, list.getShownRevision(), more));
                });
    }

    static ListKeys.Builder query(KeyRange range) {
        return ListKeys.newBuilder()
                .setPrefix(range.prefix())
                .setFromKey(range.fromKey())
                .setBeforeKey(range.isOnlyOneKey() ? successorOf(range.prefix()) : range.beforeKey())
                .setAfterKey(range.afterKey())
                .setLimit(range.isOnlyOneKey() ? 1 : range.limit())
                .setValueBytes(range.valueBytes())
                .setAtRevision(range.revision());
    }

    /**
     * Ends a range after this key, so that locks of longer keys do not delay it. Empty if a server would reject
     * that bound as too long.
     */
    private static String successorOf(String key) {
        return key.getBytes(StandardCharsets.UTF_8).length < StateLimit.KEY_BYTES.value() ? key + '\0' : "";
    }

    static CompletableFuture<Answer> ask(
            Engine engine, Consumer<Query.Builder> query, ReadConsistency consistency, String what) {
        return LockableReads.read(engine, consistency, query, what).thenApply(answer -> {
            if (answer.hasCompacted()) {
                throw compacted(what, answer.getCompacted());
            }
            if (!answer.hasKeyList()) {
                throw Wire.unexpected(what, answer.getAnswerCase());
            }
            return answer;
        });
    }

    /** A query for one key of the maximum length has no end; see {@link #successorOf}. */
    private static List<KeyInfo> keysOf(KeyList list, KeyRange range) {
        return list.getKeysList().stream()
                .filter(key -> range.contains(key.getKey()))
                .map(Wire::keyInfo)
                .toList();
    }

    private static boolean hasMore(KeyList list, KeyRange range) {
        return list.getMore() && list.getKeysCount() > 0 && !endsBefore(range, lastKey(list));
    }

    /** Whether no key after this one, which begins with the prefix, can belong to the range. */
    private static boolean endsBefore(KeyRange range, String key) {
        return range.isOnlyOneKey()
                || (!range.beforeKey().isEmpty() && UnicodeText.compare(key, range.beforeKey()) >= 0);
    }

    private static String lastKey(KeyList list) {
        return list.getKeys(list.getKeysCount() - 1).getKey();
    }

    public static CompactedException compacted(String what, Compacted answer) {
        return new CompactedException(
                what + " was refused: the cluster no longer has this revision; its history begins at "
                        + answer.getFirstAvailableIndex() + "; read the present state");
    }
}
