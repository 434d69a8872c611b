package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.LogStorage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * The entries that a member has applied since its snapshot, for a replay. A committed entry may be applied before the
 * log has it, or while the log has another in its place, so the latest ones stay in memory. Used by the applier.
 */
final class AppliedLog {
    private static final long MAX_TAIL_BYTES = 16 << 10;
    private static final long READ_BYTES = 1 << 20;

    private final LogStorage log;
    private final Deque<LogEntry> tail = new ArrayDeque<>();
    private long bytesSinceTrim;

    /** How far {@link #isSuperseded} has read, and the last seal whose checksums it has found. */
    private long scannedIndex;

    private long lastSealIndex;

    AppliedLog(LogStorage log) {
        this.log = log;
    }

    void add(LogEntry entry) {
        tail.add(entry);
        bytesSinceTrim += entry.sizeInBytes();
        // A marker follows the last command, so an idle group keeps none of its commands here.
        if (bytesSinceTrim >= MAX_TAIL_BYTES || Marker.hasEnvelope(entry)) {
            bytesSinceTrim = 0;
            trim();
        }
    }

    void clear() {
        tail.clear();
    }

    /** A log that has an entry's index and term has all entries before it too. */
    private void trim() {
        try {
            long lastIndex = log.lastIndex();
            for (Iterator<LogEntry> newest = tail.descendingIterator(); newest.hasNext(); ) {
                LogEntry entry = newest.next();
                if (entry.index() <= lastIndex
                        && (entry.index() < log.firstIndex() || log.termAt(entry.index()) == entry.term())) {
                    tail.removeIf(earlier -> earlier.index() <= entry.index());
                    return;
                }
            }
        } catch (RuntimeException _) {
            // The log was cut meanwhile. The next attempt sees its new range.
        }
    }

    /**
     * Passes on the entries after one index, up to the last one that was added.
     *
     * @return their size
     * @throws RuntimeException if a newer snapshot has deleted them meanwhile
     */
    long replay(long afterIndex, long lastIndex, Consumer<LogEntry> apply) {
        long bytes = 0;
        long inLog = tail.isEmpty() ? lastIndex : tail.getFirst().index() - 1;
        for (long next = afterIndex + 1; next <= inLog; ) {
            for (LogEntry entry : log.read(next, inLog, READ_BYTES)) {
                apply.accept(entry);
                bytes += entry.sizeInBytes();
                next++;
            }
        }
        for (LogEntry entry : tail) {
            if (entry.index() > afterIndex) {
                apply.accept(entry);
                bytes += entry.sizeInBytes();
            }
        }
        return bytes;
    }

    /** False if the log shows that an entry is no seal, or not the last one. */
    boolean mayBeLastSeal(long index) {
        boolean mayBeSeal = index < log.firstIndex()
                || index > log.lastIndex()
                || Marker.in(log.read(index, index, 1).getFirst()).orElse(null) instanceof Marker.Seal;
        return mayBeSeal && !isSuperseded(index);
    }

    /** Whether the log has the checksums of a later seal. A member that catches up then need not pause for this one. */
    boolean isSuperseded(long sealIndex) {
        try {
            scannedIndex = Math.max(scannedIndex, Math.max(sealIndex, log.firstIndex() - 1));
            for (long end = log.lastIndex(); lastSealIndex <= sealIndex && scannedIndex < end; ) {
                for (LogEntry entry : log.read(scannedIndex + 1, end, READ_BYTES)) {
                    scannedIndex = entry.index();
                    if (Marker.in(entry).orElse(null) instanceof Marker.Checksums checksums) {
                        lastSealIndex = checksums.sealIndex();
                    }
                }
            }
        } catch (RuntimeException _) {
            // The log was cut meanwhile. That only costs a snapshot.
        }
        return lastSealIndex > sealIndex;
    }
}
