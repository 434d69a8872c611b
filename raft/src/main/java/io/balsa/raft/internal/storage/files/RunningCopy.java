package io.balsa.raft.internal.storage.files;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * A checkpoint that a store is writing. Only the store knows whether it links or copies its files, and nothing can safely stop it. A write that meets a
 * full disk would halt its member. So once a copy takes the disk's reserve, the other writers of this process wait until it has failed and is deleted.
 * A store that fails nevertheless is reopened; see {@link #hasCaused}. Not every failure of a sync permits that; see {@link #beginSync}. Thread-safe.
 */
public final class RunningCopy {
    private static final List<RunningCopy> IN_PROCESS = new CopyOnWriteArrayList<>();
    private static final Set<CountDownLatch> SYNCS = ConcurrentHashMap.newKeySet();
    private static final AtomicLong OVERFLOWS = new AtomicLong();
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A copy that has not grown for this long hangs, and holds up no writer until it continues. */
    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final Thread copier = Thread.currentThread();
    private final CountDownLatch finished = new CountDownLatch(1);
    private final DiskSpace space;
    private final Path files;
    private final long usableAtStart;
    private final long minUsableBytes;
    private final boolean mayNotFit;

    // Guarded by this.
    private long seenBytes = -1;
    private long grownNanos;

    private RunningCopy(DiskSpace space, Path files, long maxBytes) {
        this.files = files;
        this.space = space;
        this.usableAtStart = space.usableBytes().getAsLong();
        // A copy that leaves less than this is rejected anyway, so one that fits delays no writer.
        this.minUsableBytes = Math.min(space.reserveBytes(), usableAtStart / 2);
        this.mayNotFit = maxBytes > usableAtStart - minUsableBytes;
    }

    /** Notes a copy that the current thread begins, and that takes at most about so many bytes. */
    public static RunningCopy begin(DiskSpace space, Path files, long maxBytes) {
        RunningCopy copy = new RunningCopy(space, files, maxBytes);
        IN_PROCESS.add(copy);
        if (copy.mayNotFit) {
            long deadlineNanos = System.nanoTime() + HUNG_NANOS;
            List.copyOf(SYNCS).forEach(sync -> isPendingAfter(sync, deadlineNanos - System.nanoTime()));
        }
        return copy;
    }

    /**
     * Makes a store's sync take turns with the copies that may not fit, unless one of them hangs. Each registers before it checks for the other.
     *
     * @return to be run after the sync
     */
    public static Runnable beginSync() {
        awaitSpace();
        while (true) {
            CountDownLatch sync = new CountDownLatch(1);
            Runnable finish = () -> {
                SYNCS.remove(sync);
                sync.countDown();
            };
            SYNCS.add(sync);
            Optional<RunningCopy> large = IN_PROCESS.stream()
                    .filter(copy -> copy.mayNotFit && copy.isGrowing())
                    .findAny();
            if (large.isEmpty() || Thread.currentThread().isInterrupted()) {
                return finish;
            }
            finish.run();
            isPendingAfter(large.get().finished, POLL_NANOS);
        }
    }

    /** Call it before a write. It returns at once unless a copy is about to fill its disk. */
    public static void awaitSpace() {
        IN_PROCESS.forEach(RunningCopy::await);
    }

    /** How many copies of this process have run out of space. */
    public static long overflows() {
        return OVERFLOWS.get();
    }

    /**
     * Whether a copy has run out of space since a store that has failed last worked.
     *
     * @param overflowsBefore the {@link #overflows} at that time
     */
    public static boolean hasCaused(Throwable failure, long overflowsBefore) {
        awaitSpace();
        if (DiskSpace.isShortage(failure) && overflows() == overflowsBefore) {
            // A store may free the space of its copy before it reports the failure.
            IN_PROCESS.forEach(copy -> isPendingAfter(copy.finished, HUNG_NANOS));
        }
        return overflows() != overflowsBefore;
    }

    /** Notes that this copy has run out of space. */
    public void overflowed() {
        OVERFLOWS.incrementAndGet();
    }

    private void await() {
        boolean mustWait = !Thread.currentThread().equals(copier);
        while (mustWait) {
            mustWait = hasTakenReserve() && isGrowing() && isPendingAfter(finished, POLL_NANOS);
        }
    }

    private static boolean isPendingAfter(CountDownLatch finished, long nanos) {
        try {
            return !finished.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized boolean isGrowing() {
        long bytes = DiskSpace.sizeOf(files);
        if (bytes != seenBytes) {
            seenBytes = bytes;
            grownNanos = System.nanoTime();
        }
        return System.nanoTime() - grownNanos < HUNG_NANOS;
    }

    public boolean hasTakenReserve() {
        return space.usableBytes().getAsLong() < minUsableBytes;
    }

    public long usableAtStart() {
        return usableAtStart;
    }

    /** The space that the complete checkpoint takes. Hard links take none. Reflinks and sparse files show only in the disk's free space. */
    public long takenBytes(Path store) {
        Set<Object> stored = DiskSpace.fileSizes(store).keySet().stream()
                .map(RunningCopy::identityOf)
                .collect(Collectors.toSet());
        long unlinked = DiskSpace.fileSizes(files).entrySet().stream()
                .filter(file -> !stored.contains(identityOf(file.getKey())))
                .mapToLong(Map.Entry::getValue)
                .sum();
        return Math.min(
                unlinked, Math.max(0, usableAtStart - space.usableBytes().getAsLong()));
    }

    /** The inode; or the path, if the file is gone or its file system has no inodes. */
    private static Object identityOf(Path file) {
        try {
            return PlatformFiles.identityOf(file);
        } catch (IOException gone) {
            return file;
        }
    }

    /** Releases the writers. Delete a failed copy first. */
    public void finish() {
        IN_PROCESS.remove(this);
        finished.countDown();
    }
}
