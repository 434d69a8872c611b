package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.storage.files.Syncer;
import java.nio.file.Path;

/** The durable log of one group in plain files, whose disk blocks are allocated ahead and reused. Needs no JVM flags. */
final class SegmentLogStorage extends SegmentedLogStorage {
    private SegmentLogStorage(Opened opened) {
        super(opened);
    }

    /**
     * Opens a log, and recovers it if it was not closed.
     *
     * @throws io.balsa.raft.port.StorageException if the log is missing, or acknowledged entries are missing or damaged
     */
    public static SegmentLogStorage open(Path directory) {
        return open(directory, LogOptions.DEFAULT, Syncer.DISK);
    }

    static SegmentLogStorage open(Path directory, LogOptions options, Syncer syncer) {
        return new SegmentLogStorage(open(directory, options, syncer, FileSegmentWriter::direct));
    }

    static SegmentLogStorage openCached(Path directory, LogOptions options, Syncer syncer) {
        return new SegmentLogStorage(open(directory, options, syncer, FileSegmentWriter::cached));
    }

    /** Opens a log that never writes to a block with synced records. */
    static SegmentLogStorage openPadded(Path directory, LogOptions options, Syncer syncer) {
        return new SegmentLogStorage(open(directory, options, syncer, FileSegmentWriter::padded));
    }
}
