package io.balsa.raft.internal.storage.store;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The snapshots of a state on disk. A local snapshot is only a marker in an ordinary storage. It says that the store is durable up
 * to its index, or that a received checkpoint of that index is. What is sent and received are checkpoints. Thread-safe.
 */
public final class CheckpointStorage implements SnapshotStorage, Checkpoints {
    /** The start of a marker; the sessions of the group follow. */
    private static final byte[] MARKER = {-1, -1, -1, -1};

    /** How often to ask for a snapshot again, and to check the disk that holds a checkpoint. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    // How long a trial waits for the store's readers. New reads wait behind it, so it takes only a tenth of the time.
    private static final long MIN_LOCK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_LOCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Log logger = Log.ofReplica(CheckpointStorage.class);
    private final SnapshotStorage markers;
    private final StoreDirectory directory;
    private final ManagedStore<?> managed;
    private final CheckpointProblems problems;
    private volatile Node node;
    private volatile long checkpointBytes;
    private volatile long markedStoreBytes;
    private volatile boolean isStopping;

    /** Where the applier is copying the store to, or null. */
    private volatile Path copy;

    /** The trial of a received checkpoint that has found the store in use. */
    private final AtomicReference<Postponed> postponed = new AtomicReference<>();

    private record Postponed(Runnable trial, long dueNanos) {}

    /** The attempt that {@link #work} finishes next. The thread that takes it from here owns it. */
    private final AtomicReference<Begun> begun = new AtomicReference<>();

    /** @param metadata null until its marker is written */
    private record Begun(CheckpointAttempt attempt, SnapshotMetadata metadata) {}

    // Guarded by this.
    private boolean isMaking;
    private List<Request> requestsAtBegin = List.of();
    private final List<Request> requests = new ArrayList<>();
    private final List<Checkpoint> checkpoints = new ArrayList<>();

    private record Request(long minIndex, boolean isBackup, CompletableFuture<Source> source) {
        boolean accepts(Checkpoint checkpoint) {
            return checkpoint.description.metadata().index() >= minIndex;
        }
    }

    /** A checkpoint stays after a failed transfer, so that the next one can resume, until a newer snapshot makes it obsolete. */
    private static final class Checkpoint {
        private final Path files;
        private final CheckpointManifest manifest;
        private final SnapshotDescription description;
        private final long copiedBytes;
        private final List<Source> sources = new ArrayList<>();
        private int readers;
        private boolean isDone;

        Checkpoint(CheckpointAttempt attempt, CheckpointManifest manifest, SnapshotMetadata metadata) {
            this.files = attempt.files();
            this.copiedBytes = attempt.copiedBytes();
            this.manifest = manifest;
            this.description = manifest.describe(metadata);
        }
    }

    // The last local marker that was begun, and the received one that is being written. Guarded by this.
    private SnapshotMetadata writing;
    private SnapshotMetadata marking;

    CheckpointStorage(SnapshotStorage markers, StoreDirectory directory, ManagedStore<?> managed, String wayOut) {
        this.markers = markers;
        this.directory = directory;
        this.managed = managed;
        this.problems = new CheckpointProblems(() -> node.clock().nanoTime(), wayOut);
    }

    @Override
    public void attach(Node newNode) {
        node = newNode;
    }

    @Override
    public void stop() {
        isStopping = true;
    }

    void runOnApplier(Runnable action) {
        node.applier().execute(action);
    }

    CheckpointProblems problems() {
        return problems;
    }

    @Override
    public long openedIndex() {
        return managed.openedIndex();
    }

    @Override
    public boolean isCheckpointing() {
        return problems.isRunning();
    }

    @Override
    public boolean isCopyStalled() {
        return copy != null && problems.isStalled();
    }

    @Override
    public Optional<String> checkpointProblem() {
        return problems.current();
    }

    @Override
    public void rejectedBy(NodeId follower) {
        problems.rejectedBy(follower);
    }

    @Override
    public void accepted() {
        problems.accepted();
    }

    @Override
    public CompletableFuture<Source> request() {
        return request(new Request(markedIndex(), false, new CompletableFuture<>()));
    }

    @Override
    public CompletableFuture<Source> requestBackup(long minIndex) {
        return problems.hung()
                .map(problem -> CompletableFuture.<Source>failedFuture(new StorageException(problem)))
                .orElseGet(() -> request(new Request(minIndex, true, new CompletableFuture<>())));
    }

    private synchronized CompletableFuture<Source> request(Request request) {
        checkpoints.stream()
                .filter(checkpoint -> isCurrent(checkpoint) && request.accepts(checkpoint))
                .findFirst()
                .ifPresentOrElse(checkpoint -> serve(request, checkpoint), () -> requests.add(request));
        node.wakeup().run();
        return request.source();
    }

    private boolean isCurrent(Checkpoint checkpoint) {
        return !checkpoint.isDone && checkpoint.description.metadata().index() >= markedIndex();
    }

    private long markedIndex() {
        return latest().map(marker -> marker.metadata().index()).orElse(0L);
    }

    @Override
    public long checkpointBytes() {
        return checkpointBytes;
    }

    @Override
    public long storeBytes() {
        return markedStoreBytes;
    }

    /** How long until the next attempt is due. An operator's backup does not wait for a backoff. */
    private synchronized long nanosUntilDue() {
        requests.removeIf(request -> request.source().isDone());
        if (isMaking || (requests.isEmpty() && !problems.needsProbe())) {
            return Long.MAX_VALUE;
        }
        return requests.stream().anyMatch(Request::isBackup) ? 0 : problems.nanosUntilRetry();
    }

    /**
     * Begins a checkpoint of the snapshot that the applier is cutting, if one is due.
     *
     * @return whether {@link #proceed} or {@link #abandon} must follow
     */
    boolean begin(DiskState store, byte[] sessions) {
        synchronized (this) {
            if (nanosUntilDue() > 0) {
                return false;
            }
            isMaking = true;
            requestsAtBegin = List.copyOf(requests);
            // None of them is new enough, and the next one needs their space.
            checkpoints.forEach(checkpoint -> checkpoint.isDone = true);
            deleteUnused();
        }
        long storeBytes = DiskSpace.sizeOf(directory.store());
        checkpointBytes = storeBytes;
        problems.began(storeBytes);
        CheckpointAttempt attempt = new CheckpointAttempt(store, directory, sessions, problems);
        copy = attempt.files();
        node.wakeup().run();
        attempt.begin();
        copy = null;
        begun.set(new Begun(attempt, null));
        return true;
    }

    /** Passes the attempt to {@link #work}, as the checkpoint of the snapshot that is being written. */
    synchronized void proceed() {
        begun.updateAndGet(next -> next == null ? null : new Begun(next.attempt(), writing));
        node.wakeup().run();
    }

    /** Drops an attempt that {@link #work} has not taken. Its requests get the next one. */
    void abandon() {
        Begun dropped = begun.getAndSet(null);
        if (dropped != null) {
            dropped.attempt().discard();
            endAttempt();
            node.wakeup().run();
        }
    }

    private synchronized void endAttempt() {
        problems.ended();
        isMaking = false;
    }

    @Override
    public long work() {
        Path growing = copy;
        if (growing != null) {
            problems.copied(DiskSpace.sizeOf(growing));
        }
        Begun next = begun.get();
        if (next != null && next.metadata() != null) {
            managed.readConcurrently(open -> {
                if (begun.compareAndSet(next, null)) {
                    finish(next.attempt(), next.metadata());
                }
            });
        }
        Postponed retry = postponed.get();
        if (retry != null && node.clock().nanoTime() - retry.dueNanos() >= 0) {
            postponed.set(null);
            node.applier().execute(retry.trial());
        }
        boolean holdsCheckpoints = evictIfFull();
        long dueNanos = nanosUntilDue();
        if (dueNanos <= 0) {
            node.takeSnapshot().run();
        }
        return holdsCheckpoints || growing != null || retry != null || dueNanos != Long.MAX_VALUE
                ? POLL_NANOS
                : Long.MAX_VALUE;
    }

    private void finish(CheckpointAttempt attempt, SnapshotMetadata metadata) {
        try {
            CheckpointManifest manifest = attempt.finish(() -> {
                if (isStopping) {
                    throw new InterruptedIOException("the node stops");
                }
            });
            checkpointBytes = DiskSpace.sizeOf(attempt.files());
            add(new Checkpoint(attempt, manifest, metadata));
        } catch (Exception | Error failure) {
            attempt.discard();
            if (!isStopping) {
                managed.requestReopenAfter(failure);
                fail(failure, attempt.isCorrupt());
            }
        }
    }

    private void fail(Throwable failure, boolean isCorrupt) {
        String problem = problems.describe(failure, isCorrupt);
        logger.warn("the member with the store in {}: {}", directory.store(), problem, failure);
        synchronized (this) {
            // A disk without space for a backup is no fault of the member.
            if (!DiskSpace.isShortage(failure)
                    || problems.needsProbe()
                    || !requestsAtBegin.stream().allMatch(Request::isBackup)) {
                problems.failed(problem, isCorrupt);
            }
            endAttempt();
            requestsAtBegin.stream().filter(Request::isBackup).forEach(request -> request.source()
                    .completeExceptionally(new StorageException(problem)));
        }
    }

    private synchronized void add(Checkpoint checkpoint) {
        boolean isProbe = problems.needsProbe();
        problems.succeeded();
        endAttempt();
        checkpoints.add(checkpoint);
        for (Request request : requests) {
            if (request.accepts(checkpoint)) {
                serve(request, checkpoint);
            }
        }
        requests.removeIf(request -> request.source().isDone());
        checkpoint.isDone |= isProbe && checkpoint.readers == 0;
        deleteUnused();
    }

    /** Deletes the checkpoints whose space the log or a store has come to need. Returns whether there was any to check. */
    private boolean evictIfFull() {
        List<Source> evicted = new ArrayList<>();
        synchronized (this) {
            if (checkpoints.isEmpty()) {
                return false;
            }
            for (Checkpoint checkpoint : checkpoints) {
                try {
                    directory.space().require(checkpoint.copiedBytes, 0);
                } catch (IOException full) {
                    checkpoint.isDone = true;
                    evicted.addAll(checkpoint.sources);
                }
            }
            deleteUnused();
        }
        evicted.forEach(Source::close);
        return true;
    }

    private void serve(Request request, Checkpoint checkpoint) {
        checkpoint.readers++;
        Source source = new CheckpointSource(
                checkpoint.files,
                checkpoint.manifest,
                checkpoint.description,
                request.isBackup(),
                wasSent -> closed(checkpoint, wasSent));
        if (request.source().complete(source)) {
            checkpoint.sources.add(source);
        } else {
            source.close();
        }
    }

    private synchronized void closed(Checkpoint checkpoint, boolean wasSent) {
        if (--checkpoint.readers == 0) {
            checkpoint.sources.clear();
        }
        checkpoint.isDone |= wasSent;
        deleteUnused();
    }

    private synchronized void deleteUnused() {
        for (Checkpoint checkpoint : List.copyOf(checkpoints)) {
            if (checkpoint.readers == 0 && !isCurrent(checkpoint)) {
                checkpoints.remove(checkpoint);
                StoreDirectory.deleteQuietly(checkpoint.files);
            }
        }
    }

    @Override
    public Writing write(SnapshotMetadata metadata) {
        synchronized (this) {
            requireDifferent(metadata, marking);
            writing = metadata;
        }
        return markers.write(metadata);
    }

    /** A follower may reach the index of a checkpoint by its log while it receives that. Both markers would be written to one file. */
    private static void requireDifferent(SnapshotMetadata marker, SnapshotMetadata other) {
        if (marker.equals(other)) {
            throw new StorageException("the snapshot at index " + marker.index() + " is both taken and received");
        }
    }

    @Override
    public Receiving receive(SnapshotDescription description) {
        try {
            return new Candidate(description);
        } catch (IOException e) {
            problems.notReceived(e);
            throw DurableFiles.writeFailure("receive a checkpoint for", directory.store(), e);
        }
    }

    /** A received checkpoint gets its marker only after the store has opened it, since the marker lets the node delete its log. */
    private final class Candidate implements Incoming {
        private final SnapshotMetadata metadata;
        private final CheckpointReceiving files;
        private final CompletableFuture<Boolean> isValid = new CompletableFuture<>();

        Candidate(SnapshotDescription description) throws IOException {
            metadata = description.metadata();
            files = new CheckpointReceiving(directory, description, sessions -> mark(metadata, sessions));
        }

        @Override
        public long nextOffset() {
            return files.nextOffset();
        }

        @Override
        public void store(byte[] data) throws IOException {
            files.store(data);
        }

        @Override
        public CompletableFuture<Boolean> validate() throws IOException {
            Path staged = files.stage();
            node.applier().execute(() -> managed.verifyCheckpoint(staged)
                    .ifPresentOrElse(failure -> reject(staged, failure), () -> tryToOpen(staged, MIN_LOCK_NANOS)));
            return isValid;
        }

        private void tryToOpen(Path staged, long lockNanos) {
            try {
                managed.tryCheckpoint(staged, metadata, lockNanos)
                        .ifPresentOrElse(failure -> reject(staged, failure), () -> isValid.complete(true));
            } catch (TimeoutException inUse) {
                logger.info("the leader's checkpoint at index {} waits: {}", metadata.index(), inUse.getMessage());
                postponed.set(new Postponed(
                        () -> tryToOpen(staged, Math.min(MAX_LOCK_NANOS, 2 * lockNanos)),
                        node.clock().nanoTime() + 9 * lockNanos));
                node.wakeup().run();
            }
        }

        private void reject(Path staged, Throwable failure) {
            logger.warn(
                    "the leader's checkpoint at index {} is rejected, and the store in {} is kept",
                    metadata.index(),
                    directory.store(),
                    failure);
            problems.notReceived(failure);
            StoreDirectory.deleteQuietly(staged);
            isValid.complete(false);
        }

        @Override
        public boolean publish() throws IOException {
            return files.publish();
        }

        @Override
        public void close() {
            files.close();
        }
    }

    /** Skips the start of a marker. Returns false, and consumes nothing, if the snapshot begins otherwise. */
    public static boolean skipMarker(BufferedInputStream snapshot) throws IOException {
        boolean isMarker = FormerLog.startsWith(snapshot, MARKER);
        if (isMarker) {
            snapshot.skipNBytes(MARKER.length);
        }
        return isMarker;
    }

    static byte[] markerWith(byte[] sessions) {
        return ByteBuffer.allocate(MARKER.length + sessions.length)
                .put(MARKER)
                .put(sessions)
                .array();
    }

    /** From here on, a restart installs the received checkpoint. */
    private void mark(SnapshotMetadata metadata, byte[] sessions) {
        synchronized (this) {
            requireDifferent(metadata, writing);
            marking = metadata;
        }
        try (Writing marker = markers.write(metadata)) {
            marker.output().write(markerWith(sessions));
            marker.publish();
        } catch (IOException e) {
            throw DurableFiles.writeFailure("mark a checkpoint for", directory.store(), e);
        } finally {
            synchronized (this) {
                marking = null;
            }
        }
    }

    /** A marker is of no use to another server. */
    @Override
    public Optional<Source> open(SnapshotDescription description) {
        return Optional.empty();
    }

    @Override
    public void deleteOlder() {
        markers.deleteOlder();
        markedStoreBytes = DiskSpace.sizeOf(directory.store());
        deleteUnused();
    }

    @Override
    public void discard(SnapshotDescription description) {
        markers.discard(description);
        synchronized (this) {
            checkpoints.forEach(checkpoint -> checkpoint.isDone |= checkpoint.description.equals(description));
            deleteUnused();
        }
    }

    @Override
    public Optional<SnapshotDescription> latest() {
        return markers.latest();
    }

    @Override
    public Optional<SnapshotDescription> before(SnapshotDescription newer) {
        return markers.before(newer);
    }

    @Override
    public InputStream read(SnapshotDescription description) throws IOException {
        return markers.read(description);
    }

    @Override
    public List<String> discarded() {
        return markers.discarded();
    }

    @Override
    public long discardedIndex() {
        return markers.discardedIndex();
    }

    @Override
    public String where() {
        return markers.where();
    }

    @Override
    public void close() {
        markers.close();
        managed.close();
    }
}
