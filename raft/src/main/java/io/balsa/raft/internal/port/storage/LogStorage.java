package io.balsa.raft.internal.port.storage;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.LogReader;
import io.balsa.raft.port.StorageException;
import java.util.List;
import java.util.Optional;

/**
 * The durable log of one group.
 *
 * <p>One thread appends, truncates, resets, syncs and closes. Any thread may read at the same time. An entry can be read as
 * soon as {@link #append} has returned.
 *
 * <p>After a restart the log holds at least the entries that the last completed {@link #sync} covered. Entries that were
 * appended later may be missing, but only from the end of the log, and never in part.
 *
 * <p>Every method may throw a {@link StorageException}. The node then halts.
 */
public interface LogStorage extends LogReader, AutoCloseable {
    /**
     * Appends entries. They replace all entries from the index of the first one on, also after a restart.
     *
     * @param entries consecutive, at least one; the first index is from {@code firstIndex()} to {@code lastIndex() + 1}
     */
    void append(List<LogEntry> entries);

    /** Makes all appended entries durable. Returns when that is done. A failure is final for this object. */
    void sync();

    /**
     * About how much space the entries in a range take in this storage, in bytes, with headers and padding. Entries that the log does not
     * have count as nothing. From any thread. A node limits its log by this figure; the default does not know the size of payloads.
     *
     * @param toIndex inclusive
     */
    default long sizeInBytes(long fromIndex, long toIndex) {
        long entries = Math.min(toIndex, lastIndex()) - Math.max(fromIndex, firstIndex()) + 1;
        return Math.max(0, entries) * LogEntry.OVERHEAD_BYTES;
    }

    /** Whether new entries are stored encrypted. From any thread. */
    default boolean encrypts() {
        return false;
    }

    /** Whether there is work for {@link #idle()}. */
    default boolean hasIdleWork() {
        return false;
    }

    /**
     * Does the work that {@link #sync} postponed because no request depends on it. The thread that appends calls this some
     * milliseconds after the last sync, when it has nothing else to do.
     */
    default void idle() {
        // This storage postpones no work.
    }

    /**
     * The storage that this log shares with the logs of other groups. Its sync and its postponed work then cover all of
     * them. Empty for a log with files of its own.
     */
    default Optional<GroupLogs> shared() {
        return Optional.empty();
    }

    /**
     * Deletes entries at the beginning that are no longer needed. The storage may keep some of them: {@link #firstIndex()}
     * is then at or below the given index.
     *
     * <p>After a restart the log never begins earlier than now, and has no gap. There is one exception: a {@link #shared()}
     * log may begin at its old first entry after a crash, with all entries that it had, if nothing was synced since this
     * call.
     *
     * @param firstIndexToKeep from {@code firstIndex()} to {@code lastIndex() + 1}
     */
    void truncatePrefix(long firstIndexToKeep);

    /**
     * Deletes all entries, because a snapshot has replaced them. The empty log then continues at an index. This is durable
     * when the method returns. After a crash during the call, the log is either the old one or the new one.
     *
     * @param firstIndex the index of the next entry to append, at least 1
     */
    void reset(long firstIndex);

    /** Closes the files. Entries that were not synced may be lost. Closing twice does nothing. */
    @Override
    void close();
}
