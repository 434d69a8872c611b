package io.balsa.raft.internal.group.trial;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.internal.state.hosted.SnapshotTarget;
import io.balsa.raft.port.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether a snapshot of one replica's layered state may be published, and so replace the log and reach
 * followers and backups. It is read back if a second copy fits in the heap. Otherwise it passes, unless an earlier
 * trial has failed. Only a trial of the same or a later entry clears that failure, since a replay also passes the
 * states before the fault.
 *
 * <p>The node writes one snapshot at a time, and {@link #check} runs on its writer. Any thread may call the rest.
 */
public final class SnapshotTrials implements AutoCloseable {
    /** Nothing signals that a snapshot is no longer wanted. Hundreds of groups may wait at once. */
    private static final Duration POLL = Duration.ofMillis(100);

    /** A trial is overdue after this time, plus {@link #OVERDUE_PER_WRITE} times as long as the write took. */
    private static final Duration MIN_OVERDUE = Duration.ofSeconds(10);

    private static final int OVERDUE_PER_WRITE = 20;

    /** A member that closes begins a trial only if it has this many times as long as the write took, and a second. */
    private static final int CLOSING_PER_WRITE = 4;

    /** Commands then wait for snapshots that are rejected for at most a twentieth of the time. */
    private static final int BACKOFF_PER_WRITE = 20;

    /** The writer's own backoff of 10 s covers shorter ones. */
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(10);

    private final Log logger = Log.ofReplica(SnapshotTrials.class);
    private final String name;
    private final String threadName;
    private final Optional<Path> file;
    private final boolean isEncrypted;
    private final TrialBudget budget;
    private final Clock clock;

    // Written by the writer only.
    private volatile Optional<FailedTrial> failed;
    private volatile Optional<Rejection> rejection = Optional.empty();
    private volatile boolean isOverdue;

    // Used by the writer only.
    private boolean isSaved;
    private boolean hasLoggedSkip;

    private record Rejection(IOException cause, long retryNanos) {}

    /**
     * A snapshot that was cut.
     *
     * @param index its last entry
     * @param offset where the layer's bytes begin in it
     * @param writeNanos how long commands waited for it
     * @param closeNanos what is left of the time for the snapshot of a member that closes
     */
    public record Cut(WrittenSnapshot written, long index, long offset, long writeNanos, LongSupplier closeNanos) {}

    /**
     * Describes the member.
     *
     * @param id the member in the names of threads
     * @param name the member in messages
     * @param directory its data directory, if it has one
     */
    public record Settings(NodeId id, String name, Optional<Path> directory, boolean isEncrypted) {}

    public SnapshotTrials(Settings settings, TrialBudget budget, Clock clock) {
        this.name = settings.name();
        this.threadName = "balsa-trial-" + settings.id();
        this.file = settings.directory().map(data -> data.resolve(FailedTrial.FILE));
        this.isEncrypted = settings.isEncrypted();
        this.budget = budget;
        this.clock = clock;
        this.failed = file.flatMap(FailedTrial::load);
        this.isSaved = failed.isPresent();
        budget.add(this);
    }

    /** Counts a restored state by the size of its snapshot, until the next one brings an estimate of its heap. */
    public void restored(long snapshotBytes) {
        budget.resize(this, snapshotBytes);
    }

    /** The entry whose trial has failed. A replay repeats it there, where the copy is known to have fit. */
    public Optional<Long> failedIndex() {
        return failed.map(FailedTrial::index);
    }

    /** Why the last snapshot was rejected, if it is too early to make commands wait for the next attempt. */
    public Optional<IOException> backoff() {
        return rejection
                .filter(last -> clock.nanoTime() - last.retryNanos() < 0)
                .map(Rejection::cause);
    }

    /** Completes "node n1 …". */
    public Optional<String> warning() {
        if (isOverdue) {
            return Optional.of("is slow to read its snapshot back, so its log grows and its backups wait;"
                    + " a thread dump shows why, in " + threadName);
        }
        return failed.map(last -> "keeps its log, since " + describe(last)
                + "; remove that cause, and it retries with the next snapshot");
    }

    /** Returns if the snapshot may be published, and throws the reason otherwise. */
    public void check(Cut cut, SnapshotTarget target) throws IOException {
        long copyBytes = cut.written().heapBytes();
        budget.resize(this, copyBytes);
        ReadBack.Outcome outcome;
        try {
            if (!budget.fitsBesideStates(copyBytes)) {
                outcome = new ReadBack.NoHeap();
            } else if (acquire(cut, target)) {
                outcome = run(cut, target);
            } else {
                requireNoFailure(cut, "There is no time for another trial");
                logger.info("{} has no time to read back its snapshot on close, and keeps its log", name);
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the snapshot's thread was interrupted", e);
        }
        switch (outcome) {
            case ReadBack.Exact _ -> passed(cut.index());
            case ReadBack.Failed(Throwable cause) -> throw failed(cut, cause);
            case ReadBack.NoHeap _ -> skipped(cut);
            case ReadBack.NoInput(IOException cause) -> throw cause;
        }
    }

    /** The snapshot on close deletes no log, so it is worth more without a trial than not at all. */
    private static boolean hasTime(Cut cut, SnapshotTarget target) {
        return !target.isLast()
                || cut.closeNanos().getAsLong() > CLOSING_PER_WRITE * cut.writeNanos() + TimeUnit.SECONDS.toNanos(1);
    }

    private boolean acquire(Cut cut, SnapshotTarget target) throws IOException, InterruptedException {
        while (hasTime(cut, target)) {
            requireWanted(target);
            if (budget.permit.tryAcquire(POLL.toNanos(), TimeUnit.NANOSECONDS)) {
                return true;
            }
        }
        return false;
    }

    /** Releases the permit at the end, or once the trial is overdue, so that the logs of other groups stay bounded. */
    private ReadBack.Outcome run(Cut cut, SnapshotTarget target) throws IOException, InterruptedException {
        try (InputStream snapshot = target.readBack()) {
            if (!budget.fits(cut.written().heapBytes())) {
                return new ReadBack.NoHeap();
            }
            snapshot.skipNBytes(cut.offset());
            long overdueNanos = clock.nanoTime() + MIN_OVERDUE.toNanos() + OVERDUE_PER_WRITE * cut.writeNanos();
            long reserveBytes = budget.reserveFor(cut.written().heapBytes());
            ReadBack trial = ReadBack.start(cut.written(), snapshot, reserveBytes, threadName);
            while (true) {
                Optional<ReadBack.Outcome> outcome = trial.await(POLL);
                if (outcome.isPresent()) {
                    return outcome.get();
                }
                requireWanted(target);
                if (!isOverdue && clock.nanoTime() - overdueNanos >= 0) {
                    isOverdue = true;
                    budget.permit.release();
                }
            }
        } catch (OutOfMemoryError | InternalError failure) {
            if (!FullHeap.caused(failure)) {
                throw failure;
            }
            FullHeap.outlast(failure);
            return new ReadBack.NoHeap();
        } finally {
            if (!isOverdue) {
                budget.permit.release();
            }
            isOverdue = false;
        }
    }

    private static void requireWanted(SnapshotTarget target) throws InterruptedIOException {
        if (target.isUnwanted()) {
            throw new InterruptedIOException("the snapshot is no longer needed");
        }
    }

    private void passed(long index) throws IOException {
        hasLoggedSkip = false;
        if (failed.filter(last -> last.index() <= index).isPresent()) {
            if (file.isPresent()) {
                FailedTrial.delete(file.get());
            }
            failed = Optional.empty();
        }
    }

    private IOException failed(Cut cut, Throwable cause) {
        String text = StateLayerException.describe(cause);
        failed = Optional.of(new FailedTrial(Math.max(cut.index(), failedIndex().orElse(0L)), text));
        isSaved = false;
        save();
        return reject(cut, new IOException("the log is kept, since the state can't be read back: " + text, cause));
    }

    /** A failure is logged, and the next snapshot tries again. */
    private void save() {
        try {
            if (file.isPresent()) {
                failed.orElseThrow().save(file.get(), isEncrypted);
                isSaved = true;
            }
        } catch (IOException | RuntimeException failure) {
            logger.warn("{} can't record its failed trial, so a restart would forget it", name, failure);
        }
    }

    private void skipped(Cut cut) throws IOException {
        long copyBytes = cut.written().heapBytes();
        String needs = "a second copy of about " + mebibytes(copyBytes) + " MiB does not fit in the heap";
        long neededBytes = budget.heapFor(copyBytes);
        String heap = budget.fits(copyBytes) ? "a larger heap" : "a heap of " + mebibytes(neededBytes) + " MiB or more";
        String accept = file.map(path -> "delete " + path).orElse("restart this member");
        requireNoFailure(
                cut,
                "It can't repeat that trial, since " + needs + ". Once the cause is removed, start this member with "
                        + heap + ". Or, to accept snapshots without a trial, " + accept);
        if (budget.exceedsHeap(copyBytes)) {
            logger.warn(
                    "{} may need a heap of over {} MiB to restart, since a restore copies small values that its state"
                            + " shares; give it that heap, or hold those values in an object of a class",
                    name,
                    mebibytes(copyBytes));
        } else if (!hasLoggedSkip) {
            hasLoggedSkip = true;
            logger.info("{} does not read its snapshot back, since {}; that needs {}", name, needs, heap);
        }
    }

    private void requireNoFailure(Cut cut, String obstacle) throws IOException {
        if (failed.isPresent() && isSaved && Files.notExists(file.orElseThrow())) {
            // The operator has accepted the risk.
            failed = Optional.empty();
        } else if (failed.isPresent()) {
            if (!isSaved) {
                save();
            }
            throw reject(cut, new IOException("the log is kept, since " + describe(failed.get()) + ". " + obstacle));
        }
    }

    private IOException reject(Cut cut, IOException cause) {
        long backoffNanos = BACKOFF_PER_WRITE * cut.writeNanos();
        rejection = backoffNanos > MIN_BACKOFF.toNanos()
                ? Optional.of(new Rejection(cause, clock.nanoTime() + backoffNanos))
                : Optional.empty();
        return cause;
    }

    private static String describe(FailedTrial trial) {
        return "its snapshot at index " + trial.index() + " could not be read back: " + trial.cause();
    }

    private static long mebibytes(long bytes) {
        return Math.ceilDiv(bytes, 1 << 20);
    }

    /** Stops counting this state. */
    @Override
    public void close() {
        budget.remove(this);
    }
}
