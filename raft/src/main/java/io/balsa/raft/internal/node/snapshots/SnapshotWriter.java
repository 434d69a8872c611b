package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.node.handoff.Reports;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.SuspectSnapshotException;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Writes the snapshots that the applier has cut. Only when a snapshot is durable may the log delete the entries before it. If the disk
 * fails, the log is still whole, so the node keeps running and tries again later.
 */
public final class SnapshotWriter implements Task {
    /**
     * A state that was cut.
     *
     * @param isEarly see {@link Input.SnapshotTaken}
     * @param isRetry whether the attempt before it was cancelled for retaining too much
     */
    record Cut(StateMachine.Snapshot state, SnapshotAttempt attempt, boolean isEarly, boolean isRetry) {}

    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Log logger = Log.ofReplica(SnapshotWriter.class);
    private final SnapshotStorage storage;
    private final LogRetention retention;
    private final long maxRetainedBytes;
    private final Clock clock;
    private final Signal wakeup;
    private final Reports reports;
    private final AtomicReference<Cut> waiting = new AtomicReference<>();
    private final SnapshotRequests requests = new SnapshotRequests();
    private final SuspectSnapshots suspects = new SuspectSnapshots();
    private volatile boolean failed;
    private volatile Exception lastFailure;
    private volatile long failedNanos;
    private volatile boolean stopping;
    private volatile boolean isClosed;

    /** Whether the node is about to close. Snapshots then delete no log, and their caller reports a failure. */
    private volatile boolean isLast;

    /** Once the latest snapshot has this entry, a node that closes needs no other. */
    private volatile long lastNeededIndex = Long.MAX_VALUE;

    /** A snapshot that need not be finished. */
    private volatile SnapshotMetadata cancelled;

    /** @param maxRetainedBytes the limit for {@link StateMachine.Snapshot#retainedBytes()} */
    public SnapshotWriter(
            SnapshotStorage storage,
            LogRetention retention,
            long maxRetainedBytes,
            Clock clock,
            Signal wakeup,
            Reports reports) {
        this.storage = storage;
        this.retention = retention;
        this.maxRetainedBytes = maxRetainedBytes;
        this.clock = clock;
        this.wakeup = wakeup;
        this.reports = reports;
    }

    /**
     * Whether it takes a snapshot now: it writes none, did not fail in the last 10 s, and has not written its last. A
     * backup need not wait after a snapshot that was only suspect.
     */
    public boolean isReady() {
        return waiting.get() == null
                && (!isResting() || (wasSuspect() && suspects.isWanted()))
                && retention.snapshotIndex() < lastNeededIndex;
    }

    private boolean isResting() {
        return failed && clock.nanoTime() - failedNanos < REST_NANOS;
    }

    private boolean wasSuspect() {
        return lastFailure instanceof SuspectSnapshotException;
    }

    public SuspectSnapshots suspects() {
        return suspects;
    }

    public LogRetention retention() {
        return retention;
    }

    public SnapshotRequests requests() {
        return requests;
    }

    /** Asks for a snapshot with the entries up to an index. From any thread. */
    public CompletableFuture<Long> request(long minIndex) {
        CompletableFuture<Long> done = requests.add(minIndex);
        settleRequests();
        return done;
    }

    /** Like {@link #request}, for a node that closes. */
    public CompletableFuture<Long> requestLast(long minIndex) {
        isLast = true;
        lastNeededIndex = minIndex;
        return request(minIndex);
    }

    /** Deletes most of the log, after a snapshot unless the latest one is current. From any thread. */
    public CompletableFuture<?> trimLog(LongSupplier appliedIndex) {
        return request(appliedIndex.getAsLong())
                .thenRun(() -> retention.trim(appliedIndex.getAsLong()).ifPresent(this::deleteLog));
    }

    /**
     * Asks for a snapshot with the entries up to one index, and then deletes the log up to another, which is no larger.
     * The core keeps entries that a follower is about to receive. From any thread.
     */
    public void compactThrough(long snapshotIndex, long compactedIndex, LongSupplier appliedIndex) {
        CompletableFuture<?> unused = request(snapshotIndex).thenRun(() -> retention
                .cutThrough(compactedIndex, appliedIndex.getAsLong())
                .ifPresent(this::deleteLog));
    }

    /** Notes a snapshot of applied entries that another task has put into the storage. It may block on the disk. */
    public void notePublished(SnapshotMetadata metadata) {
        retention.snapshotChanged();
        deleteLog(new Input.SnapshotTaken(metadata, retention.firstIndexToKeep(metadata.index()), true));
        storage.deleteOlder();
        settleRequests();
    }

    /** The snapshot on close may have satisfied the request, and that one may be unchecked. */
    private void deleteLog(Input.SnapshotTaken deletion) {
        if (!isLast) {
            reports.add(deletion);
        }
    }

    private void settleRequests() {
        if (stopping) {
            requests.fail(new IllegalStateException("no snapshot was taken: the node has stopped"));
        } else if (failed && !isBusy() && (isResting() || !isReady())) {
            requests.fail(lastFailure);
        } else {
            requests.settle(retention.snapshotIndex());
        }
    }

    /** Whether a snapshot is being written. */
    public boolean isBusy() {
        return waiting.get() != null;
    }

    /** Whether a written snapshot waits for its check, which may take any time. */
    public boolean isChecking() {
        Cut cut = waiting.get();
        return cut != null && cut.attempt().isChecking();
    }

    /** The heap that only the snapshot that is being written keeps alive, in bytes. */
    public long retainedBytes() {
        Cut cut = waiting.get();
        return cut == null ? 0 : cut.state().retainedBytes();
    }

    /** Whether the applier must wait for this writer. */
    boolean retainsTooMuch() {
        return retainedBytes() > maxRetainedBytes;
    }

    /** Whether the applier will soon have to wait for this writer, if commands keep coming. A retry leaves more for those in flight. */
    public boolean retainsMuch() {
        Cut cut = waiting.get();
        return cut != null && cut.state().retainedBytes() > maxRetainedBytes / 4 * (cut.isRetry() ? 1 : 3);
    }

    /**
     * Stops writing the current snapshot at the next opportunity. By the applier only.
     *
     * @return whether none is being written
     */
    boolean cancel() {
        Cut cut = waiting.get();
        if (cut != null) {
            cancelled = cut.attempt().metadata;
        }
        return cut == null;
    }

    /** Whether the last attempt failed. */
    public boolean hasFailed() {
        return failed;
    }

    /** Completes "node n1 …" if the last attempt failed. */
    public Optional<String> failure() {
        if (!failed || stopping || isLast) {
            return Optional.empty();
        }
        Exception cause = lastFailure;
        return Optional.of(
                cause instanceof SuspectSnapshotException suspicion
                        ? "distrusts its snapshot, so its log grows and its backups carry a warning: "
                                + suspicion.reason()
                        : "can't write a snapshot, so its log grows and its backups fail: "
                                + Objects.requireNonNullElseGet(cause.getMessage(), cause::toString)
                                + "; remove that cause, and it retries with a later command");
    }

    /** Does no I/O. By the applier only, when this writer is ready. */
    public SnapshotAttempt newAttempt(SnapshotMetadata metadata, Executor applier) {
        return new SnapshotAttempt(storage, metadata, applier, () -> isUnwanted(metadata), () -> isLast);
    }

    /** Takes a snapshot to write. By the applier only, when this writer is ready. */
    void submit(Cut cut) {
        waiting.set(cut);
        wakeup.signal();
        if (isClosed) {
            // The node has stopped during the cut, which may have opened a file.
            onClose();
        }
    }

    /** Ends the writing of a snapshot, since the node stops. */
    public void stop() {
        stopping = true;
        settleRequests();
    }

    @Override
    public int doWork() {
        Cut cut = waiting.get();
        if (cut == null) {
            return 0;
        }
        try (StateMachine.Snapshot state = cut.state()) {
            write(state, cut.attempt(), cut.isEarly());
        }
        waiting.set(null);
        settleRequests();
        return 1;
    }

    @Override
    public long idleNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public void onClose() {
        isClosed = true;
        Cut cut = waiting.getAndSet(null);
        if (cut != null) {
            cut.state().close();
            cut.attempt().close();
        }
    }

    private void write(StateMachine.Snapshot state, SnapshotAttempt attempt, boolean isEarly) {
        SnapshotMetadata metadata = attempt.metadata;
        try {
            try (attempt) {
                attempt.watch(() -> {
                    state.writeTo(attempt.open());
                    return null;
                });
                attempt.check();
                withholdIfSuspect(attempt);
                attempt.publish();
            }
        } catch (IOException | UncheckedIOException | StorageException failure) {
            if (!metadata.equals(cancelled)) {
                rest(metadata, failure);
            }
            return;
        } catch (RuntimeException failure) {
            // A serializer may wrap the exception with which its stream was stopped.
            if (isUnwanted(metadata)) {
                return;
            }
            throw failure;
        }
        failed = false;
        retention.snapshotChanged();
        if (isLast) {
            reports.add(new Input.SnapshotTaken(metadata, 1, isEarly));
            retention.deleteSnapshotsExceptBase();
        } else {
            reports.add(new Input.SnapshotTaken(metadata, retention.firstIndexToKeep(metadata.index()), isEarly));
            storage.deleteOlder();
        }
    }

    /** Only a backup that waits gets a suspect snapshot. For all else, the attempt has failed. */
    private void withholdIfSuspect(SnapshotAttempt attempt) throws IOException {
        if (attempt.suspicion().isEmpty()) {
            return;
        }
        SuspectSnapshotException suspicion = attempt.suspicion().get();
        if (suspects.isWanted()) {
            suspects.offer(attempt.openUnpublished(), suspicion.reason()).ifPresent(SnapshotStorage.Source::close);
        }
        throw suspicion;
    }

    private boolean isUnwanted(SnapshotMetadata metadata) {
        return stopping || metadata.equals(cancelled);
    }

    private void rest(SnapshotMetadata metadata, Exception failure) {
        if (!failed && !stopping && !isLast) {
            logger.warn(
                    "no snapshot at index {} could be written, trying again later; the log grows meanwhile",
                    metadata.index(),
                    failure);
        }
        lastFailure = failure;
        failedNanos = clock.nanoTime();
        failed = true;
    }
}
