package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.List;

/**
 * Reads and checks the records of one segment from its beginning.
 *
 * <p>It reads the file itself, not through a Chronicle tailer. A tailer trusts each length and index in the file, waits for
 * incomplete excerpts, and repairs what it considers broken.
 */
final class SegmentScanner {
    /** Chronicle puts 4 bytes in native order before an excerpt: its length, and the flags below. */
    static final int EXCERPT_HEADER_BYTES = 4;

    private static final int NOT_COMPLETE = 0x8000_0000;
    /** Marks an excerpt that readers skip. */
    static final int METADATA = 0x4000_0000;

    private static final int END_OF_SEGMENT = NOT_COMPLETE | METADATA;
    private static final int LENGTH_MASK = 0x3FFF_FFFF;
    private static final int WINDOW_BYTES = 1 << 20;

    private final FileChannel channel;
    private final int salt;
    private final long size;
    private long position;
    private long examined;
    private ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
    private long windowStart;
    private int windowLength;

    /** @param salt of the log */
    SegmentScanner(FileChannel channel, int salt) throws IOException {
        this.channel = channel;
        this.salt = salt;
        this.size = channel.size();
    }

    /**
     * A record of the segment.
     *
     * @param position of its excerpt
     * @param header of the record
     * @param entries of the record
     */
    record Scanned(int position, LogRecord.Header header, List<LogEntry> entries) {}

    /** The end of the last record that was read. */
    long position() {
        return position;
    }

    /** The position at which the last call of {@link #next()} ended, also if it found damage. */
    long examined() {
        return examined;
    }

    /**
     * Reads the next record.
     *
     * @return null if no complete record follows
     * @throws DamagedRecordException if the bytes at {@link #examined()} are damaged
     */
    Scanned next() throws IOException, DamagedRecordException {
        long at = position;
        while (true) {
            examined = at;
            int excerptHeader = excerptHeader(at);
            if (excerptHeader == 0 || excerptHeader == NOT_COMPLETE || excerptHeader == END_OF_SEGMENT) {
                return null;
            }
            int length = excerptHeader & LENGTH_MASK;
            long end = at + EXCERPT_HEADER_BYTES + length;
            if ((excerptHeader & NOT_COMPLETE) != 0 || end > size) {
                throw new DamagedRecordException(
                        "the header of an excerpt is not plausible: " + Integer.toHexString(excerptHeader));
            }
            if ((excerptHeader & METADATA) == 0) {
                Scanned scanned = decode(at, length);
                position = end;
                return scanned;
            }
            if (length >= Integer.BYTES
                    && load(at + EXCERPT_HEADER_BYTES, Integer.BYTES)
                                    .order(ByteOrder.BIG_ENDIAN)
                                    .getInt()
                            == LogRecord.MAGIC) {
                throw new DamagedRecordException("a log record is marked as metadata");
            }
            at = (end + LogRecord.ALIGNMENT - 1) & -LogRecord.ALIGNMENT;
        }
    }

    /**
     * The bytes of a record as they were checked, with the length before them.
     *
     * @param scanned the last result of {@link #next()}
     */
    ByteBuffer frameOf(Scanned scanned) throws IOException {
        return load(scanned.position(), EXCERPT_HEADER_BYTES + scanned.header().length());
    }

    private int excerptHeader(long at) throws IOException {
        if (at + EXCERPT_HEADER_BYTES > size) {
            return 0;
        }
        return load(at, EXCERPT_HEADER_BYTES).order(ByteOrder.nativeOrder()).getInt();
    }

    private Scanned decode(long at, int length) throws IOException, DamagedRecordException {
        ByteBuffer bytes = load(at, EXCERPT_HEADER_BYTES + length).order(ByteOrder.nativeOrder());
        if (bytes.getInt() != length) {
            throw new DamagedRecordException("the length of a record changed between two reads");
        }
        LogRecord.Header header = LogRecord.decodeHeader(bytes.order(ByteOrder.BIG_ENDIAN), salt);
        if (header.length() != length) {
            throw new DamagedRecordException(
                    "a record of " + header.length() + " bytes lies in an excerpt of " + length + " bytes");
        }
        return new Scanned(Math.toIntExact(at), header, LogRecord.decodeEntries(header, bytes));
    }

    /** Sets the window's position and limit to these bytes. Reads ahead if they are not in it. */
    private ByteBuffer load(long at, int length) throws IOException {
        if (at < windowStart || at + length > windowStart + windowLength) {
            if (length > window.capacity()) {
                window = ByteBuffer.allocate(length);
            }
            window.clear();
            windowStart = at;
            int count = 0;
            while (count >= 0 && window.hasRemaining()) {
                count = channel.read(window, at + window.position());
            }
            windowLength = window.position();
        }
        int offset = Math.toIntExact(at - windowStart);
        return window.limit(offset + length).position(offset);
    }
}
