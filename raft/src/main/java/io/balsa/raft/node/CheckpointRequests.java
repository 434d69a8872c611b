package io.balsa.raft.node;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Ready;
import io.balsa.raft.hosted.Checkpoints;
import io.balsa.raft.port.SnapshotStorage;
import io.balsa.raft.threads.Signal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The followers that wait for a checkpoint of a state on disk. Used by {@link SnapshotTransfer} only. */
final class CheckpointRequests {
    /** The applier ignores a request for a snapshot while it writes another. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private record Requested(Ready.Send send, CompletableFuture<SnapshotStorage.Source> source) {}

    private final Checkpoints checkpoints;
    private final SnapshotParts.FreshSnapshots fresh;
    private final Signal wakeup;
    private final Map<NodeId, Requested> waiting = new TreeMap<>();
    private long retryNanos;

    CheckpointRequests(Checkpoints checkpoints, SnapshotParts.FreshSnapshots fresh, Signal wakeup) {
        this.checkpoints = checkpoints;
        this.fresh = fresh;
        this.wakeup = wakeup;
    }

    void add(Ready.Send send, long nowNanos) {
        CompletableFuture<SnapshotStorage.Source> source = checkpoints.request();
        waiting.put(send.peer(), new Requested(send, source));
        retryNanos = nowNanos;
        CompletableFuture<?> unused = source.thenRun(wakeup::signal);
    }

    /** Passes on the checkpoints that are ready, and asks for a snapshot if others are not. */
    void poll(long nowNanos, BiConsumer<Ready.Send, SnapshotStorage.Source> ready) {
        for (Requested request : List.copyOf(waiting.values())) {
            if (request.source().isDone()) {
                waiting.remove(request.send().peer());
                ready.accept(request.send(), request.source().join());
            }
        }
        if (idleNanos(nowNanos) <= 0) {
            retryNanos = nowNanos + RETRY_NANOS;
            fresh.take();
        }
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    long idleNanos(long nowNanos) {
        return waiting.isEmpty() ? Long.MAX_VALUE : retryNanos - nowNanos;
    }

    /** Withdraws the requests of these transfers. */
    void cancel(Predicate<Ready.Send> those) {
        for (Requested request : List.copyOf(waiting.values())) {
            if (those.test(request.send())) {
                waiting.remove(request.send().peer());
                if (!request.source().cancel(false)) {
                    request.source().join().close();
                }
            }
        }
    }
}
