package io.balsa.raft.storage;

import io.balsa.raft.logging.Log;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a store that copies itself from filling the disk.
 *
 * <p>A check beforehand is not enough: a store does not say whether it copies or links its files, and other groups copy at the same time. Nor
 * can a copy in native code be interrupted, and deleting an open file frees nothing. So once the copy no longer fits, this class keeps
 * emptying the files that it writes, and fails the checkpoint when the store returns.
 */
final class CopyGuard {
    private static final Log LOG = Log.of(CopyGuard.class);
    private static final long MIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_BYTES_PER_NANO = 8;

    private final DiskSpace space;
    private final Path target;

    // Guarded by this.
    private Map<Path, Long> sizes = Map.of();
    private long copiedBytes;
    private IOException full;
    private boolean isDone;

    CopyGuard(DiskSpace space, Path target) {
        this.space = space;
        this.target = target;
    }

    /** Lets the store write its checkpoint. Called once. */
    void copy(DiskState.View store) throws Exception {
        Thread watcher = DaemonThreads.create("balsa-checkpoint-space", this::watch);
        watcher.start();
        Exception failure = null;
        try {
            store.checkpoint(target);
        } catch (Exception e) {
            failure = e;
        } finally {
            synchronized (this) {
                isDone = true;
            }
            LockSupport.unpark(watcher);
        }
        finish(failure);
    }

    private synchronized void finish(Exception failure) throws Exception {
        measure();
        // A store whose files were emptied may report them as corrupt.
        Exception cause = full != null ? full : failure;
        if (cause != null) {
            throw cause;
        }
    }

    /** The most that the checkpoint has taken, without its hard links. */
    synchronized long copiedBytes() {
        return copiedBytes;
    }

    private void watch() {
        for (long spare = space.spareBytes(); poll(spare); spare = space.spareBytes()) {
            LockSupport.parkNanos(Math.max(MIN_POLL_NANOS, Math.min(MAX_POLL_NANOS, spare / MAX_BYTES_PER_NANO)));
        }
    }

    private synchronized boolean poll(long spareBytes) {
        if (!isDone && spareBytes < 0) {
            Map<Path, Long> before = sizes;
            measure();
            // Only what the store has written just now: another file may be the last link to one that it still reads.
            if (full != null && !before.isEmpty()) {
                sizes.forEach((file, size) -> {
                    if (size > before.getOrDefault(file, 0L) && isCopy(file)) {
                        empty(file);
                    }
                });
            }
        }
        return !isDone;
    }

    private void measure() {
        sizes = StoreDirectory.fileSizes(target);
        long bytes = sizes.entrySet().stream()
                .filter(file -> isCopy(file.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
        copiedBytes = Math.max(copiedBytes, bytes);
        try {
            space.require(bytes, 0);
        } catch (IOException e) {
            full = full == null ? e : full;
        }
    }

    /** False for a hard link, and wherever that can't be told. */
    private static boolean isCopy(Path file) {
        try {
            return Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS)
                    .equals(1);
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /** Leaves a hole of the same length, since the store may have mapped the file. */
    private static void empty(Path file) {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            long length = open.length();
            open.setLength(0);
            open.setLength(length);
        } catch (IOException e) {
            LOG.debug("can't empty {}", file, e);
        }
    }
}
