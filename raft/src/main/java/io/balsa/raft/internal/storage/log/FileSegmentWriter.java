package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes segments in whole blocks, with one write for each record, past the kernel's cache where that is possible ({@link
 * DirectWrites}). A record usually ends within a block. That block is written again with the next record, and its unused part
 * holds zeros.
 *
 * <p>If the power fails during such a write, some disks destroy the whole block, with the synced records in it. A padded log
 * never writes to a block with synced records. There an excerpt of metadata, which every version skips, follows each record up
 * to the end of its block. The next record overwrites this padding, unless a sync came between them.
 *
 * <p>The disk blocks exist before they are used, because a new file is filled with zeros ahead of the records. So a sync does
 * not wait for the file system's journal.
 *
 * <p>The file of a segment that the log no longer needs becomes a spare, and then a later segment. Its old records do no
 * harm: a frame of length 0 follows each new record, and the numbers of the old records are lower, so they neither continue
 * the new ones nor prove anything about them. Only segments before the log's beginning become spares, and the beginning never
 * moves back. Records that recovery cuts off are deleted, since their numbers are used again.
 */
final class FileSegmentWriter implements SegmentWriter {
    private static final int LENGTH_BYTES = SegmentScanner.EXCERPT_HEADER_BYTES;

    /**
     * With the kernel's cache, zeros are written in pieces of this size, and the kernel makes pages of the same size. Larger
     * pages cost less for each write, but may be synced as a whole.
     */
    private static final int PAGE_BYTES = 16 << 10;

    private static final ByteBuffer ZEROS = DirectWrites.buffer(256 << 10).asReadOnlyBuffer();
    private static final byte[] PADDING = new byte[DirectWrites.BLOCK_BYTES + LENGTH_BYTES];
    private static final int MAX_SPARES = 2;

    private final Path directory;
    private final LogOptions options;
    private final Syncer syncer;
    private final Optional<OpenOption> direct;
    private final boolean pads;
    /** The beginning of the last block, up to the end of the last record. */
    private final byte[] tail = new byte[DirectWrites.BLOCK_BYTES];

    private int segment;
    private Path file;
    private FileChannel channel;
    private long position;
    /** The position of the next frame. It is the end of the last record, or behind the padding that follows it. */
    private long next;

    private long allocatedTo;

    private FileSegmentWriter(
            Path directory,
            int firstSegment,
            LogOptions options,
            Syncer syncer,
            Optional<OpenOption> direct,
            boolean pads) {
        this.directory = directory;
        this.options = options;
        this.syncer = syncer;
        this.direct = direct;
        this.pads = pads;
        begin(firstSegment);
    }

    /**
     * Begins a segment, past the kernel's cache if possible.
     *
     * @param firstSegment its number, above all earlier ones
     */
    static FileSegmentWriter direct(Path directory, int firstSegment, LogOptions options, Syncer syncer) {
        return new FileSegmentWriter(
                directory, firstSegment, options, syncer, DirectWrites.optionFor(directory), false);
    }

    /** The same, but never writes to a block with synced records. */
    static FileSegmentWriter padded(Path directory, int firstSegment, LogOptions options, Syncer syncer) {
        return new FileSegmentWriter(directory, firstSegment, options, syncer, DirectWrites.optionFor(directory), true);
    }

    /** Begins a segment through the kernel's cache. */
    static FileSegmentWriter cached(Path directory, int firstSegment, LogOptions options, Syncer syncer) {
        return new FileSegmentWriter(directory, firstSegment, options, syncer, Optional.empty(), false);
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
        return position == 0 || next + recordBytes <= options.segmentBytes();
    }

    /** The position of the next frame within its block. The bytes before it are written again with it. */
    @Override
    public int recordOffset() {
        return (int) (next % DirectWrites.BLOCK_BYTES);
    }

    @Override
    public int append(ByteBuffer record) {
        int start = record.position() - LENGTH_BYTES;
        int end = record.limit();
        Invariant.check(start == recordOffset(), "a frame at %d of its block, not at %d", recordOffset(), start);
        try {
            int padding = paddingBehind(next + end - start);
            allocate(end - start + padding + LENGTH_BYTES);
            DurableFiles.writeFully(channel, blocksOf(record, start, end, padding), next - start);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("append to", file, e);
        }
        int lastBlock = end - end % DirectWrites.BLOCK_BYTES;
        record.get(lastBlock, tail, 0, end - lastBlock);
        int at = Math.toIntExact(next);
        next += end - start;
        position = next;
        return at;
    }

    /**
     * Completes the blocks of a record: the beginning of the first block, the record's length, the record, a length of 0 that
     * ends the sequence, and zeros up to the end of the last block. Padding takes the place of that length.
     */
    private ByteBuffer blocksOf(ByteBuffer record, int start, int end, int padding) {
        int blocks = DirectWrites.wholeBlocks(end + LENGTH_BYTES);
        return record.order(ByteOrder.nativeOrder())
                .limit(blocks)
                .put(0, tail, 0, start)
                .putInt(start, end - start - LENGTH_BYTES)
                .put(end, PADDING, 0, blocks - end)
                .putInt(end, padding == 0 ? 0 : SegmentScanner.METADATA | (padding - LENGTH_BYTES))
                .position(0);
    }

    /** The distance from the end of a record to the next block that a sync of this record does not write. */
    private int paddingBehind(long end) {
        int page = direct.isPresent() ? DirectWrites.BLOCK_BYTES : PAGE_BYTES;
        return pads ? (int) (-end & (page - 1)) : 0;
    }

    /** The end of the padding at a position of a segment, or that position if there is none. */
    static long endOfPadding(FileChannel channel, long position) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(LENGTH_BYTES).order(ByteOrder.nativeOrder());
        if (channel.read(header, position) < LENGTH_BYTES) {
            return position;
        }
        int length = header.getInt(0) ^ SegmentScanner.METADATA;
        long end = position + LENGTH_BYTES + length;
        boolean isPadding = length >= 0 && length < PAGE_BYTES && end % DirectWrites.BLOCK_BYTES == 0;
        return isPadding && end <= channel.size() ? end : position;
    }

    @Override
    public void sync() {
        try {
            syncer.force(channel, file);
            next = position + paddingBehind(position);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("sync", file, e);
        }
    }

    @Override
    public void beginNextSegment() {
        close();
        begin(segment + 1);
    }

    private void begin(int number) {
        segment = number;
        file = SegmentFiles.sealed(directory, number);
        position = 0;
        next = 0;
        try {
            List<Path> spares = SegmentFiles.spares(directory);
            if (!spares.isEmpty()) {
                reuse(spares.get(0));
            } else {
                channel = open(file, StandardOpenOption.CREATE_NEW);
                allocatedTo = 0;
                allocate(1);
            }
            syncer.force(channel, file);
            syncer.forceDirectory(directory);
        } catch (IOException e) {
            close();
            throw DurableFiles.writeFailure("begin segment", file, e);
        }
    }

    private FileChannel open(Path path, OpenOption... more) throws IOException {
        Set<OpenOption> how = new HashSet<>(List.of(more));
        how.add(StandardOpenOption.WRITE);
        direct.ifPresent(how::add);
        return PrivateFiles.open(path, how);
    }

    /** Reuses a spare file. It gets its new name only after its first block was cleared. */
    private void reuse(Path spare) throws IOException {
        channel = open(spare);
        // Behind padding, nothing but zeros may end the sequence.
        allocatedTo = pads ? DirectWrites.BLOCK_BYTES : channel.size() - channel.size() % DirectWrites.BLOCK_BYTES;
        DurableFiles.writeFully(channel, zeros(DirectWrites.BLOCK_BYTES), 0);
        PlatformFiles.forceFile(channel, false);
        PlatformFiles.rename(spare, file);
    }

    @Override
    public void retire(Path earlier) throws IOException {
        if (options.keepsSpares() && SegmentFiles.spares(directory).size() < MAX_SPARES) {
            SegmentFiles.spare(earlier);
        } else {
            Files.delete(earlier);
        }
    }

    /** Allocates disk blocks for the next bytes. */
    private void allocate(int bytes) throws IOException {
        while (allocatedTo < next + bytes) {
            long end = allocatedTo + options.allocationBytes();
            while (allocatedTo < end) {
                int piece = (int) Math.min(direct.isPresent() ? ZEROS.capacity() : PAGE_BYTES, end - allocatedTo);
                DurableFiles.writeFully(channel, zeros(piece), allocatedTo);
                allocatedTo += piece;
            }
        }
    }

    private static ByteBuffer zeros(int bytes) {
        return ZEROS.duplicate().limit(bytes);
    }

    @Override
    public void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw DurableFiles.writeFailure("close", file, e);
        }
    }
}
