package io.balsa.statemachine.internal.state.keys;

import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.collections.PageRing;
import io.balsa.statemachine.internal.state.sessions.KeyChange;
import io.balsa.statemachine.internal.state.sessions.KeyDeletion;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.tables.ForgottenChanges;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.Map;

/**
 * The latest changes of all keys, in their order. Reads of earlier revisions and watches need them.
 *
 * <p>It belongs to this server and not to the replicated state: it is not in snapshots, and begins anew after a restore. No command may
 * depend on it. The changes of the current entry stay also beyond the limits, so that a watch that has seen the entry before misses nothing.
 *
 * <p>Each change keeps what its key had before: the replaced object, or a copy in {@link OverwrittenValues} if the value was overwritten in
 * place. In the second case the change itself refers to the key's live object, which the next write changes again. Its own value is then the
 * copy that this next write keeps, and that is dropped later.
 */
public final class KeyHistory {
    private static final int PAGE_BITS = 8;
    private static final int PAGE_SLOTS = 1 << PAGE_BITS;
    private static final long NO_ADDRESS = -1;

    /** The heap of a change, or of the value before it, without the bytes of key and value. */
    private static final int CHANGE_HEAP_BYTES = 100;

    /** This part of the changes is dropped together, which is cheaper than one for each write. */
    private static final int SHARE_DROPPED_TOGETHER = 128;

    /** Consecutive changes. What is often looked up is not in their objects, since these are all over the heap. */
    private static final class Page {
        final KeyChange[] changes = new KeyChange[PAGE_SLOTS];
        final long[] revisions = new long[PAGE_SLOTS];
        final int[] heapSizes = new int[PAGE_SLOTS];

        /** The change before; null if there was none, or if it has an address. */
        final KeyChange[] replaced = new KeyChange[PAGE_SLOTS];

        /** Where the value before is among the overwritten values. */
        final long[] addresses = new long[PAGE_SLOTS];

        /** How many changes later this one was overwritten in place; 0 if it was not. */
        final int[] overwrittenAfter = new int[PAGE_SLOTS];
    }

    private final StateMachineLimits limits;
    private final PageRing<Page> pages = new PageRing<>(Page::new);
    private final OverwrittenValues overwritten = new OverwrittenValues();

    /** The {@link KeyChange#number} of the oldest change. */
    private long first;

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
    public void extendBy(long bytes) {
        extraBytes = bytes;
    }

    /**
     * Adds a change, and drops the oldest ones beyond the limits.
     *
     * @param before the last change of the key, or null
     * @param deletions the deleted keys. Those whose deletion is dropped are removed
     */
    void add(KeyChange change, KeyChange before, Map<byte[], KeyDeletion> deletions) {
        append(change, change.revision(), before, NO_ADDRESS, heapBytesOf(change, before));
        dropBeyondLimits(change.revision(), deletions);
    }

    /** Like {@link #add}, for a value that the entry with this index is about to overwrite in place. */
    void addOverwrite(KeyValue value, long index, Map<byte[], KeyDeletion> deletions) {
        long number = value.number();
        if (number >= first) {
            pageOf(number).overwrittenAfter[slotOf(number)] = (int) (addedChanges - number);
        }
        append(value, index, null, overwritten.add(value), CHANGE_HEAP_BYTES + value.valueSize());
        dropBeyondLimits(index, deletions);
    }

    private void append(KeyChange change, long revision, KeyChange replaced, long address, int heapSize) {
        int slot = slotOf(addedChanges);
        Page page = slot == 0 ? pages.append() : pageOf(addedChanges);
        page.changes[slot] = change;
        page.revisions[slot] = revision;
        page.heapSizes[slot] = heapSize;
        page.replaced[slot] = replaced;
        page.addresses[slot] = address;
        page.overwrittenAfter[slot] = 0;
        change.setNumber(addedChanges);
        addedChanges++;
        addedBytes += heapSize;
        heapBytes += heapSize;
    }

    private void dropBeyondLimits(long index, Map<byte[], KeyDeletion> deletions) {
        long maxSize = limits.of(StateLimit.KEY_CHANGES) + (extraBytes > 0 ? limits.of(StateLimit.KEYS) : 0);
        long maxBytes = limits.of(StateLimit.KEY_CHANGE_BYTES) + extraBytes;
        if (size() > maxSize || heapBytes > maxBytes) {
            drop(
                    maxSize - maxSize / SHARE_DROPPED_TOGETHER,
                    maxBytes - maxBytes / SHARE_DROPPED_TOGETHER,
                    index,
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
        long maxBytes = limits.of(StateLimit.KEY_CHANGE_BYTES) + extraBytes;
        if (heapBytes > maxBytes) {
            drop(Long.MAX_VALUE, maxBytes, index, deletions);
        }
    }

    private void drop(long maxSize, long maxBytes, long currentIndex, Map<byte[], KeyDeletion> deletions) {
        long lastAddress = 0;
        while (size() > 0 && (size() > maxSize || heapBytes > maxBytes) && revisionAt(0) < currentIndex) {
            Page page = pageOf(first);
            int slot = slotOf(first);
            if (page.addresses[slot] != NO_ADDRESS) {
                lastAddress = page.addresses[slot];
            } else if (page.changes[slot] instanceof KeyDeletion deletion) {
                deletions.remove(deletion.key(), deletion);
                forgottenDeletions.add(deletion.key(), deletion.revision());
            }
            page.changes[slot] = null;
            page.replaced[slot] = null;
            heapBytes -= page.heapSizes[slot];
            droppedThrough = page.revisions[slot];
            first++;
        }
        pages.dropBefore(first >>> PAGE_BITS);
        overwritten.dropBefore(lastAddress);
    }

    /** What this change adds: itself if it deletes the key, and the value before, which would otherwise be gone. */
    private static int heapBytesOf(KeyChange change, KeyChange before) {
        int ofDeletion = change.after() == null ? CHANGE_HEAP_BYTES + change.key().length : 0;
        return before == null || before.after() == null
                ? ofDeletion
                : ofDeletion + CHANGE_HEAP_BYTES + before.after().valueSize();
    }

    private Page pageOf(long number) {
        return pages.get(number >>> PAGE_BITS);
    }

    private static int slotOf(long number) {
        return (int) number & (PAGE_SLOTS - 1);
    }

    /** The change before one; null if there was none, or if the history no longer has it. */
    KeyChange previous(KeyChange change) {
        return change.number() < first ? null : before(change.number(), change.key());
    }

    private KeyChange before(long number, byte[] key) {
        long address = pageOf(number).addresses[slotOf(number)];
        return address == NO_ADDRESS ? pageOf(number).replaced[slotOf(number)] : overwritten.get(address, key);
    }

    /**
     * The last change of a key up to a revision; null if there was none, or if the history no longer has it.
     *
     * @param last the last change of the key
     */
    KeyChange changeAt(KeyChange last, long revision) {
        if (last.revision() <= revision) {
            return last;
        }
        // Copies none of the values that it passes.
        long number = last.number();
        while (number >= first) {
            long address = pageOf(number).addresses[slotOf(number)];
            KeyChange replaced = pageOf(number).replaced[slotOf(number)];
            if (address != NO_ADDRESS && overwritten.revisionAt(address) > revision) {
                number = overwritten.numberAt(address);
            } else if (replaced != null && replaced.revision() > revision) {
                number = replaced.number();
            } else {
                return before(number, last.key());
            }
        }
        return null;
    }

    /** The value of a key after an entry that the history {@link #reaches}; null if it had none. */
    KeyValue valueAt(KeyChange last, long revision) {
        KeyChange change = changeAt(last, revision);
        return change == null ? null : change.after();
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
    public double turnover() {
        return (double) addedChanges / limits.of(StateLimit.KEY_CHANGES)
                + (double) addedBytes / Math.max(1, limits.of(StateLimit.KEY_CHANGE_BYTES));
    }

    /** The earliest revision that can be read. */
    long beginning() {
        return droppedThrough;
    }

    public int size() {
        return (int) (addedChanges - first);
    }

    /** @param position from 0, the oldest, to {@link #size} - 1 */
    KeyChange get(int position) {
        long number = first + position;
        KeyChange change = pageOf(number).changes[slotOf(number)];
        int later = pageOf(number).overwrittenAfter[slotOf(number)];
        return later == 0 ? change : before(number + later, change.key());
    }

    /** The key of the change at a position; cheaper than {@link #get}. */
    public byte[] keyAt(int position) {
        return pageOf(first + position).changes[slotOf(first + position)].key();
    }

    /** The entry that made the change at a position. */
    public long revisionAt(int position) {
        return pageOf(first + position).revisions[slotOf(first + position)];
    }

    /** The position of the first change after an entry; {@link #size} if there is none. */
    public int firstAfter(long revision) {
        int low = 0;
        int high = size();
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

    public long heapBytes() {
        return heapBytes;
    }
}
