package io.balsa.raft.internal.node.transfer;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/** The followers that wait for a checkpoint of a state on disk. Used by {@code SnapshotTransfer} only. */
public final class CheckpointRequests {
    /** How often to check whether the log has outgrown a request, or a backoff has expired. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long MIN_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final class Requested {
        private final Ready.Send send;
        private final long snapshotIndex;

        /** Null during a backoff. */
        private CompletableFuture<SnapshotStorage.Source> source;

        Requested(Ready.Send send, long snapshotIndex) {
            this.send = send;
            this.snapshotIndex = snapshotIndex;
        }
    }

    private record Backoff(long sinceNanos, long nanos) {}

    private final Checkpoints checkpoints;
    private final Signal wakeup;
    private final Map<NodeId, Requested> waiting = new TreeMap<>();

    /** A follower that rejects or ignores every checkpoint must not keep the leader's store busy. */
    private final Map<NodeId, Backoff> backoffs = new TreeMap<>();

    public CheckpointRequests(Checkpoints checkpoints, Signal wakeup) {
        this.checkpoints = checkpoints;
        this.wakeup = wakeup;
    }

    /**
     * Adds a follower that needs a checkpoint.
     *
     * @param snapshotIndex the leader keeps the entries after it until this transfer ends
     */
    public void add(Ready.Send send, long snapshotIndex) {
        waiting.put(send.peer(), new Requested(send, snapshotIndex));
    }

    /** Passes on the checkpoints that are ready. */
    public void poll(long nowNanos, BiConsumer<Ready.Send, SnapshotStorage.Source> ready) {
        for (Requested request : List.copyOf(waiting.values())) {
            Backoff backoff = backoffs.get(request.send.peer());
            if (request.source == null && (backoff == null || nowNanos - backoff.sinceNanos() >= backoff.nanos())) {
                request.source = checkpoints.request();
                CompletableFuture<?> unused = request.source.thenRun(wakeup::signal);
            }
            if (request.source != null && request.source.isDone()) {
                waiting.remove(request.send.peer());
                ready.accept(request.send, request.source.join());
            }
        }
    }

    /** The followers that have waited for so long that the log can't keep their entries. */
    public List<NodeId> outgrown(LongPredicate isObsolete) {
        return waiting.values().stream()
                .filter(request -> isObsolete.test(request.snapshotIndex))
                .map(request -> request.send.peer())
                .toList();
    }

    public void backOff(NodeId follower, long nowNanos) {
        Backoff last = backoffs.get(follower);
        long nanos = last == null ? MIN_BACKOFF_NANOS : Math.min(MAX_BACKOFF_NANOS, 2 * last.nanos());
        backoffs.put(follower, new Backoff(nowNanos, nanos));
    }

    /**
     * Notes that a follower can't use its checkpoint.
     *
     * @param blamesSender see {@link CheckpointBlame}
     */
    public void rejectedBy(NodeId follower, boolean blamesSender, long nowNanos) {
        backOff(follower, nowNanos);
        if (blamesSender) {
            checkpoints.rejectedBy(follower);
        }
    }

    public void acceptedBy(NodeId follower) {
        backoffs.remove(follower);
        checkpoints.accepted();
    }

    public boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    public long idleNanos() {
        return waiting.isEmpty() ? Long.MAX_VALUE : POLL_NANOS;
    }

    /** Withdraws the requests of these transfers. */
    public void cancel(Predicate<Ready.Send> those) {
        for (Requested request : List.copyOf(waiting.values())) {
            if (those.test(request.send)) {
                waiting.remove(request.send.peer());
                if (request.source != null && !request.source.cancel(false)) {
                    request.source.join().close();
                }
            }
        }
    }

    public void close() {
        checkpoints.stop();
        cancel(send -> true);
    }
}
