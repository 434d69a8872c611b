package io.balsa.statemachine.internal.state.keys;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.operation.OperationTraits;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.sessions.EndingValue;
import io.balsa.statemachine.internal.state.sessions.KeyChange;
import io.balsa.statemachine.internal.state.sessions.KeyDeletion;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateTable;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The values of all keys, in the order of the keys' UTF-8 bytes, with the changes before them.
 *
 * <p>Deleted keys are apart, until the history drops their deletion. So they delay neither commands nor lists of the present state.
 */
public final class KeyTable {
    /** The heap of a key and its value without their bytes. */
    private static final int KEY_HEAP_BYTES = 164;

    private static final byte[] PARTITIONS = KeyValueStore.bytesOf(OperationTraits.PARTITION_PREFIX);

    private final StateTable<byte[], KeyValue> values = StateTable.sortedByBytes();
    private final NavigableMap<byte[], KeyDeletion> deletions = new TreeMap<>(Arrays::compareUnsigned);
    private final KeyHistory history;
    private final LargeValues largeValues = new LargeValues();

    /** The bytes of all keys and values. */
    private long bytes;

    private final PublishedBytes partitionBytes = new PublishedBytes();

    /** Has one writer. A separate object, so that its readers do not keep a replaced table in memory. */
    private static final class PublishedBytes implements LongSupplier {
        private volatile long value;

        @Override
        public long getAsLong() {
            return value;
        }
    }

    KeyTable(KeyHistory history) {
        this.history = history;
    }

    /** The present value of a key, or null. */
    KeyValue find(byte[] key) {
        return values.get(key);
    }

    /** The last change of a key, or null. */
    KeyChange last(byte[] key) {
        KeyValue value = values.get(key);
        return value != null || deletions.isEmpty() ? value : deletions.get(key);
    }

    /** Changes a value in place, if it {@linkplain KeyValue#canOverwrite can}. */
    void overwrite(KeyValue current, ByteString value, long revision, long version) {
        values.beforeChange(current.key());
        bytes += value.size() - current.valueSize();
        countPartition(current, value.size() - current.valueSize());
        history.addOverwrite(current, revision, deletions);
        current.overwrite(value, revision, version);
    }

    /** @param before the last change of the key, or null */
    void add(KeyValue value, KeyChange before) {
        if (before instanceof KeyDeletion) {
            deletions.remove(value.key());
        }
        count(value, 1);
        if (before instanceof KeyValue replaced) {
            count(replaced, -1);
        }
        values.put(value.key(), value);
        history.add(value, before, deletions);
    }

    /** Deletes a key that has a value. */
    void add(KeyDeletion deletion) {
        KeyValue before = values.remove(deletion.key());
        count(before, -1);
        deletions.put(deletion.key(), deletion);
        history.add(deletion, before, deletions);
    }

    private void count(KeyValue value, int sign) {
        bytes += sign * value.size();
        largeValues.count(value.key(), value.valueSize(), sign);
        countPartition(
                value,
                sign
                        * (value.size()
                                + KEY_HEAP_BYTES
                                + (value instanceof EndingValue ? KeyValueStore.LIFETIME_HEAP_BYTES : 0)));
    }

    private void countPartition(KeyValue value, long addedBytes) {
        if (addedBytes != 0 && value.beginsWith(PARTITIONS)) {
            partitionBytes.value = partitionBytes.getAsLong() + addedBytes;
        }
    }

    /** The heap of the keys of partition groups, for any thread. */
    public LongSupplier partitionBytes() {
        return partitionBytes;
    }

    /** See {@link KeyHistory#trim}. */
    public void trimHistory(long index) {
        history.trim(index, deletions);
    }

    /**
     * Adds a key from a snapshot. It is not in the history.
     *
     * @return whether the key is new
     */
    boolean restore(KeyValue value) {
        count(value, 1);
        return values.put(value.key(), value) == null;
    }

    /** The values of the keys in order, beginning with the given one or the next; a view. */
    public Iterable<KeyValue> from(byte[] key, boolean isInclusive) {
        return values.from(key, isInclusive);
    }

    /** The same for deleted keys. */
    Collection<KeyDeletion> deletedFrom(byte[] key, boolean isInclusive) {
        return deletions.tailMap(key, isInclusive).values();
    }

    /** The last changes of all keys in order, also of deleted ones. */
    Iterable<KeyChange> changedFrom(byte[] key, boolean isInclusive) {
        return () -> new Merged(
                from(key, isInclusive).iterator(), deletedFrom(key, isInclusive).iterator());
    }

    private static final class Merged implements Iterator<KeyChange> {
        private final Iterator<KeyValue> values;
        private final Iterator<KeyDeletion> deletions;
        private KeyValue value;
        private KeyDeletion deletion;

        Merged(Iterator<KeyValue> values, Iterator<KeyDeletion> deletions) {
            this.values = values;
            this.deletions = deletions;
            nextValue();
            nextDeletion();
        }

        private void nextValue() {
            value = values.hasNext() ? values.next() : null;
        }

        private void nextDeletion() {
            deletion = deletions.hasNext() ? deletions.next() : null;
        }

        @Override
        public boolean hasNext() {
            return value != null || deletion != null;
        }

        @Override
        public KeyChange next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            KeyChange next;
            if (deletion == null || (value != null && Arrays.compareUnsigned(value.key(), deletion.key()) < 0)) {
                next = value;
                nextValue();
            } else {
                next = deletion;
                nextDeletion();
            }
            return next;
        }
    }

    /** Fixes the current values for a snapshot. */
    SnapshotSection cut(Function<KeyValue, SnapshotRecord> encoder) {
        return values.cut((key, value) -> List.of(encoder.apply(value)));
    }

    public KeyHistory history() {
        return history;
    }

    public LargeValues largeValues() {
        return largeValues;
    }

    /** The number of keys. */
    int size() {
        return values.size();
    }

    /** The bytes of all keys and values. */
    long bytes() {
        return bytes;
    }

    /** Without the history. */
    long heapBytes() {
        return bytes + (long) size() * KEY_HEAP_BYTES;
    }
}
