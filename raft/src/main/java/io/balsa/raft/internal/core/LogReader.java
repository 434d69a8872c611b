package io.balsa.raft.internal.core;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads entries that were handed to the log storage.
 *
 * <p>Callers may ask only for the ranges that each method names. Any other range is a bug in the caller.
 */
public interface LogReader {
    /**
     * The index of the first entry that can be read. 1 unless the beginning of the log was compacted away; the same holds
     * for an empty log.
     */
    long firstIndex();

    /** The index of the last entry; {@code firstIndex() - 1} for an empty log. */
    long lastIndex();

    /**
     * The term of an entry.
     *
     * @param index from {@code firstIndex()} to {@code lastIndex()}
     */
    long termAt(long index);

    /**
     * Reads consecutive entries.
     *
     * @param fromIndex the first entry to read, from {@code firstIndex()} to {@code lastIndex()}
     * @param toIndex the last entry to read, inclusive, from {@code fromIndex} to {@code lastIndex()}
     * @param maxBytes reading stops before an entry that would exceed this sum of {@link LogEntry#sizeInBytes()}; the first
     *     entry is always returned
     * @return at least one entry, unmodifiable
     */
    List<LogEntry> read(long fromIndex, long toIndex, long maxBytes);

    /**
     * All entries of type {@link EntryType#CONFIGURATION} that can be read, in order. The core calls this once, when a
     * server starts. An implementation that reads its whole log at that time may collect them then.
     */
    default List<LogEntry> configurations() {
        List<LogEntry> found = new ArrayList<>();
        long next = firstIndex();
        while (next <= lastIndex()) {
            for (LogEntry entry : read(next, lastIndex(), 1 << 20)) {
                if (entry.type() == EntryType.CONFIGURATION) {
                    found.add(entry);
                }
                next = entry.index() + 1;
            }
        }
        return found;
    }
}
