package io.balsa.raft.core;

import io.balsa.raft.internal.core.Invariant;
import java.util.Arrays;
import java.util.Objects;

/** One entry of the replicated log (section 5.3 of the paper). Thread-safe. */
public final class LogEntry {
    /** The approximate size of an entry without its payload, in memory and on the wire, in bytes. */
    public static final int OVERHEAD_BYTES = 48;

    /** Stands for a checksum that was not computed yet. */
    public static final int NO_CHECKSUM = 0;

    private final long index;
    private final long term;
    private final EntryType type;
    private final long timeMillis;
    private final byte[] payload;

    /**
     * Threads that encode the entry race to set it, all to the same value. That is harmless only if each reads it once,
     * since it may change between two reads.
     */
    private int checksum = NO_CHECKSUM;

    /**
     * @param index the position in the log, from 1
     * @param term the term of the leader that appended it, from 1
     * @param type the purpose of the entry
     * @param timeMillis the replicated clock at this entry in milliseconds; never smaller than in the entry before
     * @param payload the command or the encoded {@link Configuration}, empty for other types; owned by the entry and never
     *     modified
     */
    public LogEntry(long index, long term, EntryType type, long timeMillis, byte[] payload) {
        Invariant.check(index > 0, "the index of an entry is positive");
        Invariant.check(term > 0, "the term of an entry is positive");
        this.index = index;
        this.term = term;
        this.type = Objects.requireNonNull(type, "type");
        this.timeMillis = timeMillis;
        this.payload = Objects.requireNonNull(payload, "payload");
    }

    public long index() {
        return index;
    }

    public long term() {
        return term;
    }

    public EntryType type() {
        return type;
    }

    public long timeMillis() {
        return timeMillis;
    }

    public byte[] payload() {
        return payload;
    }

    /** The size that limits count for this entry: its payload and {@link #OVERHEAD_BYTES}. */
    public int sizeInBytes() {
        return payload.length + OVERHEAD_BYTES;
    }

    /** The checksum of the entry's bytes, as the server computed it that appended the entry; or {@link #NO_CHECKSUM}. */
    public int checksum() {
        return checksum;
    }

    /** Keeps the checksum, so that it is computed once and travels with the entry. */
    public void rememberChecksum(int ofItsBytes) {
        checksum = ofItsBytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LogEntry that
                && index == that.index
                && term == that.term
                && type == that.type
                && timeMillis == that.timeMillis
                && Arrays.equals(payload, that.payload);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index) * 31 + Long.hashCode(term);
    }

    @Override
    public String toString() {
        return index + "/" + term + " " + type + " " + payload.length + "B @" + timeMillis;
    }
}
