package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.Checkpoints;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Answers clients that save a snapshot as a backup, one part after the other. If the latest snapshot lacks entries that were committed
 * before the first request, a new one is taken. A snapshot stays on the disk until its clients have all of it, or a minute has passed
 * without a request for it. Runs in the turns of {@link SnapshotTransfer}, within the same limit of bytes a second.
 */
public final class SnapshotParts {
    /** Each open snapshot may be one that the node would delete otherwise. */
    static final int MAX_OPEN = 4;

    /** Chunks get smaller when many clients read, but not smaller than this. */
    static final int MIN_PART_BYTES = 8 << 10;

    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How often to look whether a new snapshot is written. */
    static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** {@link SnapshotWriter} rests for 10 s after a failure. So a request that waited for longer has seen a failed attempt of its own. */
    static final long GIVE_UP_NANOS = TimeUnit.SECONDS.toNanos(12);

    private final Log logger = Log.ofReplica(SnapshotParts.class);
    private final SnapshotStorage storage;
    private final Clock clock;
    private final int partBytes;
    private final long maxInFlightBytes;
    private final RateLimit rateLimit;
    private final FreshSnapshots fresh;
    private final Queue<SnapshotPartRead> arrived = new ConcurrentLinkedQueue<>();
    private final Queue<SnapshotPartRead> waitForSnapshot = new ArrayDeque<>();
    private final Map<Long, Opened> open = new TreeMap<>();

    /** The checkpoint of a state on disk that {@link #waitForSnapshot} waits for; null if none is requested. */
    private CompletableFuture<SnapshotStorage.Source> requested;

    /** When {@link #waitForSnapshot} was looked at last. */
    private long lookedNanos;

    /** A snapshot that clients read. */
    private static final class Opened {
        private final SnapshotStorage.Source source;
        private int readers;
        private long usedNanos;

        Opened(SnapshotStorage.Source source) {
            this.source = source;
        }
    }

    /** Takes snapshots of the present state. */
    public interface FreshSnapshots {
        /** Takes one, unless one is being written or the last attempt failed a moment ago. */
        void take();

        /** Whether the last attempt failed. */
        boolean haveFailed();

        /** Where a snapshot of {@link #take} arrives if it is suspect, and so is not published. */
        default Optional<SuspectSnapshots> suspects() {
            return Optional.empty();
        }
    }

    /** @param maxInFlightBytes the size of one chunk for each client, together */
    SnapshotParts(
            SnapshotStorage storage,
            Clock clock,
            int partBytes,
            long maxInFlightBytes,
            RateLimit rateLimit,
            FreshSnapshots fresh) {
        this.storage = storage;
        this.clock = clock;
        this.partBytes = partBytes;
        this.maxInFlightBytes = maxInFlightBytes;
        this.rateLimit = rateLimit;
        this.fresh = fresh;
        this.lookedNanos = clock.nanoTime();
    }

    /** Adds a request. From any thread; the caller signals the task. */
    void add(SnapshotPartRead request) {
        arrived.offer(request);
    }

    /** Answers at most one request with data, as the rate allows. */
    int doWork() {
        int work = closeUnused();
        if (!waitForSnapshot.isEmpty() && clock.nanoTime() - lookedNanos >= LOOK_NANOS) {
            lookedNanos = clock.nanoTime();
            for (int i = waitForSnapshot.size(); i > 0; i--) {
                work += begin(waitForSnapshot.remove());
            }
            if (waitForSnapshot.isEmpty()) {
                withdrawRequest();
            }
        }
        if (!arrived.isEmpty() && rateLimit.nanosUntilFree(clock.nanoTime()) <= 0) {
            SnapshotPartRead request = arrived.remove();
            if (request.part().index() == 0) {
                begin(request);
            } else {
                goOn(request);
            }
            work++;
        }
        return work;
    }

    private int begin(SnapshotPartRead request) {
        Optional<SnapshotDescription> latest = storage instanceof Checkpoints checkpoints
                ? checkpointFor(request, checkpoints)
                : storage.latest()
                        .filter(there -> there.metadata().index() >= request.minIndex())
                        .or(() -> suspectFor(request));
        if (latest.isPresent()) {
            read(request, latest.get());
            return 1;
        }
        if (request.isAnswered()) {
            return 1;
        }
        if (fresh.haveFailed() && request.waitedNanos(clock.nanoTime()) > GIVE_UP_NANOS) {
            request.answer(new ClientResponse.Unavailable(
                    "this node can't write a snapshot; its log says why. Save the backup from another node"));
            return 1;
        }
        if (!(storage instanceof Checkpoints)) {
            fresh.suspects().ifPresent(SuspectSnapshots::request);
            fresh.take();
        }
        waitForSnapshot.add(request);
        return 0;
    }

    /** An open snapshot that is new enough, although none is published. */
    private Optional<SnapshotDescription> suspectFor(SnapshotPartRead request) {
        fresh.suspects().flatMap(SuspectSnapshots::poll).map(Opened::new).ifPresent(made -> {
            long index = made.source.description().metadata().index();
            made.usedNanos = clock.nanoTime();
            if (index < request.minIndex()) {
                close(made);
            } else if (!open.containsKey(index) && open.size() >= MAX_OPEN) {
                close(made);
                answerTooMany(request);
            } else if (open.putIfAbsent(index, made) != null) {
                close(made);
            }
        });
        return openFor(request);
    }

    private Optional<SnapshotDescription> openFor(SnapshotPartRead request) {
        return open.values().stream()
                .map(opened -> opened.source.description())
                .filter(snapshot -> snapshot.metadata().index() >= request.minIndex())
                .findFirst();
    }

    /** An open checkpoint that is new enough. If there is none, it requests one. */
    private Optional<SnapshotDescription> checkpointFor(SnapshotPartRead request, Checkpoints checkpoints) {
        Optional<SnapshotDescription> usable = openFor(request);
        if (usable.isPresent() || request.isAnswered()) {
            return usable;
        }
        if (open.size() >= MAX_OPEN) {
            answerTooMany(request);
            return usable;
        }
        if (requested == null) {
            requested = checkpoints.requestBackup(request.minIndex());
        }
        if (!requested.isDone()) {
            return usable;
        }
        if (requested.isCompletedExceptionally()) {
            ClientResponse failed = requested
                    .handle((none, failure) -> new ClientResponse.Unavailable(failure.getMessage()))
                    .join();
            requested = null;
            request.answer(failed);
            waitForSnapshot.forEach(waiting -> waiting.answer(failed));
            return usable;
        }
        Opened made = new Opened(requested.join());
        requested = null;
        made.usedNanos = clock.nanoTime();
        if (open.putIfAbsent(made.source.description().metadata().index(), made) != null) {
            close(made);
        }
        return checkpointFor(request, checkpoints);
    }

    private void withdrawRequest() {
        if (requested != null && !requested.cancel(false) && !requested.isCompletedExceptionally()) {
            close(new Opened(requested.join()));
        }
        requested = null;
        fresh.suspects().flatMap(SuspectSnapshots::take).map(Opened::new).ifPresent(this::close);
    }

    private void goOn(SnapshotPartRead request) {
        long index = request.part().index();
        Optional<SnapshotDescription> wanted = Optional.ofNullable(open.get(index))
                .map(opened -> opened.source.description())
                .or(() -> storage.latest()
                        .filter(latest -> latest.metadata().index() == index && !(storage instanceof Checkpoints)));
        if (wanted.isPresent()) {
            read(request, wanted.get());
        } else {
            answerGone(request);
        }
    }

    private void read(SnapshotPartRead request, SnapshotDescription snapshot) {
        long index = snapshot.metadata().index();
        if (!open.containsKey(index) && open.size() >= MAX_OPEN) {
            answerTooMany(request);
            return;
        }
        if (request.part().offset() > snapshot.sizeBytes()) {
            request.answer(new ClientResponse.Invalid("the snapshot has only " + snapshot.sizeBytes() + " bytes"));
            return;
        }
        try {
            Opened opened = open.get(index);
            if (opened == null) {
                Optional<SnapshotStorage.Source> source = storage.open(snapshot);
                if (source.isEmpty()) {
                    replaced(request);
                    return;
                }
                opened = new Opened(source.get());
                open.put(index, opened);
            }
            long now = clock.nanoTime();
            byte[] data = opened.source.read(request.part().offset(), nextPartBytes());
            opened.usedNanos = now;
            rateLimit.take(data.length, now);
            countReaders(request.part(), opened, data.length);
            request.answer(new ClientResponse.SnapshotPart(
                    index, opened.source.description().sizeBytes(), data));
        } catch (IOException | StorageException failure) {
            logger.warn("the snapshot at index {} can't be read for a backup", index, failure);
            close(open.remove(index));
            request.answer(new ClientResponse.Unavailable("this node can't read its snapshot: " + failure.getMessage()
                    + "; save the backup from another node"));
        }
    }

    /** Each client has one chunk in the reserve for responses, and all of them may stall. A client that has not begun yet counts too. */
    private int nextPartBytes() {
        long clients = 1L + readers() + waitForSnapshot.size();
        for (SnapshotPartRead request : arrived) {
            clients += request.part().index() == 0 ? 1 : 0;
        }
        return (int) Math.min(partBytes, Math.max(MIN_PART_BYTES, maxInFlightBytes / clients));
    }

    private int readers() {
        return open.values().stream().mapToInt(opened -> opened.readers).sum();
    }

    /** An estimate of the bytes that are on their way to clients. */
    long inFlightBytes() {
        return open.isEmpty() ? 0 : (long) readers() * nextPartBytes();
    }

    /** Closes the snapshot when its last reader has the last part. */
    private void countReaders(ClientRequest.SnapshotPart part, Opened opened, int bytes) {
        SnapshotDescription snapshot = opened.source.description();
        // A client that paused for a minute continues with a snapshot that was closed and is still the latest one.
        if (part.index() == 0 || opened.readers == 0) {
            opened.readers++;
        }
        if (part.offset() + bytes == snapshot.sizeBytes()) {
            opened.readers--;
        }
        if (opened.readers == 0) {
            close(open.remove(snapshot.metadata().index()));
        }
    }

    /** The snapshot writer has replaced the latest snapshot by a newer one, just before it was opened here. */
    private void replaced(SnapshotPartRead request) {
        if (request.part().index() == 0) {
            waitForSnapshot.add(request);
        } else {
            answerGone(request);
        }
    }

    private static void answerTooMany(SnapshotPartRead request) {
        request.answer(new ClientResponse.Unavailable("this node sends " + MAX_OPEN
                + " backups already, each of another snapshot; a retry can succeed when one has finished"));
    }

    private static void answerGone(SnapshotPartRead request) {
        request.answer(new ClientResponse.Unavailable("this node no longer has the snapshot at index "
                + request.part().index() + "; save the backup again"));
    }

    private int closeUnused() {
        int closed = 0;
        Iterator<Opened> all = open.values().iterator();
        while (all.hasNext()) {
            Opened opened = all.next();
            if (clock.nanoTime() - opened.usedNanos >= KEPT_NANOS) {
                all.remove();
                close(opened);
                closed++;
            }
        }
        return closed;
    }

    private void close(Opened opened) {
        if (opened == null) {
            return;
        }
        try {
            opened.source.close();
        } catch (StorageException failure) {
            logger.warn("a snapshot that was read for a backup can't be closed", failure);
        }
    }

    long idleNanos() {
        long now = clock.nanoTime();
        long idle = waitForSnapshot.isEmpty() ? Long.MAX_VALUE : lookedNanos + LOOK_NANOS - now;
        if (!arrived.isEmpty()) {
            idle = Math.min(idle, rateLimit.nanosUntilFree(now));
        }
        for (Opened opened : open.values()) {
            idle = Math.min(idle, opened.usedNanos + KEPT_NANOS - now);
        }
        return idle;
    }

    /** The unanswered requests are answered by their table. */
    void close() {
        withdrawRequest();
        open.values().forEach(this::close);
        open.clear();
    }
}
