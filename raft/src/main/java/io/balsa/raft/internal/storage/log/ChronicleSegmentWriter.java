package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.FileOwners;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;

/**
 * Appends records to the segments of a Chronicle queue and syncs them. The only class that uses Chronicle.
 *
 * <p>Chronicle only appends to mapped memory. This class does the rest. It allocates disk blocks ahead through the file, so
 * that a full disk is an {@link IOException} and not a fault in mapped memory. It syncs the file itself, because {@code
 * appender.sync()} hides failures. On Linux, the only supported system, this covers mapped memory.
 *
 * <p>One thread uses one appender, in a directory that {@code DataDirectory} locks against other processes. So a write
 * that stalls can't lead to a second writer. (Chronicle would take its own lock from a writer that seems dead.)
 */
final class ChronicleSegmentWriter implements SegmentWriter {
    private static final long MILLIS_PER_SEGMENT = TimeUnit.DAYS.toMillis(1);
    private static final int BLOCK_BYTES = 64 << 20;

    /** Zeros are written one page at a time. After one long write, the kernel would sync the whole range as one large page. */
    private static final int PAGE_BYTES = 4096;

    /** Chronicle sometimes adds its own index to a segment, which needs disk blocks too. */
    private static final int CHRONICLE_INDEX_BYTES = 16 << 10;

    private static final byte[] SEGMENT_TITLE = "Balsa Raft log, format 1".getBytes(StandardCharsets.US_ASCII);

    static {
        // Chronicle reads these properties once, when its classes load. Values that the user has set stay.
        Map.of(
                        "chronicle.analytics.disable", "true",
                        "chronicle.announcer.disable", "true",
                        "chronicle.disk.monitor.disable", "true",
                        "disable.perf.info", "true",
                        "background.releaser", "false")
                .forEach((key, value) -> {
                    if (System.getProperty(key) == null) {
                        System.setProperty(key, value);
                    }
                });
    }

    private final Path directory;
    private final int segmentBytes;
    private final int allocationBytes;
    private final Syncer syncer;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_BYTES);

    private SingleChronicleQueue queue;
    private ExcerptAppender appender;
    private int segment;
    private Path file;
    private FileChannel channel;
    private long recordsFrom;
    private long position;
    private long allocatedTo;

    /**
     * Begins a segment.
     *
     * @param directory without any segment that Chronicle would open
     * @param firstSegment its number, above all earlier ones
     */
    ChronicleSegmentWriter(Path directory, int firstSegment, LogOptions options, Syncer syncer) {
        this.directory = directory;
        this.segmentBytes = options.segmentBytes();
        this.allocationBytes = options.allocationBytes();
        this.syncer = syncer;
        this.segment = firstSegment;
        try {
            openQueue();
            beginSegment(firstSegment);
        } catch (RuntimeException | Error e) {
            discardAfter(e);
            throw e;
        }
    }

    /**
     * The application may have set Chronicle's defaults for its own queues. The builder reads four of them from system
     * properties: the roll cycle and the epoch, which name the files; the block size, which limits a record; and the sync
     * mode. The format, the padding and the index depend on none.
     */
    private void openQueue() {
        try {
            queue = SingleChronicleQueueBuilder.binary(directory)
                    .rollCycle(new SegmentCycle())
                    .epoch(0)
                    .timeProvider(() -> segment * MILLIS_PER_SEGMENT)
                    .blockSize(BLOCK_BYTES)
                    .syncMode(SyncMode.NONE)
                    .build();
            // Chronicle has created this file by itself.
            Path metadata = directory.resolve(SegmentFiles.CHRONICLE_TABLE);
            if (Files.exists(metadata)) {
                FileOwners.inherit(metadata);
            }
            appender = queue.createAppender();
            // One thread at a time uses it, but not the one that opens it.
            appender.singleThreadedCheckDisabled(true);
        } catch (IOException | RuntimeException | InternalError | AssertionError e) {
            throw DurableFiles.writeFailure("begin a log in", directory, e);
        }
    }

    /** All unsealed segments are from this start, so none has a record. One with a wrong name would fail the next start. */
    private void discardAfter(Throwable failure) {
        try {
            try {
                close();
            } finally {
                for (Path unused : SegmentFiles.listActive(directory).values()) {
                    Files.delete(unused);
                }
            }
        } catch (IOException | StorageException | LinkageError e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public int segment() {
        return segment;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public boolean hasRoomFor(int recordBytes) {
        return position == recordsFrom || position + recordBytes <= segmentBytes;
    }

    @Override
    public int append(ByteBuffer record) {
        return write(record, false);
    }

    @Override
    public void beginNextSegment() {
        beginSegment(segment + 1);
    }

    private void beginSegment(int number) {
        try {
            closeChannel();
            segment = number;
            file = SegmentFiles.active(directory, number);
            channel = PrivateFiles.open(
                    file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
            position = 0;
            allocatedTo = 0;
            allocate(1);
            PlatformFiles.forceFile(channel, true);
            syncer.forceDirectory(directory);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("begin segment", file, e);
        }
        // Chronicle treats this as metadata, so no reader takes it for a record. It also does the slow first write now.
        write(ByteBuffer.wrap(SEGMENT_TITLE), true);
        // With another epoch, the cycle can be right and the file wrong. A sync would then miss the records.
        if (!file.toFile().equals(appender.currentFile())) {
            throw new StorageException("Chronicle writes to " + appender.currentFile() + " instead of " + file);
        }
        recordsFrom = position;
    }

    private int write(ByteBuffer bytes, boolean metadata) {
        try {
            allocate(bytes.remaining());
            long start;
            try (DocumentContext document = appender.writingDocument(metadata)) {
                Bytes<?> target = document.wire().bytes();
                start = target.writePosition();
                target.writeSome(bytes);
                Invariant.check(!bytes.hasRemaining(), "Chronicle takes a whole record");
                position = target.writePosition();
            }
            Invariant.check(
                    appender.cycle() == segment,
                    "Chronicle writes to the current segment: %d, not %d",
                    segment,
                    appender.cycle());
            return Math.toIntExact(start - SegmentScanner.EXCERPT_HEADER_BYTES);
        } catch (IOException | RuntimeException | InternalError | AssertionError e) {
            throw e instanceof StorageException failed ? failed : DurableFiles.writeFailure("append to", file, e);
        }
    }

    /** Allocates disk blocks for the next bytes. Only this thread writes, so the zeros never overwrite data. */
    private void allocate(int bytes) throws IOException {
        while (allocatedTo < position + bytes + CHRONICLE_INDEX_BYTES) {
            for (int written = 0; written < allocationBytes; written += PAGE_BYTES) {
                DurableFiles.writeFully(channel, zeros.clear(), allocatedTo);
                allocatedTo += PAGE_BYTES;
            }
        }
    }

    @Override
    public void sync() {
        try {
            syncer.force(channel, file);
        } catch (IOException | InternalError e) {
            throw DurableFiles.writeFailure("sync", file, e);
        }
    }

    @Override
    public void retire(Path earlier) throws IOException {
        Files.delete(earlier);
    }

    private void closeChannel() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    public void close() {
        try {
            try {
                if (appender != null) {
                    appender.close();
                }
                if (queue != null) {
                    queue.close();
                }
            } finally {
                closeChannel();
            }
        } catch (IOException | RuntimeException e) {
            throw DurableFiles.writeFailure("close", file, e);
        }
    }

    /** Begins a new segment for each number that the time provider returns, and keeps Chronicle's index in it small. */
    private static final class SegmentCycle implements RollCycle {
        private static final int INDEX_COUNT = 128;
        private static final int INDEX_SPACING = 1024;
        private static final int SEQUENCE_BITS = 32;
        private static final long SEQUENCE_MASK = (1L << SEQUENCE_BITS) - 1;

        @Override
        public String format() {
            return SegmentFiles.CHRONICLE_FORMAT;
        }

        @Override
        public int lengthInMillis() {
            return (int) MILLIS_PER_SEGMENT;
        }

        @Override
        public int defaultIndexCount() {
            return INDEX_COUNT;
        }

        @Override
        public int defaultIndexSpacing() {
            return INDEX_SPACING;
        }

        @Override
        public long toIndex(int cycle, long sequenceNumber) {
            return ((long) cycle << SEQUENCE_BITS) + (sequenceNumber & SEQUENCE_MASK);
        }

        @Override
        public long toSequenceNumber(long index) {
            return index & SEQUENCE_MASK;
        }

        @Override
        public int toCycle(long index) {
            return (int) (index >>> SEQUENCE_BITS);
        }

        @Override
        public long maxMessagesPerCycle() {
            return (long) INDEX_COUNT * INDEX_COUNT * INDEX_SPACING;
        }
    }
}
