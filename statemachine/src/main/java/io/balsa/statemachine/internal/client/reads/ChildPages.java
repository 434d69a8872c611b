package io.balsa.statemachine.internal.client.reads;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.operation.KeyFolders;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.ListedKey;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.keys.KeyQueries;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.KeyChildren;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lists the keys and folders directly below a prefix.
 *
 * <p>A server sends one key of each folder, from which this takes the folder's name.
 */
public final class ChildPages extends RevisionPages<KeyChildren> {
    private final KeyFolders folders;
    private final ReadConsistency consistency;
    private final boolean isOnePage;
    private final int limit;

    private PartialList<Found> found;
    private int count;
    private long bytes;
    private boolean hasMore;

    /** 0 until the first response, unless the caller names one. */
    private long revision;

    /** The last key that was read. It or its folder has been listed, here or on an earlier page. */
    private String lastKey;

    private record Found(List<KeyInfo> keys, List<String> folders) {}

    private ChildPages(
            Engine engine, KeyRange range, String delimiter, ReadConsistency consistency, boolean isOnePage) {
        super(engine, range);
        this.folders = new KeyFolders(range.prefix(), Objects.requireNonNull(delimiter, "delimiter"));
        this.consistency = consistency;
        this.isOnePage = isOnePage;
        limit = isOnePage ? Math.min(range.limit(), KeyQueries.MAX_LISTED_KEYS) : range.limit();
        reset();
    }

    public static ChildPages list(Engine engine, KeyRange range, String delimiter, ReadConsistency consistency) {
        return new ChildPages(engine, range, delimiter, consistency, false);
    }

    /** Stops at the size of one response. */
    public static ChildPages page(Engine engine, KeyRange range, String delimiter, ReadConsistency consistency) {
        return new ChildPages(engine, range, delimiter, consistency, true);
    }

    @Override
    String what() {
        return "list one level of " + range;
    }

    @Override
    void reset() {
        found = new PartialList<>(what(), new Found(new ArrayList<>(), new ArrayList<>()));
        count = 0;
        bytes = 0;
        revision = range.revision();
        lastKey = range.afterKey();
    }

    @Override
    KeyChildren result() {
        Found all = found.get();
        return new KeyChildren(all.keys(), all.folders(), revision, hasMore);
    }

    @Override
    CompletableFuture<KeyList> readNext() {
        Optional<String> problem = problem();
        if (problem.isPresent()) {
            return CompletableFuture.failedFuture(
                    new InvalidRequestException(what() + " was refused: " + problem.get()));
        }
        ListKeys query = KeyPages.query(range.after(lastKey).atRevision(revision))
                .setDelimiter(folders.delimiter())
                .setLimit(Math.clamp(limit - count, 1, KeyQueries.MAX_LISTED_KEYS))
                .build();
        // Only the first response says how old the list may be. The others need a server that has its revision.
        ReadConsistency needed = lastKey.equals(range.afterKey()) ? consistency : ReadConsistency.SESSION;
        return KeyPages.ask(engine, builder -> builder.setListKeys(query), needed, what())
                .thenApply(this::levelOf);
    }

    /** A server that ignores the delimiter sends all keys of each folder. */
    private KeyList levelOf(Answer answer) {
        if (!answer.getKeyList().getSkipsFolders()) {
            throw Failures.olderServer(what());
        }
        return answer.getKeyList();
    }

    private Optional<String> problem() {
        if (range.isOnlyOneKey() || !(range.fromKey() + range.beforeKey()).isEmpty()) {
            return Optional.of("folders are below a prefix, so use KeyRange.of(prefix)");
        }
        return folders.delimiter().isEmpty() ? Optional.of("the delimiter is empty") : Optional.empty();
    }

    @Override
    boolean take(KeyList list) {
        revision = list.getShownRevision();
        int countBefore = count;
        hasMore = true;
        for (ListedKey key : list.getKeysList()) {
            if (!add(key)) {
                return true;
            }
        }
        hasMore = list.getMore();
        if (!hasMore || isOnePage || count == limit) {
            return true;
        }
        int added = count - countBefore;
        if (added > 0) {
            found.expectMore(added, list.getSerializedSize());
        }
        return false;
    }

    /** Returns false if the result is full. */
    private boolean add(ListedKey key) {
        Optional<String> folder = folders.folderOf(key.getKey());
        bytes += folder.isPresent() ? key.getKeyBytes().size() : key.getSerializedSize();
        if (count == limit || (isOnePage && count > 0 && bytes > StateLimit.ANSWER_BYTES.value())) {
            return false;
        }
        count++;
        Found all = found.get();
        folder.ifPresentOrElse(all.folders()::add, () -> all.keys().add(Wire.keyInfo(key)));
        lastKey = key.getKey();
        return true;
    }
}
