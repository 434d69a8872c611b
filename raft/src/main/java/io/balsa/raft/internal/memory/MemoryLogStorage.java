package io.balsa.raft.internal.memory;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.log.LogChecks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Keeps the log until the process ends. For tests, and for groups that may lose their state when all their servers stop. */
public final class MemoryLogStorage implements LogStorage {
    private final ArrayList<LogEntry> entries = new ArrayList<>();
    /** For each entry and for the end of the log, the total size of all entries before it, also of deleted ones. */
    private long[] bytesBefore = new long[1];

    private long firstIndex = 1;

    @Override
    public synchronized void append(List<LogEntry> appended) {
        LogChecks.checkAppend(Entries.copyOf(appended), firstIndex(), lastIndex());
        int keep = (int) (appended.get(0).index() - firstIndex);
        entries.subList(keep, entries.size()).clear();
        entries.addAll(appended);
        if (bytesBefore.length <= entries.size()) {
            bytesBefore = Arrays.copyOf(bytesBefore, 2 * entries.size());
        }
        for (int i = keep; i < entries.size(); i++) {
            bytesBefore[i + 1] = bytesBefore[i] + entries.get(i).sizeInBytes();
        }
    }

    @Override
    public synchronized long sizeInBytes(long fromIndex, long toIndex) {
        long from = Math.max(fromIndex, firstIndex) - firstIndex;
        long end = Math.min(toIndex, lastIndex()) + 1 - firstIndex;
        return from < end ? bytesBefore[(int) end] - bytesBefore[(int) from] : 0;
    }

    @Override
    public void sync() {
        // Memory needs no sync.
    }

    @Override
    public synchronized long firstIndex() {
        return firstIndex;
    }

    @Override
    public synchronized long lastIndex() {
        return firstIndex + entries.size() - 1;
    }

    @Override
    public synchronized long termAt(long index) {
        LogChecks.checkIndex(index, firstIndex(), lastIndex());
        return entries.get((int) (index - firstIndex)).term();
    }

    @Override
    public synchronized List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        LogChecks.checkRange(fromIndex, toIndex, firstIndex(), lastIndex());
        List<LogEntry> result = new ArrayList<>();
        long bytes = 0;
        for (long index = fromIndex; index <= toIndex; index++) {
            LogEntry entry = entries.get((int) (index - firstIndex));
            bytes += entry.sizeInBytes();
            if (bytes > maxBytes && !result.isEmpty()) {
                break;
            }
            result.add(entry);
        }
        return List.copyOf(result);
    }

    @Override
    public synchronized void truncatePrefix(long firstIndexToKeep) {
        LogChecks.checkTruncatePrefix(firstIndexToKeep, firstIndex(), lastIndex());
        int deleted = (int) (firstIndexToKeep - firstIndex);
        entries.subList(0, deleted).clear();
        System.arraycopy(bytesBefore, deleted, bytesBefore, 0, entries.size() + 1);
        firstIndex = firstIndexToKeep;
        if (entries.size() < bytesBefore.length / 8) {
            entries.trimToSize();
            bytesBefore = Arrays.copyOf(bytesBefore, entries.size() + 1);
        }
    }

    @Override
    public synchronized void reset(long newFirstIndex) {
        LogChecks.checkReset(newFirstIndex);
        entries.clear();
        firstIndex = newFirstIndex;
    }

    @Override
    public void close() {
        // The content stays readable, for tests that simulate a restart.
    }
}
