package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Writes past the kernel's cache. The node keeps recent entries in its own memory, and for large batches the copy to the
 * cache, its pages and their write-back cost more than the rest of the write. In return, each write waits for the disk, and
 * older entries are read from disk when a follower is far behind.
 *
 * <p>Such writes are not durable before a sync either. Reads through the cache see them.
 *
 * <p>Buffers, positions and lengths must be multiples of a block. Not every JDK and file system supports such writes.
 */
final class DirectWrites {
    /** A multiple of the block size of disks and file systems. */
    static final int BLOCK_BYTES = 4096;

    private static final Log LOG = Log.of(DirectWrites.class);
    private static final String PROBE = "direct-writes.tmp";
    private static final Optional<OpenOption> OPTION = PlatformFiles.directOption();

    private DirectWrites() {}

    /**
     * Tests whether a directory supports direct writes, by writing a file. If the test fails for another reason, such as a
     * full disk, the next write reports that.
     *
     * @return the option to open files with
     */
    static Optional<OpenOption> optionFor(Path directory) {
        Optional<OpenOption> usable = OPTION.filter(option -> worksWith(option, directory));
        if (usable.isEmpty() && !PlatformFiles.IS_WINDOWS) {
            LOG.info(
                    "The log in {} is written through the kernel's cache, because its file system has no direct writes",
                    directory);
        }
        return usable;
    }

    private static boolean worksWith(OpenOption direct, Path directory) {
        Path probe = directory.resolve(PROBE);
        try {
            try (FileChannel channel = FileChannel.open(
                    probe,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE,
                    direct)) {
                DurableFiles.writeFully(channel, buffer(BLOCK_BYTES), 0);
                return true;
            } finally {
                // Some file systems create the file and then refuse to open it for direct writes.
                Files.deleteIfExists(probe);
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("direct writes fail in {}", directory, e);
            return false;
        }
    }

    /**
     * A buffer for direct writes.
     *
     * @param bytes a multiple of {@link #BLOCK_BYTES}
     */
    static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocateDirect(bytes + BLOCK_BYTES)
                .alignedSlice(BLOCK_BYTES)
                .slice(0, bytes);
    }

    /** Rounds a length up to whole blocks. */
    static int wholeBlocks(int bytes) {
        return (bytes + BLOCK_BYTES - 1) & -BLOCK_BYTES;
    }
}
