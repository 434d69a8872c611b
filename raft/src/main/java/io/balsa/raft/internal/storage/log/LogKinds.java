package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.adapter.MissingRuntimeFlagsException;
import io.balsa.raft.internal.storage.files.Syncer;
import java.nio.file.Path;

/** Opens logs of each {@link LogStorageKind}. */
public final class LogKinds {
    private LogKinds() {}

    /**
     * Checks that this process can write this kind of log. Call it before a directory or a port is opened.
     *
     * @throws IllegalStateException if a library is missing; the message names the dependency to add
     * @throws MissingRuntimeFlagsException if the JVM lacks flags that this kind needs
     * @throws DataDirectoryException if this kind does not work on this operating system
     */
    public static void requireAvailable(LogStorageKind kind) {
        if (kind == LogStorageKind.CHRONICLE) {
            ChronicleLogStorage.requireAvailable();
        }
    }

    public static SegmentedLogStorage open(LogStorageKind kind, Path directory, LogOptions options, Syncer syncer) {
        return switch (kind) {
            case SEGMENT -> SegmentLogStorage.open(directory, options, syncer);
            case SEGMENT_CACHED -> SegmentLogStorage.openCached(directory, options, syncer);
            case SEGMENT_PADDED -> SegmentLogStorage.openPadded(directory, options, syncer);
            case CHRONICLE -> ChronicleLogStorage.open(directory, options, syncer);
        };
    }
}
