package io.balsa.statemachine;

import java.util.Map;

/**
 * The latest changes of all keys, in their order. Reads of earlier revisions and watches need them.
 *
 * <p>It belongs to this server and not to the replicated state: it is not in snapshots, and begins anew after a restore. No command may
 * depend on it. The changes of the current entry stay also beyond the limits, so that a watch that has seen the entry before misses nothing.
 */
final class KeyHistory {
    private static final int INITIAL_CAPACITY = 64;

    /** The heap of a change, or of the value before it, without the bytes of key and value. */
    private static final int CHANGE_HEAP_BYTES = 100;

    /**
     * Old changes are no longer in the cache of the processor. It fetches several at a time, so this part of the changes is dropped
     * together.
     */
    private static final int SHARE_DROPPED_TOGETHER = 128;

    private final StateMachineLimits limits;

    // Rings of one length, a power of two. What is often looked up is not in the changes, since these are all over the
    // heap.
    private KeyChange[] changes = new KeyChange[INITIAL_CAPACITY];
    private long[] revisions = new long[INITIAL_CAPACITY];
    private int[] heapSizes = new int[INITIAL_CAPACITY];

    private int first;
    private int size;
    private long heapBytes;
    private long droppedThrough;
    private final long restoredAt;
    private final ForgottenChanges forgottenDeletions = new ForgottenChanges();
    private long addedChanges;
    private long addedBytes;

    /** See {@link #extendBy}. */
    private long extraBytes;

    /** @param droppedThrough the index at which the history begins */
    KeyHistory(StateMachineLimits limits, long droppedThrough) {
        this.limits = limits;
        this.droppedThrough = droppedThrough;
        this.restoredAt = droppedThrough;
    }

    /** Raises the limit of bytes until the next call, and that of changes with it; 0 for the usual limits. */
    void extendBy(long bytes) {
        extraBytes = bytes;
    }

    /**
     * Adds a change, and drops the oldest ones beyond the limits.
     *
     * @param deletions the deleted keys. Those whose deletion is dropped are removed
     */
    void add(KeyChange change, Map<byte[], KeyDeletion> deletions) {
        if (size == changes.length) {
            grow();
        }
        int slot = slot(size);
        changes[slot] = change;
        revisions[slot] = change.revision();
        heapSizes[slot] = heapBytesOf(change);
        heapBytes += heapSizes[slot];
        size++;
        addedChanges++;
        addedBytes += heapSizes[slot];
        long maxSize = limits.of(StateLimit.KEY_CHANGES) + (extraBytes > 0 ? limits.of(StateLimit.KEYS) : 0);
        long maxBytes = limits.of(StateLimit.KEY_CHANGE_BYTES) + extraBytes;
        if (size > maxSize || heapBytes > maxBytes) {
            drop(
                    maxSize - maxSize / SHARE_DROPPED_TOGETHER,
                    maxBytes - maxBytes / SHARE_DROPPED_TOGETHER,
                    change.revision(),
                    deletions);
        }
    }

    /**
     * Drops what earlier entries left beyond the limit of bytes. One entry can delete most of the state, and other commands than those on keys
     * may then fill the freed capacity.
     *
     * @param index of the current entry
     */
    void trim(long index, Map<byte[], KeyDeletion> deletions) {
        drop(Long.MAX_VALUE, limits.of(StateLimit.KEY_CHANGE_BYTES) + extraBytes, index, deletions);
    }

    private void grow() {
        KeyChange[] largerChanges = new KeyChange[size * 2];
        long[] largerRevisions = new long[size * 2];
        int[] largerHeapSizes = new int[size * 2];
        for (int i = 0; i < size; i++) {
            largerChanges[i] = changes[slot(i)];
            largerRevisions[i] = revisions[slot(i)];
            largerHeapSizes[i] = heapSizes[slot(i)];
        }
        changes = largerChanges;
        revisions = largerRevisions;
        heapSizes = largerHeapSizes;
        first = 0;
    }

    private void drop(long maxSize, long maxBytes, long currentIndex, Map<byte[], KeyDeletion> deletions) {
        while ((size > maxSize || heapBytes > maxBytes) && revisions[first] < currentIndex) {
            KeyChange oldest = changes[first];
            changes[first] = null;
            heapBytes -= heapSizes[first];
            droppedThrough = revisions[first];
            first = slot(1);
            size--;
            oldest.forgetPrevious();
            if (oldest instanceof KeyDeletion deletion) {
                deletions.remove(deletion.key(), deletion);
                forgottenDeletions.add(deletion.key(), deletion.revision());
            }
        }
    }

    /** What this change adds: itself if it deletes the key, and the value before, which would otherwise be gone. */
    private static int heapBytesOf(KeyChange change) {
        KeyChange before = change.previous();
        int ofDeletion = change.after() == null ? CHANGE_HEAP_BYTES + change.key().length : 0;
        return before == null || before.after() == null
                ? ofDeletion
                : ofDeletion + CHANGE_HEAP_BYTES + before.after().value().size();
    }

    private int slot(int position) {
        return (first + position) & (changes.length - 1);
    }

    /** Whether the state after this entry can be read, and all changes after it are here. */
    boolean reaches(long revision) {
        return revision >= droppedThrough;
    }

    /** Whether a key with this prefix may have been deleted after a revision, by a change that is not here. */
    boolean mayLackDeletion(byte[] prefix, long revision) {
        return revision < restoredAt || forgottenDeletions.mayHave(prefix, revision);
    }

    /** How many times the changes so far would have filled the history. */
    double turnover() {
        return (double) addedChanges / limits.of(StateLimit.KEY_CHANGES)
                + (double) addedBytes / Math.max(1, limits.of(StateLimit.KEY_CHANGE_BYTES));
    }

    /** The earliest revision that can be read. */
    long beginning() {
        return droppedThrough;
    }

    int size() {
        return size;
    }

    /** @param position from 0, the oldest, to {@link #size} - 1 */
    KeyChange get(int position) {
        return changes[slot(position)];
    }

    /** The entry that made the change at a position. */
    long revisionAt(int position) {
        return revisions[slot(position)];
    }

    /** The position of the first change after an entry; {@link #size} if there is none. */
    int firstAfter(long revision) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (revisionAt(middle) > revision) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    long heapBytes() {
        return heapBytes;
    }
}
