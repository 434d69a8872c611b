package io.balsa.transaction.saga;

import io.balsa.transaction.internal.proto.SagaRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Finds one page of the sagas that have not ended. It reads the empty keys beside the records, keeps no more of them
 * than a page has, and reads only that page's records. Its steps run one after the other.
 */
final class SagaSearch {
    private static final int KEYS_AT_ONCE = 1000;

    /** A cursor begins with one of these, so that waiting sagas sort first. */
    private static final String WAITING = "0/";

    private static final String RUNNING = "1/";

    private final SagaStore store;
    private final String prefix;
    private final String after;
    private final int limit;
    /** The first matches by their cursors, and one more. */
    private final TreeMap<String, Match> first = new TreeMap<>();

    private record Match(String saga, String id) {}

    SagaSearch(SagaStore store, String prefix, String after, int limit) {
        this.store = store;
        this.prefix = prefix;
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
                    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
                    for (String saga : names.stream()
                            .filter(name -> slash >= 0 || name.startsWith(prefix))
                            .toList()) {
                        done = done.thenCompose(
                                before -> scan(SagaKeys.waiting(saga), "", id -> offer(WAITING, saga, id)));
                        if (!onlyWaiting) {
                            done = done.thenCompose(before -> scan(
                                    SagaKeys.running(saga),
                                    "",
                                    rest -> offer(
                                            RUNNING, saga, SagaKeys.idIn(rest.substring(rest.indexOf('/') + 1)))));
                        }
                    }
                    return done;
                })
                .thenCompose(done -> readRecords(kept));
    }

    private CompletableFuture<Void> scan(String folder, String last, Consumer<String> action) {
        return store.restsOf(folder, last, KEYS_AT_ONCE).thenCompose(rests -> {
            rests.forEach(action);
            return rests.size() < KEYS_AT_ONCE
                    ? CompletableFuture.completedFuture(null)
                    : scan(folder, rests.get(rests.size() - 1), action);
        });
    }

    private void offer(String state, String saga, String id) {
        String name = saga + "/" + id;
        if (name.startsWith(prefix) && (state + name).compareTo(after) > 0) {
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
