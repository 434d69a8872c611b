package io.balsa.raft.storage;

import io.balsa.raft.core.SnapshotDescription;
import io.balsa.raft.core.SnapshotMetadata;
import io.balsa.raft.hosted.Checkpoints;
import io.balsa.raft.port.SnapshotStorage;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.Flushable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The snapshots of a state on disk. A local snapshot is only a marker in an ordinary storage. It says that the store is durable up
 * to its index, or that a received checkpoint of that index is. What is sent and received are checkpoints. Thread-safe.
 */
final class CheckpointStorage implements SnapshotStorage, Checkpoints {
    /** The start of a marker; the sessions of the group follow. */
    private static final byte[] MARKER = {-1, -1, -1, -1};

    private final SnapshotStorage markers;
    private final StoreDirectory directory;
    private final Runnable closeStore;
    private volatile long checkpointBytes;

    // Guarded by this.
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
        private int readers;
        private boolean isDone;

        Checkpoint(Path files, CheckpointManifest manifest, SnapshotMetadata metadata) {
            this.files = files;
            this.manifest = manifest;
            this.description = manifest.describe(metadata);
        }
    }

    // The last local marker that was begun, and the received one that is being written. Guarded by this.
    private SnapshotMetadata writing;
    private SnapshotMetadata marking;

    CheckpointStorage(SnapshotStorage markers, StoreDirectory directory, Runnable closeStore) {
        this.markers = markers;
        this.directory = directory;
        this.closeStore = closeStore;
    }

    @Override
    public CompletableFuture<Source> request() {
        return request(new Request(0, false, new CompletableFuture<>()));
    }

    @Override
    public CompletableFuture<Source> requestBackup(long minIndex) {
        return request(new Request(minIndex, true, new CompletableFuture<>()));
    }

    private synchronized CompletableFuture<Source> request(Request request) {
        checkpoints.stream()
                .filter(checkpoint -> isCurrent(checkpoint) && request.accepts(checkpoint))
                .findFirst()
                .ifPresentOrElse(checkpoint -> serve(request, checkpoint), () -> requests.add(request));
        return request.source();
    }

    private boolean isCurrent(Checkpoint checkpoint) {
        return !checkpoint.isDone
                && checkpoint.description.metadata().index()
                        >= latest().map(marker -> marker.metadata().index()).orElse(0L);
    }

    /** Whether a follower or a backup waits for a checkpoint. */
    synchronized boolean isRequested() {
        requests.removeIf(request -> request.source().isDone());
        return !requests.isEmpty();
    }

    @Override
    public long checkpointBytes() {
        return checkpointBytes;
    }

    /**
     * Checksums and takes over the checkpoint of the snapshot that is being written.
     *
     * @param progress see {@link CheckpointManifest#of}
     */
    void offer(Path files, byte[] sessions, Flushable progress) throws IOException {
        long bytes = 0;
        for (Path path : StoreDirectory.walk(files)) {
            bytes += Files.isRegularFile(path) ? Files.size(path) : 0;
        }
        checkpointBytes = bytes;
        add(files, CheckpointManifest.of(files, sessions, progress));
    }

    private synchronized void add(Path files, CheckpointManifest manifest) {
        Checkpoint checkpoint = new Checkpoint(files, manifest, writing);
        checkpoints.add(checkpoint);
        for (Request request : requests) {
            if (request.accepts(checkpoint)) {
                serve(request, checkpoint);
            }
        }
        requests.removeIf(request -> request.source().isDone());
    }

    private void serve(Request request, Checkpoint checkpoint) {
        checkpoint.readers++;
        Source source = new CheckpointSource(
                checkpoint.files,
                checkpoint.manifest,
                checkpoint.description,
                request.isBackup(),
                wasSent -> closed(checkpoint, wasSent));
        if (!request.source().complete(source)) {
            source.close();
        }
    }

    private synchronized void closed(Checkpoint checkpoint, boolean wasSent) {
        checkpoint.readers--;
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
            return new CheckpointReceiving(directory, description, sessions -> mark(description.metadata(), sessions));
        } catch (IOException e) {
            throw DurableFiles.writeFailure("receive a checkpoint for", directory.store(), e);
        }
    }

    /** Skips the start of a marker. Returns false, and consumes nothing, if the snapshot begins otherwise. */
    static boolean skipMarker(BufferedInputStream snapshot) throws IOException {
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
        closeStore.run();
    }
}
