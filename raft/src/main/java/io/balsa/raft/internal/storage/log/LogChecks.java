package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.Invariant;

/**
 * Checks the arguments of {@link io.balsa.raft.internal.port.storage.LogStorage}, for all its implementations. A wrong
 * argument is a broken invariant.
 */
public final class LogChecks {
    private LogChecks() {}

    /** Entries must be consecutive, and begin at an index of the log or directly after the last one. */
    public static void checkAppend(Entries entries, long firstIndex, long lastIndex) {
        Invariant.check(!entries.isEmpty(), "an append has entries");
        long index = entries.get(0).index();
        Invariant.check(
                index >= firstIndex && index <= lastIndex + 1,
                "an append begins at most one above the last index: %d, last %d",
                index,
                lastIndex);
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            Invariant.check(
                    entry.index() == index,
                    "the entries of an append are consecutive: %d, not %d",
                    index,
                    entry.index());
            index++;
        }
    }

    /** No payload may exceed the limit. */
    static void checkPayloads(Entries entries, int maxBytes) {
        if (entries.payloadBytes() <= maxBytes) {
            return;
        }
        for (LogEntry entry : entries) {
            Invariant.check(
                    entry.payload().length <= maxBytes,
                    "a payload has at most %d bytes, not %d",
                    maxBytes,
                    entry.payload().length);
        }
    }

    /** A log is truncated at one of its entries, or directly after the last one. */
    public static void checkTruncatePrefix(long firstIndexToKeep, long firstIndex, long lastIndex) {
        Invariant.check(
                firstIndexToKeep >= firstIndex && firstIndexToKeep <= lastIndex + 1,
                "a log is cut at the beginning within its entries: at %d, last %d",
                firstIndexToKeep,
                lastIndex);
    }

    /** A log begins at a positive index. */
    public static void checkReset(long firstIndex) {
        Invariant.check(firstIndex > 0, "a log begins at a positive index");
    }

    /** An index must be that of an entry of the log. */
    public static void checkIndex(long index, long firstIndex, long lastIndex) {
        Invariant.check(
                index >= firstIndex && index <= lastIndex,
                "only entries of the log are asked for: %d, last %d",
                index,
                lastIndex);
    }

    /** A range must have entries, and all must be in the log. */
    public static void checkRange(long fromIndex, long toIndex, long firstIndex, long lastIndex) {
        checkIndex(fromIndex, firstIndex, lastIndex);
        checkIndex(toIndex, firstIndex, lastIndex);
        Invariant.check(fromIndex <= toIndex, "a range is not empty: %d to %d", fromIndex, toIndex);
    }
}
