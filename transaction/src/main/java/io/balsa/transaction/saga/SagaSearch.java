package io.balsa.transaction.saga;

import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.UnicodeText;
import io.balsa.transaction.internal.proto.SagaRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Finds one page of the sagas that have not ended. It lists keys without their values until the page is full, and then
 * reads only that page's records. Its steps run one after the other.
 */
final class SagaSearch {
    private static final int KEYS_AT_ONCE = 1000;
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** A cursor begins with one of these, so that waiting sagas sort first. */
    private static final String WAITING = "0/";

    private static final String RUNNING = "1/";

    private final SagaStore store;
    private final String prefix;
    /** What follows the name in the prefix. */
    private final String idPrefix;

    private final String after;
    private final int limit;
    /** The first matches by their cursors, and one more. */
    private final TreeMap<String, Match> first = new TreeMap<>(UnicodeText::compare);

    private record Match(String saga, String id) {}

    SagaSearch(SagaStore store, String prefix, String after, int limit) {
        this.store = store;
        this.prefix = prefix;
        this.idPrefix = prefix.contains("/") ? prefix.substring(prefix.indexOf('/') + 1) : "";
        this.after = after;
        this.limit = limit;
    }

    /** @param kept gives what is kept of a record */
    CompletableFuture<SagaPage> run(boolean onlyWaiting, UnaryOperator<SagaRecord> kept) {
        int slash = prefix.indexOf('/');
        CompletableFuture<List<String>> definitions = slash < 0
                ? store.definitions()
                : CompletableFuture.completedFuture(List.of(prefix.substring(0, slash)));
        return definitions
                .thenCompose(names -> {
                    CompletableFuture<Void> done = DONE;
                    for (String state : onlyWaiting ? List.of(WAITING) : List.of(WAITING, RUNNING)) {
                        for (String saga : names) {
                            if (slash >= 0 || saga.startsWith(prefix)) {
                                done = done.thenCompose(before -> search(state, saga));
                            }
                        }
                    }
                    return done;
                })
                .thenCompose(done -> readRecords(kept));
    }

    /** Offers the first matches of one definition in one state, unless they would lie outside the page. */
    private CompletableFuture<Void> search(String state, String saga) {
        String start = state + saga + "/";
        boolean hasCursor = after.startsWith(start);
        if (first.size() > limit || (!hasCursor && UnicodeText.compare(start, after) < 0)) {
            return DONE;
        }
        String afterId = hasCursor ? after.substring(start.length()) : "";
        int wanted = (int) Math.min(limit + 1L, Integer.MAX_VALUE);
        return state.equals(WAITING)
                ? waitingIds(saga, afterId, wanted).thenAccept(ids -> ids.forEach(id -> offer(WAITING, saga, id)))
                : scanRunning(saga, "", afterId, Math.min(wanted, KEYS_AT_ONCE));
    }

    private CompletableFuture<List<String>> waitingIds(String saga, String afterId, int count) {
        String folder = SagaKeys.waiting(saga);
        return store.keysBelow(folder, idPrefix, afterId, count).thenApply(keys -> keys.stream()
                .map(key -> key.key().substring(folder.length()))
                .toList());
    }

    /**
     * No list has the running sagas by id. The keys beside them are sorted by runner, and the records, which are sorted
     * by id, include those that have ended. So this reads both lists in turn, until either has given all matches.
     */
    private CompletableFuture<Void> scanRunning(String saga, String afterRest, String afterId, int count) {
        return store.restsOf(SagaKeys.running(saga), afterRest, count).thenCompose(rests -> {
            rests.forEach(rest -> offer(RUNNING, saga, SagaKeys.idIn(rest.substring(rest.indexOf('/') + 1))));
            if (rests.size() < count) {
                return DONE;
            }
            return scanRecords(saga, afterId, count)
                    .thenCompose(lastId -> lastId.isEmpty()
                            ? DONE
                            : scanRunning(saga, rests.get(count - 1), lastId.get(), Math.min(2 * count, KEYS_AT_ONCE)));
        });
    }

    /** Returns the last id that it has read, unless no later record can be on the page. */
    private CompletableFuture<Optional<String>> scanRecords(String saga, String afterId, int count) {
        String folder = SagaKeys.records(saga);
        return store.keysBelow(folder, idPrefix, afterId, count)
                .thenCombine(waitingIds(saga, afterId, count).thenApply(Set::copyOf), (keys, waiting) -> {
                    String id = "";
                    for (KeyInfo key : keys) {
                        id = key.key().substring(folder.length());
                        // Only the record of a saga that has ended has a TTL.
                        if (key.remaining().isEmpty() && !waiting.contains(id)) {
                            offer(RUNNING, saga, id);
                        }
                    }
                    boolean isPageKnown = first.size() > limit
                            && UnicodeText.compare(first.lastKey(), RUNNING + saga + "/" + id) <= 0;
                    return keys.size() < count || isPageKnown ? Optional.empty() : Optional.of(id);
                });
    }

    private void offer(String state, String saga, String id) {
        String name = saga + "/" + id;
        if (name.startsWith(prefix) && UnicodeText.compare(state + name, after) > 0) {
            first.put(state + name, new Match(saga, id));
            if (first.size() - 1 > limit) {
                first.pollLastEntry();
            }
        }
    }

    private CompletableFuture<SagaPage> readRecords(UnaryOperator<SagaRecord> kept) {
        Optional<String> cursor =
                first.size() > limit ? Optional.of(first.lowerKey(first.lastKey())) : Optional.empty();
        // A saga that has changed its state during the search has two cursors.
        List<Match> page = first.values().stream().limit(limit).distinct().toList();
        return store.records(page, match -> store.read(match.saga(), match.id()), 0, kept, new ArrayList<>())
                .thenApply(records ->
                        new SagaPage(records.stream().map(SagaInfo::new).toList(), cursor));
    }
}
