package io.balsa.raft.internal.storage.log;

import java.io.IOException;

/**
 * Tracks how far a log was synced, and moves the {@link DurableMark} there when that is due. Used by one thread.
 *
 * <p>The mark is moved when the log is idle, at the beginning and the end of each segment so that a missing segment is
 * noticed, and at the latest after {@value #MAX_UNMARKED_RECORDS} records or {@value #MAX_UNMARKED_BYTES} bytes.
 *
 * <p>Until then, only later records prove that earlier ones were synced. Nothing proves it for the last sync. A crash in that
 * time, about 10 ms if the log is then idle, together with damage to just these records, looks like a torn tail, which is cut
 * off. If a disk reports syncs and loses the last records, this is noticed only up to the mark. Moving the mark with each
 * sync would find both, but costs a second sync for each batch.
 */
final class SyncedTail {
    static final int MAX_UNMARKED_RECORDS = 1024;
    static final int MAX_UNMARKED_BYTES = 1 << 20;

    private final DurableMark mark;
    private int segment;
    private long position;
    private long number;
    private long unmarkedBytes;

    SyncedTail(DurableMark mark) {
        this.mark = mark;
        this.segment = mark.mark().segment();
        this.position = mark.mark().position();
        this.number = mark.mark().number();
    }

    /**
     * Call this after each sync of the log.
     *
     * @param newSegment the segment of the last record
     * @param newPosition the end of that record
     * @param newNumber the number of that record
     * @param bytes written since the sync before
     */
    void synced(int newSegment, long newPosition, long newNumber, long bytes) {
        segment = newSegment;
        position = newPosition;
        number = newNumber;
        unmarkedBytes += bytes;
    }

    /** The distance from a record back to the last synced one; 0 if it is too large for the record's header. */
    int lagOf(long record) {
        long lag = record - number;
        return lag <= LogRecord.MAX_LAG ? (int) lag : 0;
    }

    /** Whether the mark is behind the last sync. */
    boolean isAheadOfMark() {
        return number > mark.mark().number();
    }

    /** Whether the mark is so far behind that it must be moved now. */
    boolean isFarAheadOfMark() {
        return segment != mark.mark().segment()
                || number - mark.mark().number() >= MAX_UNMARKED_RECORDS
                || unmarkedBytes >= MAX_UNMARKED_BYTES;
    }

    /** Moves the mark to the last sync, if it is behind. */
    void moveMark() throws IOException {
        if (isAheadOfMark()) {
            moveMark(mark.mark().base());
        }
    }

    /** Moves the mark to the last sync, and changes the beginning of the log. */
    void moveMark(DurableMark.Base base) throws IOException {
        mark.move(base, segment, position, number);
        unmarkedBytes = 0;
    }
}
