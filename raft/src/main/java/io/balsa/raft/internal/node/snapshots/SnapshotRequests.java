package io.balsa.raft.internal.node.snapshots;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The callers of {@code RaftNode.takeSnapshot} that wait. Thread-safe. */
public final class SnapshotRequests {
    private record Waiting(long minIndex, CompletableFuture<Long> done) {}

    private final List<Waiting> waiting = new ArrayList<>();
    private volatile boolean isEmpty = true;
    private volatile Runnable take = () -> {};

    /**
     * Sets how a requested snapshot is taken.
     *
     * @param action asks the applier for a snapshot
     */
    public void takeBy(Runnable action) {
        take = action;
    }

    CompletableFuture<Long> add(long minIndex) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        synchronized (this) {
            waiting.add(new Waiting(minIndex, done));
            isEmpty = false;
        }
        return done;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Completes the requests that the latest snapshot satisfies, and asks for another one if any are left. */
    void settle(long snapshotIndex) {
        remove(request -> request.minIndex() <= snapshotIndex)
                .forEach(request -> request.done().complete(snapshotIndex));
        if (!isEmpty) {
            take.run();
        }
    }

    void fail(Exception cause) {
        remove(request -> true).forEach(request -> request.done().completeExceptionally(cause));
    }

    private synchronized List<Waiting> remove(Predicate<Waiting> those) {
        List<Waiting> removed = waiting.stream().filter(those).toList();
        waiting.removeIf(those);
        isEmpty = waiting.isEmpty();
        return removed;
    }
}
