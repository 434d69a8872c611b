package io.balsa.raft.internal.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Appends records to the segments of a log and makes them durable. Used by one thread.
 *
 * <p>A segment is a sequence of frames. Each has a length of 4 bytes in native byte order, as Chronicle writes it, and a
 * {@link LogRecord}. A length of 0 ends the sequence. Each writer begins a new segment. After a failed write or sync, it must
 * not be used again.
 */
interface SegmentWriter extends AutoCloseable {
    /** The number of the current segment. */
    int segment();

    /** The end of the last record in the current segment. */
    long position();

    /** Whether the current segment has room for a record of this size. An empty segment has room for any. */
    boolean hasRoomFor(int recordBytes);

    /** The number of bytes that must be free in the buffer before the next record and its margin. */
    default int recordOffset() {
        return 0;
    }

    /**
     * Appends a record to the current segment.
     *
     * @param record from a {@link LogRecordEncoder}, with its margins, at the {@link #recordOffset()}; its position and
     *     content are undefined afterwards
     * @return the position of the record's frame in the segment
     * @throws io.balsa.raft.port.StorageException if it can't be written
     */
    int append(ByteBuffer record);

    /**
     * Makes all appended records durable.
     *
     * @throws io.balsa.raft.port.StorageException if that failed; the content of the disk is then unknown
     */
    void sync();

    /** Begins the next segment. Records of the former one that were not synced may be lost. */
    void beginNextSegment();

    /** Deletes or reuses the file of a segment that the log no longer needs. */
    void retire(Path earlier) throws IOException;

    @Override
    void close();
}
