package io.balsa.raft.internal.storage.files;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Makes the content of a file durable. Tests replace it to make a sync fail, or to copy the files at the moment of a power
 * cut.
 */
@FunctionalInterface
public interface Syncer {
    /** Syncs to the real disk. */
    Syncer DISK = (channel, file) -> PlatformFiles.forceFile(channel, false);

    /**
     * Returns when the whole content of the file is durable.
     *
     * @param channel open for writing on {@code file}
     * @param file for messages and tests
     */
    void force(FileChannel channel, Path file) throws IOException;

    /** Returns when creations, renames and deletions in a directory are durable. */
    default void forceDirectory(Path directory) throws IOException {
        DurableFiles.forceDirectory(directory);
    }
}
