package io.balsa.raft.internal.core;

import io.balsa.raft.core.LogEntry;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;

/**
 * An immutable list of entries that knows their total size, so that limits of bytes need not add it up again.
 *
 * <p>Loops on the way of each command take this type, and go by position. With {@link List} and its iterator, the JVM compiles them again for
 * each further type of list that they meet.
 */
public final class Entries extends AbstractList<LogEntry> implements RandomAccess {
    private static final Entries NONE = new Entries(new LogEntry[0], 0);

    private final LogEntry[] entries;
    private final long sizeInBytes;

    private Entries(LogEntry[] entries, long sizeInBytes) {
        this.entries = entries;
        this.sizeInBytes = sizeInBytes;
    }

    /** An immutable copy. Returns the same list if it is of this class already. */
    public static Entries copyOf(List<LogEntry> entries) {
        if (entries instanceof Entries unchanging) {
            return unchanging;
        }
        return entries.isEmpty() ? NONE : new Entries(entries.toArray(new LogEntry[0]), sizeOf(entries));
    }

    /**
     * A list of these entries, without copying them.
     *
     * @param entries must not be modified any more
     * @param sizeInBytes the total {@link LogEntry#sizeInBytes()} of all entries
     */
    static Entries of(LogEntry[] entries, long sizeInBytes) {
        return new Entries(entries, sizeInBytes);
    }

    /** The total {@link LogEntry#sizeInBytes()} of a list of entries. */
    public static long sizeOf(List<LogEntry> entries) {
        if (entries instanceof Entries known) {
            return known.sizeInBytes;
        }
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).sizeInBytes();
        }
        return bytes;
    }

    @Override
    public Object[] toArray() {
        return Arrays.copyOf(entries, entries.length, Object[].class);
    }

    /** The total length of all payloads. */
    public long payloadBytes() {
        return sizeInBytes - (long) entries.length * LogEntry.OVERHEAD_BYTES;
    }

    @Override
    public LogEntry get(int position) {
        return entries[position];
    }

    /** Like {@link #subList}, but of this type: the same list if the range is all of it, otherwise a copy. */
    public Entries slice(int from, int to) {
        return from == 0 && to == entries.length ? this : copyOf(subList(from, to));
    }

    @Override
    public int size() {
        return entries.length;
    }
}
