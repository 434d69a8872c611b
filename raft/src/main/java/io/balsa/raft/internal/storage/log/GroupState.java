package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.port.StorageException;
import java.util.List;

/**
 * The log of one group within a {@link Journal}: its data directory, and the records that hold its entries. One thread
 * writes, any thread may read, and the compaction may copy old records to the journal's end meanwhile.
 */
final class GroupState {
    /** The usual limit of a record. It is small, because reading one entry reads the whole record. */
    private static final int RECORD_BYTES = 64 << 10;

    private final Journal journal;
    private final Runnable onFreed;
    private final String name;
    private final String storeId;

    /** Changed only under this object's lock. */
    private volatile Placed placed;

    /** The last record of this group. */
    private volatile long lastAt;
    // Guarded by this.
    private long factsAt;
    /**
     * Grows when entries are replaced or reset, but not when the beginning is truncated. Tells a copy in progress to read
     * again.
     */
    private long version;

    private Copying copying;

    /** The records with one number. */
    private record Placed(int number, LogIndex index) {}

    /** A copy of the log that will replace the old records. */
    private static final class Copying {
        private final Placed copy;
        private final long startedAt;
        /** The last entry that was copied and not replaced since. */
        private long copied;

        Copying(Placed copy, long startedAt) {
            this.copy = copy;
            this.startedAt = startedAt;
            this.copied = copy.index.lastIndex();
        }
    }

    /**
     * Opens the log of a group that the journal has.
     *
     * @param number of its records
     * @param index where its entries are
     * @param factsAt the journal entry with its latest facts
     * @param lastAt the journal entry with its latest record
     * @param onFreed called, with this object's lock, when the group needs fewer records than before
     */
    GroupState(
            Journal journal,
            String name,
            String storeId,
            int number,
            LogIndex index,
            long factsAt,
            long lastAt,
            Runnable onFreed) {
        this.journal = journal;
        this.name = name;
        this.storeId = storeId;
        this.placed = new Placed(number, index);
        this.factsAt = factsAt;
        this.lastAt = lastAt;
        this.onFreed = onFreed;
    }

    /** Adds an empty log to the journal. It is durable when {@link #lastAt} is. */
    static GroupState begin(Journal journal, String name, String storeId, int number, Runnable onFreed) {
        GroupState begun = new GroupState(journal, name, storeId, number, new LogIndex(1), 0, 0, onFreed);
        begun.writeFacts();
        return begun;
    }

    String name() {
        return name;
    }

    /** The store id of the group's data directory, in hexadecimal digits. */
    String storeId() {
        return storeId;
    }

    LogIndex index() {
        return placed.index;
    }

    /** The last record of this group. */
    long lastAt() {
        return lastAt;
    }

    void append(List<LogEntry> appended) {
        Entries entries = Entries.copyOf(appended);
        LogChecks.checkAppend(entries, index().firstIndex(), index().lastIndex());
        LogChecks.checkPayloads(entries, SegmentedLogStorage.MAX_PAYLOAD_BYTES);
        synchronized (this) {
            long first = entries.get(0).index();
            if (first <= index().lastIndex()) {
                version++;
                onFreed.run();
                if (copying != null) {
                    copying.copied = Math.min(copying.copied, first - 1);
                }
            }
            append(placed, entries);
        }
        journal.relieve();
    }

    private void append(Placed target, List<LogEntry> entries) {
        EntryBytes.split(Entries.copyOf(entries), RECORD_BYTES, 0, part -> appendRecord(target, part));
    }

    private void appendRecord(Placed target, List<LogEntry> entries) {
        byte[] record = GroupRecord.encode(new GroupRecord.Append(target.number, entries));
        lastAt = journal.append(record);
        target.index.append(lastAt, Journal.lengthOf(record.length), entries);
    }

    private void write(GroupRecord record) {
        lastAt = journal.append(GroupRecord.encode(record));
    }

    void truncatePrefix(long firstIndexToKeep) {
        LogChecks.checkTruncatePrefix(firstIndexToKeep, index().firstIndex(), index().lastIndex());
        journal.checkUsable();
        synchronized (this) {
            if (firstIndexToKeep > index().firstIndex()) {
                write(new GroupRecord.Begin(placed.number, firstIndexToKeep));
                begin(index(), firstIndexToKeep);
                onFreed.run();
            }
        }
    }

    /** Truncates an index below an entry, which may be the one after the last. */
    static void begin(LogIndex index, long firstIndex) {
        if (firstIndex > index.lastIndex()) {
            index.reset(firstIndex);
        } else {
            index.truncateBelow(firstIndex);
        }
    }

    /** Removes all entries and sets the first index. Durable when {@link #lastAt} is. */
    void reset(long firstIndex) {
        LogChecks.checkReset(firstIndex);
        synchronized (this) {
            version++;
            giveUpCopy();
            write(new GroupRecord.Reset(placed.number, firstIndex));
            index().reset(firstIndex);
            onFreed.run();
        }
    }

    /** Marks the log as deleted. */
    synchronized void remove() {
        version++;
        giveUpCopy();
        write(new GroupRecord.Remove(placed.number));
        onFreed.run();
    }

    List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        LogChecks.checkRange(fromIndex, toIndex, index().firstIndex(), index().lastIndex());
        return RecordReads.read(fromIndex, toIndex, maxBytes, this::readFrom);
    }

    /** The entries of one record from an index on, without those that were replaced later. */
    private List<LogEntry> readFrom(long wanted) {
        return journal.withPlacesKept(() -> {
            while (true) {
                Placed now = placed;
                LogChecks.checkIndex(wanted, now.index.firstIndex(), now.index.lastIndex());
                LogIndex.Location location = now.index.locate(wanted);
                List<LogEntry> record = readRecord(now.number, location);
                int from = (int) (wanted - location.firstIndex());
                int to = (int) (location.lastIndex() - location.firstIndex() + 1);
                if (to > record.size()) {
                    throw damaged(location, "the record has only " + record.size() + " entries");
                }
                List<LogEntry> entries = record.subList(from, to);
                if (now.index.agreesWith(entries)) {
                    return entries;
                }
                // If the writer replaced the entry meanwhile, look it up again. Otherwise the disk returned wrong data.
                if (now.index.isAt(wanted, location)) {
                    throw damaged(location, "an entry has another term than when it was written");
                }
            }
        });
    }

    private List<LogEntry> readRecord(int number, LogIndex.Location location) {
        try {
            if (GroupRecord.decode(journal.payloadAt(location.place())) instanceof GroupRecord.Append append
                    && append.number() == number
                    && append.entries().get(0).index() == location.firstIndex()) {
                return append.entries();
            }
        } catch (DamagedRecordException e) {
            throw damaged(location, e.getMessage());
        }
        throw damaged(location, "not the record of entry " + location.firstIndex());
    }

    private StorageException damaged(LogIndex.Location location, String what) {
        return new StorageException("damaged shared log in " + journal.where() + ": entry " + location.place()
                + ", which belongs to group '" + name + "': " + what);
    }

    /** Writes the facts of the group at the journal's end, so that the segments with the former ones can be deleted. */
    synchronized void writeFacts() {
        writeFacts(placed, 0);
    }

    private void writeFacts(Placed of, int replaced) {
        write(new GroupRecord.Facts(of.number, replaced, of.index.firstIndex(), of.index.lastIndex(), storeId, name));
        factsAt = lastAt;
    }

    /** Whether the latest facts of the group are at or behind a journal entry. */
    synchronized boolean hasFactsFrom(long entry) {
        return factsAt >= entry;
    }

    /** The first journal entry that holds entries of this group. {@link Long#MAX_VALUE} if there is none. */
    synchronized long firstNeeded() {
        long first = index().firstPlace();
        return copying == null ? first : Math.min(first, copying.startedAt);
    }

    /** The size of the records that the group needs, in bytes. */
    synchronized long neededBytes() {
        return index().bytes() + (copying == null ? 0 : copying.copy.index.bytes());
    }

    /** Starts a copy of the log at the journal's end, under a number that no record has used. */
    synchronized void beginCopy(int number) {
        write(new GroupRecord.Copy(number));
        copying = new Copying(new Placed(number, new LogIndex(index().firstIndex())), lastAt);
    }

    /**
     * Copies the next entries. When all are copied, a single journal entry makes the copy replace the old records. After a
     * crash, that entry is either there or not.
     *
     * @return whether there is nothing more to copy
     */
    boolean copySome(long maxBytes) {
        long from;
        long to;
        long seen;
        synchronized (this) {
            if (copying == null) {
                return true;
            }
            from = copying.copied + 1;
            to = index().lastIndex();
            seen = version;
            if (from < index().firstIndex()) {
                // The writer has truncated the log beyond the copy. The copy would have a gap, and the old records may
                // not
                // need to be copied any more.
                giveUpCopy();
                return true;
            }
        }
        List<LogEntry> entries = from <= to ? readUnlessGone(from, to, maxBytes, seen) : List.of();
        synchronized (this) {
            if (copying == null) {
                return true;
            }
            if (version != seen || from < index().firstIndex()) {
                return false;
            }
            if (!entries.isEmpty()) {
                append(copying.copy, entries);
                copying.copied = copying.copy.index.lastIndex();
            }
            if (copying.copied < index().lastIndex()) {
                return false;
            }
            takeCopy();
            return true;
        }
    }

    /** Returns nothing if the writer removed these entries meanwhile. The next call then copies others. */
    private List<LogEntry> readUnlessGone(long from, long to, long maxBytes, long seen) {
        try {
            return read(from, to, maxBytes);
        } catch (RuntimeException e) {
            synchronized (this) {
                if (version == seen && from >= index().firstIndex()) {
                    throw e;
                }
                return List.of();
            }
        }
    }

    private void takeCopy() {
        Placed copy = copying.copy;
        if (index().firstIndex() > copy.index.firstIndex()) {
            begin(copy.index, index().firstIndex());
        }
        writeFacts(copy, placed.number);
        placed = copy;
        copying = null;
        onFreed.run();
    }

    private void giveUpCopy() {
        if (copying != null) {
            write(new GroupRecord.Remove(copying.copy.number));
            copying = null;
        }
    }
}
