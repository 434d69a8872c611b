package io.balsa.raft.internal.core;

import io.balsa.raft.core.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The disk of a server. A crash keeps the synced entries, and possibly a beginning of the others. The disk refuses all
 * calls that {@link LogReader} and {@code LogStorage} do not allow.
 */
final class CrashingDisk implements LogReader {
    /** Only whole segments are deleted, so a log may begin earlier than it has to. */
    private static final long SEGMENT = 3;

    /** An operation on the log. Operations are carried out in order. */
    private sealed interface Task {
        record Append(Ready.Append append) implements Task {}

        record TruncatePrefix(long firstIndexToKeep) implements Task {}

        record Reset(long firstIndex) implements Task {}
    }

    private final List<LogEntry> entries = new ArrayList<>();
    private final Deque<Task> tasks = new ArrayDeque<>();
    private long firstIndex = 1;
    private HardState hardState = HardState.INITIAL;
    private SnapshotMetadata snapshot;

    HardState hardState() {
        return hardState;
    }

    void save(HardState state) {
        hardState = state;
    }

    /** The latest snapshot. */
    Optional<SnapshotMetadata> snapshot() {
        return Optional.ofNullable(snapshot);
    }

    /** Makes a snapshot durable, unless there is a later one. */
    void publish(SnapshotMetadata metadata) {
        if (snapshot == null || metadata.index() > snapshot.index()) {
            snapshot = metadata;
        }
    }

    /** Prepares the log before a server starts. A log that does not continue after the snapshot is deleted. */
    void recover() {
        if (snapshot != null) {
            long index = snapshot.index();
            boolean other = index >= firstIndex && index <= lastIndex() && termAt(index) != snapshot.term();
            if (other || lastIndex() < index) {
                reset(index + 1);
            }
        }
    }

    /** Queues an append. Until it is written, a reader does not see it and a crash loses it. */
    void queue(Ready.Append append) {
        tasks.addLast(new Task.Append(append));
    }

    /** Queues the deletion of entries at the beginning. */
    void queueTruncatePrefix(long firstIndexToKeep) {
        tasks.addLast(new Task.TruncatePrefix(firstIndexToKeep));
        runLeadingTasks();
    }

    /** Queues a reset of the log to a new first index. */
    void queueReset(long newFirstIndex) {
        tasks.addLast(new Task.Reset(newFirstIndex));
    }

    int unsyncedAppends() {
        return (int) tasks.stream().filter(Task.Append.class::isInstance).count();
    }

    int unsyncedEntries() {
        return tasks.stream()
                .mapToInt(task -> task instanceof Task.Append append
                        ? append.append().entries().size()
                        : 0)
                .sum();
    }

    /**
     * Writes the oldest of the queued appends, and makes them durable.
     *
     * @return the sequence number of the last one
     */
    long sync(int appends) {
        long sequence = 0;
        int done = 0;
        while (done < appends) {
            Task task = tasks.removeFirst();
            if (task instanceof Task.Append append) {
                append.append().entries().forEach(this::write);
                sequence = append.append().sequence();
                done++;
            } else {
                run(task);
            }
        }
        runLeadingTasks();
        return sequence;
    }

    private void runLeadingTasks() {
        while (tasks.peekFirst() instanceof Task.TruncatePrefix task) {
            tasks.removeFirst();
            run(task);
        }
    }

    private void run(Task task) {
        if (task instanceof Task.TruncatePrefix truncate) {
            truncatePrefix(truncate.firstIndexToKeep());
        } else if (task instanceof Task.Reset reset) {
            reset(reset.firstIndex());
        }
    }

    private void truncatePrefix(long firstIndexToKeep) {
        if (firstIndexToKeep > lastIndex() + 1) {
            throw new AssertionError("keep from " + firstIndexToKeep + " on, of a log that ends at " + lastIndex());
        }
        long newFirst = firstIndexToKeep - (firstIndexToKeep - 1) % SEGMENT;
        if (newFirst > firstIndex) {
            entries.subList(0, (int) (newFirst - firstIndex)).clear();
            firstIndex = newFirst;
        }
    }

    private void reset(long newFirstIndex) {
        entries.clear();
        firstIndex = newFirstIndex;
    }

    /** Loses the entries that were not synced, except for this many. */
    void crash(int keptEntries) {
        int kept = keptEntries;
        while (kept > 0 && !tasks.isEmpty()) {
            Task task = tasks.removeFirst();
            if (task instanceof Task.Append append) {
                for (LogEntry entry : append.append().entries()) {
                    if (kept > 0) {
                        kept--;
                        write(entry);
                    }
                }
            } else {
                run(task);
            }
        }
        tasks.clear();
    }

    /** Loses synced entries. No correct disk does that. */
    void loseFrom(long index) {
        entries.subList((int) (index - firstIndex), entries.size()).clear();
    }

    /** The log as it would be after a crash. */
    List<LogEntry> durableEntries() {
        return Collections.unmodifiableList(entries);
    }

    /** Up to this index, the log and the snapshot are durable. */
    long durableIndex() {
        return Math.max(lastIndex(), snapshot == null ? 0 : snapshot.index());
    }

    /** Whether an entry is durable, either in the log or, if it is committed, in the snapshot. */
    boolean holds(LogEntry entry) {
        if (snapshot != null && entry.index() <= snapshot.index()) {
            return true;
        }
        return entry.index() >= firstIndex
                && entry.index() <= lastIndex()
                && entries.get((int) (entry.index() - firstIndex)).equals(entry);
    }

    private void write(LogEntry entry) {
        if (entry.index() > lastIndex() + 1) {
            throw new AssertionError("a gap in the log before " + entry);
        }
        if (entry.index() < firstIndex) {
            throw new AssertionError("the log begins at " + firstIndex + ", after " + entry);
        }
        if (entry.index() <= lastIndex()) {
            loseFrom(entry.index());
        }
        entries.add(entry);
    }

    @Override
    public long firstIndex() {
        return firstIndex;
    }

    @Override
    public long lastIndex() {
        return firstIndex + entries.size() - 1;
    }

    @Override
    public long termAt(long index) {
        checkReadable(index);
        return entries.get((int) (index - firstIndex)).term();
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        checkReadable(fromIndex);
        checkReadable(toIndex);
        if (toIndex < fromIndex) {
            throw new AssertionError("read from " + fromIndex + " to " + toIndex);
        }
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
        return Collections.unmodifiableList(result);
    }

    private void checkReadable(long index) {
        if (index < firstIndex || index > lastIndex()) {
            throw new AssertionError(
                    "asked for entry " + index + " of a log from " + firstIndex + " to " + lastIndex());
        }
    }
}
