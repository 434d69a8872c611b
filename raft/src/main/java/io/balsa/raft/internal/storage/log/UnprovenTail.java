package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.NavigableMap;

/**
 * The records behind the {@link DurableMark}, which a recovery writes to a new segment.
 *
 * <p>The last process may have ended because a sync failed. The kernel then keeps the records in its cache and counts them as
 * written, although they never reached the disk. The next process reads them, and its sync succeeds without writing anything.
 * The next power cut then removes them. Writing them to the same place again does not help: ext4 may write the blocks and
 * still count them as never written. New blocks in a new file do not depend on the earlier failure.
 *
 * <p>A crash may happen after the new segment was published and before the old records were cut off. So a segment ends where
 * a later one begins ({@link #startBehind}), even if more records follow in it.
 */
final class UnprovenTail implements AutoCloseable {
    private static final String UNPUBLISHED = "tail.tmp";

    private final Path directory;
    private final int segment;
    private final Syncer syncer;
    private final Path unpublished;
    private FileChannel channel;
    private int position;

    /** @param segment the number of the new segment, above all others */
    UnprovenTail(Path directory, int segment, Syncer syncer) {
        this.directory = directory;
        this.segment = segment;
        this.syncer = syncer;
        this.unpublished = directory.resolve(UNPUBLISHED);
    }

    int segment() {
        return segment;
    }

    /** The end of the last record in the segment. */
    int position() {
        return position;
    }

    /** Whether there is no record behind the mark, and so no new segment. */
    boolean isEmpty() {
        return position == 0;
    }

    /**
     * Writes the next record.
     *
     * @param frame the record with its length before it
     * @return its position in the segment
     */
    int append(ByteBuffer frame) {
        try {
            if (channel == null) {
                channel = PrivateFiles.open(
                        unpublished,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE);
            }
            int at = position;
            position += frame.remaining();
            DurableFiles.writeFully(channel, frame, at);
            return at;
        } catch (IOException e) {
            throw DurableFiles.writeFailure("write to", unpublished, e);
        }
    }

    /** Syncs the segment, then makes it a part of the log. Does nothing if it is empty. */
    void publish() {
        if (isEmpty()) {
            return;
        }
        try {
            syncer.force(channel, unpublished);
            PlatformFiles.rename(unpublished, SegmentFiles.sealed(directory, segment));
            syncer.forceDirectory(directory);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("sync", unpublished, e);
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
            Files.deleteIfExists(unpublished);
        }
    }

    /**
     * The number of the first record that a later segment repeats. This segment ends there. {@link Long#MAX_VALUE} if no
     * later segment does. Records that the mark covers are never repeated.
     *
     * @param segment the number of a segment
     * @param segments of the log
     */
    static long startBehind(int segment, NavigableMap<Integer, Path> segments, DurableMark.Mark mark) {
        long start = Long.MAX_VALUE;
        if (segment >= mark.segment()) {
            for (Path later : segments.tailMap(segment, false).values()) {
                long first = firstRecord(later, mark.salt());
                start = first > mark.number() ? Math.min(start, first) : start;
            }
        }
        return start;
    }

    /** Returns 0 if the segment does not begin with an intact record. */
    static long firstRecord(Path file, int salt) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            SegmentScanner.Scanned first = new SegmentScanner(channel, salt).next();
            return first == null ? 0 : first.header().number();
        } catch (IOException | DamagedRecordException e) {
            // The error is reported when the segment itself is read.
            return 0;
        }
    }
}
