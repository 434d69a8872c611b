package io.balsa.raft.internal.storage.files;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Keeps checkpoints from taking the space that the log and the stores on their disk need. A checkpoint must leave a reserve free, or as much
 * as it takes if that is less. So a small one, or one of hard links, still fits on a disk that is nearly full. Thread-safe.
 *
 * @param claimedBytes the space of the copies that are being written
 * @param spare what gives way before a checkpoint fails
 */
public record DiskSpace(LongSupplier totalBytes, LongSupplier usableBytes, AtomicLong claimedBytes, SpareCopies spare) {
    private static final long MAX_RESERVE_BYTES = 1 << 30;
    private static final String NO_SPACE = "not enough disk space";
    private static final AtomicLong CLAIMED_IN_PROCESS = new AtomicLong();

    public static DiskSpace of(Path directory) {
        return new DiskSpace(
                () -> directory.toFile().getTotalSpace(),
                () -> directory.toFile().getUsableSpace(),
                CLAIMED_IN_PROCESS,
                SpareCopies.NONE);
    }

    public DiskSpace with(SpareCopies copies) {
        return new DiskSpace(totalBytes, usableBytes, claimedBytes, copies);
    }

    /** The usable bytes that a copy of this size needs. */
    public long neededFor(long sizeBytes) {
        return sizeBytes + Math.min(reserveBytes(), sizeBytes);
    }

    long reserveBytes() {
        return Math.min(MAX_RESERVE_BYTES, totalBytes.getAsLong() / 8);
    }

    /** Whether this class, the operating system or SQLite has reported a lack of space. Java has no exception type for that. */
    public static boolean isShortage(Throwable failure) {
        String text = failure + " " + failure.getCause();
        return text.contains(NO_SPACE)
                || text.contains("No space left")
                || text.contains("not enough space on the disk")
                || text.contains("disk is full")
                || text.contains("SQLITE_FULL");
    }

    /** Claims the space for a copy until {@link #release}, or fails unless it fits beside the other claims. */
    public void claim(long bytes) throws IOException {
        long withOthers = claimedBytes.addAndGet(bytes);
        try {
            require(bytes, bytes == 0 ? 0 : withOthers);
        } catch (IOException full) {
            release(bytes);
            throw new IOException(
                    full.getMessage() + ". If it needs less, say so in DiskState.checkpointBytes()", full);
        }
    }

    public void release(long bytes) {
        claimedBytes.addAndGet(-bytes);
    }

    /**
     * Fails unless a checkpoint fits.
     *
     * @param missingBytes how many of its bytes are not on the disk yet
     */
    public void require(long sizeBytes, long missingBytes) throws IOException {
        long usable = usableBytes.getAsLong();
        long reserve = Math.min(reserveBytes(), sizeBytes);
        if (usable - missingBytes < reserve && spare.free(missingBytes + reserve)) {
            usable = usableBytes.getAsLong();
        }
        if (usable - missingBytes < reserve) {
            throw new IOException(NO_SPACE + ": the checkpoint needs " + sizeBytes
                    + " bytes, the log and the store need " + reserve + ", and the disk has "
                    + Math.max(0, usable + sizeBytes - missingBytes) + spare.remedy());
        }
    }

    /** The sizes of the files below a directory that may be changing, without unreadable ones and symbolic links. */
    public static Map<Path, Long> fileSizes(Path directory) {
        Map<Path, Long> sizes = new TreeMap<>();
        for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
            if (Files.isRegularFile(file.toPath(), LinkOption.NOFOLLOW_LINKS)) {
                sizes.put(file.toPath(), file.length());
            } else if (Files.isDirectory(file.toPath(), LinkOption.NOFOLLOW_LINKS)) {
                sizes.putAll(fileSizes(file.toPath()));
            }
        }
        return sizes;
    }

    public static long sizeOf(Path directory) {
        return fileSizes(directory).values().stream().mapToLong(size -> size).sum();
    }
}
