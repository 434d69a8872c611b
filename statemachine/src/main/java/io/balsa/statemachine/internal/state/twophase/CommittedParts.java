package io.balsa.statemachine.internal.state.twophase;

import io.balsa.statemachine.internal.state.keys.KeyHistory;
import io.balsa.statemachine.internal.state.keys.KeySpan;

/**
 * The latest entries that executed prepared parts, each with the earliest entry that had prepared one of them. Together with {@link KeyHistory} it
 * tells which keys were about to change at an earlier revision.
 *
 * <p>Like that history it belongs to this server, so no command may depend on it. Its size is fixed.
 */
final class CommittedParts {
    /** The number of entries; a power of two. */
    static final int CAPACITY = 4096;

    // Rings, allocated on first use: most groups never take part in a transaction over several groups.
    private long[] finishedAt = {};
    private long[] preparedAt = {};
    private long count;

    void add(long preparedIndex, long finishedIndex) {
        if (count == 0) {
            finishedAt = new long[CAPACITY];
            preparedAt = new long[CAPACITY];
        }
        int last = slot(count - 1);
        if (finishedAt[last] == finishedIndex) {
            preparedAt[last] = Math.min(preparedAt[last], preparedIndex);
        } else {
            finishedAt[slot(count)] = finishedIndex;
            preparedAt[slot(count)] = preparedIndex;
            count++;
        }
    }

    private static int slot(long position) {
        return (int) (position & (CAPACITY - 1));
    }

    /** Whether all such entries after a revision are still here. */
    boolean reaches(long revision) {
        return count <= CAPACITY || finishedAt[slot(count)] <= revision;
    }

    /**
     * Whether a part that was prepared at a revision has changed a key of the span since. It may also say so for a later part that the same entry
     * executed.
     */
    boolean haveChanged(KeySpan span, long revision, KeyHistory history) {
        for (long i = count - 1; i >= Math.max(0, count - CAPACITY) && finishedAt[slot(i)] > revision; i--) {
            if (preparedAt[slot(i)] <= revision && hasChanged(span, finishedAt[slot(i)], history)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasChanged(KeySpan span, long entry, KeyHistory history) {
        for (int i = history.firstAfter(entry - 1); i < history.size() && history.revisionAt(i) == entry; i++) {
            if (span.contains(history.keyAt(i))) {
                return true;
            }
        }
        return false;
    }
}
