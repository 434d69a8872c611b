package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.port.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * The log on disk that holds the records of many groups. Each record is the payload of one entry. Appended records wait in
 * memory, where they can be read, until a thread syncs: then the records of all groups are written and synced together.
 * Thread-safe.
 *
 * <p>A failed write or sync is final for all groups, because the content of the disk is then unknown.
 */
final class Journal implements AutoCloseable {
    /**
     * At this many unwritten bytes, {@link #relieve} writes them, and waits if another thread is using the disk. So under
     * load, a disk that hangs blocks all groups of the journal, and other servers elect leaders for them.
     */
    static final int MAX_PENDING_BYTES = 8 << 20;

    /** All entries have this term. The terms of the groups are in the records. */
    private static final long TERM = 1;

    private final LogStorage log;
    private final String where;

    /** Held by the thread that uses the log on disk. Taken before any other lock. */
    private final ReentrantLock disk = new ReentrantLock();

    /** Readers hold the read lock, so that truncation does not delete the entries that they read. */
    private final ReentrantReadWriteLock places = new ReentrantReadWriteLock();

    private final JournalSize size;
    // Guarded by this. Records that wait to be written, and before them those that are being written.
    private List<LogEntry> pending = new ArrayList<>();
    private List<LogEntry> writing = List.of();
    private long pendingBytes;

    private volatile long lastIndex;
    private volatile long durableIndex;
    private volatile boolean hasIdleWork;
    private volatile StorageException failure;
    private volatile boolean closed;

    /**
     * @param log closed by the journal; all its entries are durable
     * @param where the path, for messages
     * @param size the size of these entries
     */
    Journal(LogStorage log, String where, JournalSize size) {
        this.log = log;
        this.where = where;
        this.size = size;
        this.lastIndex = log.lastIndex();
        this.durableIndex = lastIndex;
    }

    /** The size of a record in the journal, including the overhead of its entry. */
    static int lengthOf(int recordBytes) {
        return EntryBytes.OVERHEAD_BYTES + recordBytes;
    }

    /** The path, for messages. */
    String where() {
        return where;
    }

    /** The index of the first entry. */
    long firstIndex() {
        return log.firstIndex();
    }

    /** The index of the last entry that was appended. */
    long lastIndex() {
        return lastIndex;
    }

    /** The last entry that is durable. */
    long durableIndex() {
        return durableIndex;
    }

    /** The bytes of the entries from an index on. The padding after a sync counts, since it may be many times the size of the entries. */
    long bytesFrom(long index) {
        long onDisk = log instanceof HasSegments ? log.sizeInBytes(index, log.lastIndex()) : 0;
        synchronized (this) {
            return Math.max(onDisk, size.from(index));
        }
    }

    /**
     * Appends a record without waiting for the disk. The record is durable when {@link #durableIndex} reaches its index.
     *
     * @return its index
     */
    synchronized long append(byte[] payload) {
        checkUsable();
        LogEntry entry = new LogEntry(lastIndex + 1, TERM, EntryType.COMMAND, 0, payload);
        pending.add(entry);
        int bytes = lengthOf(payload.length);
        pendingBytes += bytes;
        size.append(entry.index(), bytes);
        lastIndex = entry.index();
        return entry.index();
    }

    /** Limits the memory of unwritten records. Call it after appends, without holding a lock. */
    void relieve() {
        if (pendingBytes() >= MAX_PENDING_BYTES) {
            disk.lock();
            try {
                // Another thread may have written them while this one waited for the lock.
                if (pendingBytes() >= MAX_PENDING_BYTES) {
                    write();
                }
            } finally {
                disk.unlock();
            }
        }
    }

    private synchronized long pendingBytes() {
        return pendingBytes;
    }

    /**
     * Makes the entries up to an index durable, together with all others that were appended. Returns at once if the sync of
     * another thread has covered them.
     */
    void sync(long upTo) {
        checkUsable();
        if (durableIndex >= upTo) {
            return;
        }
        disk.lock();
        try {
            if (durableIndex < upTo) {
                syncAll();
            }
        } finally {
            disk.unlock();
        }
    }

    /** Runs an action with the disk lock, and waits for the lock. */
    void atDisk(Runnable action) {
        disk.lock();
        try {
            guarded(action);
        } finally {
            disk.unlock();
        }
    }

    /** Runs an action with the disk lock. Does nothing if another thread holds the lock. */
    void atDiskIfFree(Runnable action) {
        if (disk.tryLock()) {
            try {
                guarded(action);
            } finally {
                disk.unlock();
            }
        }
    }

    /** Writes and syncs all appended records. The caller holds the disk lock. */
    void syncAll() {
        long covered = write();
        guarded(log::sync);
        durableIndex = covered;
        hasIdleWork = log.hasIdleWork();
    }

    /**
     * Writes all appended records. The caller holds the disk lock.
     *
     * @return the index of the last entry that was written
     */
    private long write() {
        List<LogEntry> batch;
        synchronized (this) {
            batch = pending;
            writing = batch;
            pending = new ArrayList<>();
            pendingBytes = 0;
        }
        if (!batch.isEmpty()) {
            guarded(() -> log.append(batch));
            synchronized (this) {
                writing = List.of();
            }
        }
        return log.lastIndex();
    }

    /** Whether the log on disk has idle work. */
    boolean hasIdleWork() {
        return hasIdleWork;
    }

    /** Does the idle work of the log on disk. The caller holds the disk lock. */
    void idle() {
        guarded(log::idle);
        hasIdleWork = log.hasIdleWork();
    }

    /** Makes the next record begin a segment. The caller holds the disk lock. */
    void endSegment() {
        write();
        if (log instanceof HasSegments segments) {
            segments.endSegment();
        }
    }

    /** Deletes whole segments below an index. The caller holds the disk lock, and all entries are durable. */
    void truncatePrefix(long firstIndexToKeep) {
        places.writeLock().lock();
        try {
            guarded(() -> log.truncatePrefix(firstIndexToKeep));
        } finally {
            places.writeLock().unlock();
        }
        synchronized (this) {
            size.forgetBelow(log.firstIndex());
        }
    }

    /** Runs an action during which no entry is deleted. */
    <T> T withPlacesKept(Supplier<T> action) {
        places.readLock().lock();
        try {
            return action.get();
        } finally {
            places.readLock().unlock();
        }
    }

    /** The record of an entry, from memory or from the disk. */
    byte[] payloadAt(long index) {
        byte[] waiting = waitingAt(index);
        return waiting != null
                ? waiting
                : log.read(index, index, Long.MAX_VALUE).get(0).payload();
    }

    private synchronized byte[] waitingAt(long index) {
        byte[] found = in(writing, index);
        return found != null ? found : in(pending, index);
    }

    private static byte[] in(List<LogEntry> entries, long index) {
        if (entries.isEmpty() || index < entries.get(0).index()) {
            return null;
        }
        long at = index - entries.get(0).index();
        return at < entries.size() ? entries.get((int) at).payload() : null;
    }

    /** Runs an action on the log. If it fails, the journal can't be used any more. */
    private void guarded(Runnable action) {
        checkUsable();
        try {
            action.run();
        } catch (StorageException e) {
            failed(e);
            throw e;
        } catch (RuntimeException | Error e) {
            failed(new StorageException("the shared log in " + where + " failed: " + e, e));
            throw e;
        }
    }

    private synchronized void failed(StorageException e) {
        if (failure == null) {
            failure = e;
        }
    }

    /** Throws an exception if the journal failed or was closed. */
    void checkUsable() {
        StorageException cause = failure;
        if (cause != null) {
            throw new StorageException(
                    "the shared log in " + where + " can't be used after an earlier failure: " + cause.getMessage(),
                    cause);
        }
        if (closed) {
            throw new StorageException("the shared log in " + where + " was closed");
        }
    }

    Optional<StorageException> failure() {
        return Optional.ofNullable(failure);
    }

    boolean isUsable() {
        return failure == null && !closed;
    }

    /** Writes and syncs appended records, unless the journal failed before, and closes the log. Closing twice does nothing. */
    @Override
    public void close() {
        disk.lock();
        try {
            if (closed) {
                return;
            }
            // The files are closed also when the sync fails.
            try (log) {
                if (failure == null && durableIndex < lastIndex) {
                    syncAll();
                }
            } finally {
                closed = true;
            }
        } finally {
            disk.unlock();
        }
    }
}
