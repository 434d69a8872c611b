package io.balsa.transaction.saga;

import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.transaction.internal.proto.SagaRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/**
 * Tells callers when sagas end: at once for those that this process executes. For those of other processes it asks the cluster, each second. Thread-safe.
 */
final class SagaEnds {
    private static final long PAUSE_MILLIS = 1_000;

    private final SagaStore store;
    private final SagaTimer timer;
    private final Predicate<String> isExecutedHere;
    /** By the key of the record. */
    private final Map<String, List<CompletableFuture<SagaInfo>>> awaited = new ConcurrentHashMap<>();

    /** @param isExecutedHere whether this process executes the saga whose record has this key */
    SagaEnds(SagaStore store, SagaTimer timer, Predicate<String> isExecutedHere) {
        this.store = store;
        this.timer = timer;
        this.isExecutedHere = isExecutedHere;
    }

    CompletableFuture<SagaInfo> await(String saga, String id) {
        String key = SagaKeys.ofRecord(saga, id);
        CompletableFuture<SagaInfo> end = new CompletableFuture<>();
        awaited.compute(key, (same, others) -> {
            List<CompletableFuture<SagaInfo>> all = others == null ? new ArrayList<>() : others;
            all.add(end);
            return all;
        });
        CompletableFuture<SagaInfo> unused =
                end.whenComplete((info, failure) -> awaited.computeIfPresent(key, (same, all) -> {
                    all.removeIf(other -> other == end);
                    return all.isEmpty() ? null : all;
                }));
        read(saga, id, end);
        return end;
    }

    private void look(String saga, String id, CompletableFuture<SagaInfo> end) {
        if (end.isDone()) {
            return;
        }
        if (isExecutedHere.test(SagaKeys.ofRecord(saga, id))) {
            lookLater(saga, id, end);
        } else {
            read(saga, id, end);
        }
    }

    private void read(String saga, String id, CompletableFuture<SagaInfo> end) {
        CompletableFuture<?> unused = store.read(saga, id).whenComplete((found, failure) -> {
            if (failure != null) {
                lookLater(saga, id, end);
            } else if (found.isEmpty()) {
                end.completeExceptionally(missing(saga, id));
            } else if (SagaProgress.hasEnded(found.get().record())) {
                end.complete(new SagaInfo(found.get().record()));
            } else {
                lookLater(saga, id, end);
            }
        });
    }

    private void lookLater(String saga, String id, CompletableFuture<SagaInfo> end) {
        try {
            timer.schedule(() -> look(saga, id, end), PAUSE_MILLIS);
        } catch (RejectedExecutionException closed) {
            end.completeExceptionally(closed());
        }
    }

    private static CancellationException closed() {
        return new CancellationException("the sagas were closed here; another process goes on with them");
    }

    static NoSuchElementException missing(String saga, String id) {
        return new NoSuchElementException("there is no saga '" + saga + "/" + id + "', or not any more");
    }

    /** The runner of this process has written the end of a saga. */
    void ended(SagaRecord record) {
        SagaInfo info = new SagaInfo(record);
        List<CompletableFuture<SagaInfo>> all = awaited.remove(SagaKeys.ofRecord(record.getSaga(), record.getId()));
        if (all != null) {
            // What the application has chained to a future may block, and no timeout would free the runner's thread.
            all.forEach(end -> ApplicationThreads.shared().execute(() -> end.complete(info)));
        }
    }

    private List<CompletableFuture<SagaInfo>> copy(String key) {
        List<CompletableFuture<SagaInfo>> found = new ArrayList<>();
        awaited.computeIfPresent(key, (same, all) -> {
            found.addAll(all);
            return all;
        });
        return List.copyOf(found);
    }

    /** Called when the timer is shut down. */
    void close() {
        awaited.keySet().forEach(key -> copy(key).forEach(end -> end.completeExceptionally(closed())));
    }
}
