package io.balsa.raft.internal.storage.log;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Limits the size of a {@link Journal} to twice the size of the groups' logs, and a few segments. It deletes the first
 * segments when no group needs them. If a group that writes little, or keeps many entries, still needs them, its log is
 * copied to the end of the journal first.
 *
 * <p>Before segments are deleted, the facts of all groups are written again behind them and synced. Each step is small, and
 * its thread holds the journal's disk lock.
 */
final class JournalCompaction {
    /** This many segments are allowed on top of twice the needed size. */
    private static final int SPARED_SEGMENTS = 2;

    /** A step copies at most this much, and at most a quarter of a segment. */
    private static final int MAX_COPIED_BYTES = 1 << 20;

    private static final int COPIES_PER_SEGMENT = 4;

    /** A purge copies all logs, so it begins at once only if they fit in this fraction of a segment. */
    private static final int PURGED_FRACTION = 8;

    private enum Need {
        NOTHING,
        TRUNCATION,
        COPY
    }

    private final Journal journal;
    private final Collection<GroupState> groups;
    private final IntSupplier newNumber;
    private final long segmentBytes;

    /** Whether a group needs fewer records than at the last assessment. */
    private volatile boolean changed = true;

    private volatile Need need = Need.NOTHING;
    private volatile boolean overdue;
    /** The end of the journal at the last assessment. */
    private volatile long assessedTo;
    /** The group whose log is being copied, or null. Changed with the disk lock. */
    private volatile GroupState copied;
    /** The beginning that the last truncation asked for. Changed with the disk lock. */
    private volatile long triedTo;

    /** The beginning that the last purge asked for. Changed with the disk lock. */
    private volatile long purgeTo;

    /** The last record of the log that was removed last. Changed with the disk lock. */
    private volatile long removedAt;

    /** What the next purge may copy on top of that fraction. Guarded by the disk lock. */
    private long purgeBudgetBytes;

    private volatile boolean isPurgeLong;

    /**
     * @param groups all groups, including those that are added later
     * @param newNumber returns a number that no record has used
     */
    JournalCompaction(Journal journal, Collection<GroupState> groups, IntSupplier newNumber, int segmentBytes) {
        this.journal = journal;
        this.groups = groups;
        this.newNumber = newNumber;
        this.segmentBytes = segmentBytes;
    }

    /** Called by any thread when a group needs fewer records than before. */
    void onFreed() {
        changed = true;
    }

    void onRemoved(long lastRecord) {
        removedAt = lastRecord;
    }

    /** Whether records of a removed log are left. A corrupt one keeps the journal from opening, since its owner is then unknown. */
    boolean hasRemovedRecords() {
        return removedAt >= journal.firstIndex();
    }

    /** Makes the next steps delete those records, once the budget covers a copy of all logs. The caller holds the disk lock. */
    void purge(long moreBudgetBytes) {
        if (!hasRemovedRecords() || removedAt < purgeTo) {
            return;
        }
        purgeBudgetBytes += moreBudgetBytes;
        long excessBytes = groups.stream().mapToLong(GroupState::neededBytes).sum() - segmentBytes / PURGED_FRACTION;
        if (excessBytes <= purgeBudgetBytes) {
            isPurgeLong = excessBytes > 0;
            purgeBudgetBytes = 0;
            journal.endSegment();
            purgeTo = journal.lastIndex() + 1;
            changed = true;
        }
    }

    boolean isInLongPurge() {
        return isPurgeLong && purgeTo > triedTo;
    }

    /** Whether there is work. May be called from any thread. */
    boolean isDue() {
        if (changed || journal.bytesFrom(assessedTo) >= segmentBytes / 2) {
            assess();
        }
        return need != Need.NOTHING;
    }

    /** Whether the journal is so large that the work must not wait for idle time. May be called from any thread. */
    boolean isOverdue() {
        return isDue() && overdue;
    }

    private void assess() {
        changed = false;
        assessedTo = journal.lastIndex() + 1;
        long first = journal.firstIndex();
        long size = journal.bytesFrom(first);
        long allowed = SPARED_SEGMENTS * segmentBytes;
        for (GroupState group : groups) {
            allowed += 2 * group.neededBytes();
        }
        overdue = size > allowed + allowed / 2;
        if (journal.bytesFrom(Math.max(first, triedTo)) - journal.bytesFrom(firstNeeded()) >= segmentBytes) {
            need = Need.TRUNCATION;
        } else if (purgeTo > triedTo) {
            need = firstNeeded() >= purgeTo ? Need.TRUNCATION : Need.COPY;
        } else {
            need = copied != null || size > allowed ? Need.COPY : Need.NOTHING;
        }
    }

    private long firstNeeded() {
        long first = journal.lastIndex() + 1;
        for (GroupState group : groups) {
            first = Math.min(first, group.firstNeeded());
        }
        return first;
    }

    /** Does one step of the work. The caller holds the disk lock. */
    void step() {
        assess();
        switch (need) {
            case TRUNCATION -> truncate();
            case COPY -> copy();
            case NOTHING -> {
                return;
            }
        }
        assess();
    }

    private void truncate() {
        long first = firstNeeded();
        triedTo = first;
        for (GroupState group : groups) {
            if (!group.hasFactsFrom(first)) {
                group.writeFacts();
            }
        }
        journal.syncAll();
        journal.truncatePrefix(first);
    }

    private void copy() {
        if (copied == null) {
            Optional<GroupState> last = groups.stream().min(Comparator.comparingLong(GroupState::firstNeeded));
            if (last.isEmpty() || last.get().firstNeeded() == Long.MAX_VALUE) {
                return;
            }
            last.get().beginCopy(newNumber.getAsInt());
            copied = last.get();
        }
        if (copied.copySome(Math.min(MAX_COPIED_BYTES, segmentBytes / COPIES_PER_SEGMENT))) {
            copied = null;
        }
        journal.relieve();
    }
}
