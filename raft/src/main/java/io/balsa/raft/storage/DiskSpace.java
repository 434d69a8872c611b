package io.balsa.raft.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Keeps checkpoints from taking the space that the log and the stores on their disk need. A checkpoint must leave a reserve free, or as much
 * as it takes if that is less. So a small one, or one of hard links, still fits on a disk that is nearly full. Thread-safe.
 */
record DiskSpace(LongSupplier totalBytes, LongSupplier usableBytes) {
    private static final long MAX_RESERVE_BYTES = 1 << 30;

    static DiskSpace of(Path directory) {
        return new DiskSpace(
                () -> directory.toFile().getTotalSpace(),
                () -> directory.toFile().getUsableSpace());
    }

    private long reserveBytes() {
        return Math.min(MAX_RESERVE_BYTES, totalBytes.getAsLong() / 8);
    }

    /** The free space beyond the reserve; negative within it. */
    long spareBytes() {
        return usableBytes.getAsLong() - reserveBytes();
    }

    /**
     * Fails unless a checkpoint fits.
     *
     * @param missingBytes how many of its bytes are not on the disk yet
     */
    void require(long sizeBytes, long missingBytes) throws IOException {
        long usable = usableBytes.getAsLong();
        long reserve = Math.min(reserveBytes(), sizeBytes);
        if (usable - missingBytes < reserve) {
            throw new IOException("not enough disk space: the checkpoint needs at least " + sizeBytes
                    + " bytes, the log and the store need " + reserve + ", and the disk has "
                    + (usable + sizeBytes - missingBytes));
        }
    }
}
