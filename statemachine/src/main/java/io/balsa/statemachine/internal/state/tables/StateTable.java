package io.balsa.statemachine.internal.state.tables;

import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.collections.IndexedTree;
import java.io.IOException;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * A sorted table of the replicated state, which a snapshot reads while entries go on changing it.
 *
 * <p>A {@link Cut} copies nothing. The snapshot's thread walks the live table in key order, in small batches. Before the state machine
 * changes a row that the walk has not reached, it saves the row's snapshot records (a pre-image), and the walk takes those instead. So a
 * cut retains only what changed ahead of it, and releases that as it passes.
 *
 * <p>{@link #put} and {@link #remove} save pre-images themselves. <b>Code that changes a row in place must call {@link #beforeChange}
 * first.</b> After that call no cut reads the row again, so the change needs no lock. While no cut is open, nothing is locked.
 *
 * <p>For the thread of the state machine, except for the methods of a cut.
 */
public final class StateTable<K, V> {
    /** A batch holds the lock that the state machine needs for its next change, so it is small. */
    private static final int MAX_BATCH_ROWS = 64;

    private static final long MAX_BATCH_BYTES = 128 << 10;

    /** The heap of an entry among the pre-images, without its records. */
    private static final int PRE_IMAGE_HEAP_BYTES = 64;

    private final IndexedTree<K, V> rows;

    /** Guards the cuts, and changes of {@link #rows} while there is one. */
    private final Object lock = new Object();

    private final List<Cut> cuts = new ArrayList<>();

    /** Only the thread of the state machine sets it to true, so that thread can rely on false without the lock. */
    private volatile boolean hasCuts;

    private StateTable(IndexedTree<K, V> rows) {
        this.rows = rows;
    }

    /** A table in the natural order of its keys. */
    public static <K extends Comparable<K>, V> StateTable<K, V> sorted() {
        return new StateTable<>(new IndexedTree<K, V>(Comparator.naturalOrder(), Object::hashCode));
    }

    /** A table in the unsigned order of its keys' bytes. */
    public static <V> StateTable<byte[], V> sortedByBytes() {
        return new StateTable<>(new IndexedTree<byte[], V>(Arrays::compareUnsigned, StateTable::hashOf));
    }

    /** The CPU computes a CRC eight bytes at a time, and similar keys collide far less than with {@link Arrays#hashCode}. */
    private static int hashOf(byte[] key) {
        CRC32C crc = new CRC32C();
        crc.update(key, 0, key.length);
        return (int) crc.getValue();
    }

    public int size() {
        return rows.size();
    }

    /** The row of a key, or null. */
    public V get(K key) {
        return rows.get(key);
    }

    public boolean containsKey(K key) {
        return rows.find(key) != null;
    }

    /** Adds or replaces a row, and returns the previous one or null. */
    public V put(K key, V row) {
        if (!hasCuts) {
            return rows.put(key, row);
        }
        synchronized (lock) {
            savePreImages(key);
            V previous = rows.put(key, row);
            // Otherwise the snapshot's thread would sort the new row, while this thread reads without the lock.
            rows.sortAll();
            return previous;
        }
    }

    /** Removes a row, and returns it or null. */
    public V remove(K key) {
        if (!hasCuts) {
            return rows.remove(key);
        }
        synchronized (lock) {
            savePreImages(key);
            cuts.forEach(cut -> cut.forgetIfAdded(key));
            return rows.remove(key);
        }
    }

    /** Removes a key if it has this very row. */
    public boolean remove(K key, V row) {
        return rows.get(key) == row && remove(key) != null;
    }

    /** Whether {@link #beforeChange} has anything to do; for a caller that would have to box its key. */
    public boolean hasCuts() {
        return hasCuts;
    }

    /** Must be called before a row is changed in place, in anything that its snapshot records contain. */
    public void beforeChange(K key) {
        if (hasCuts) {
            synchronized (lock) {
                savePreImages(key);
            }
        }
    }

    private void savePreImages(K key) {
        for (Cut cut : cuts) {
            cut.savePreImage(key);
        }
    }

    /** All rows in order; a view. No row may be added or removed during an iteration. */
    public Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return from(null, true).iterator();
            }

            @Override
            public int size() {
                return rows.size();
            }
        };
    }

    /** The rows in order, from a key on; a view. No row may be added or removed during an iteration. */
    public Iterable<V> from(K key, boolean isInclusive) {
        return view(key, isInclusive, IndexedTree.Node::value);
    }

    /** All rows with their keys, like {@link #values}. */
    public Iterable<Map.Entry<K, V>> entries() {
        return view(null, true, node -> Map.entry(node.key(), node.value()));
    }

    private <T> Iterable<T> view(K key, boolean isInclusive, Function<IndexedTree.Node<K, V>, T> element) {
        return () -> {
            Iterator<IndexedTree.Node<K, V>> nodes = rows.from(key, isInclusive);
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return nodes.hasNext();
                }

                @Override
                public T next() {
                    return element.apply(nodes.next());
                }
            };
        };
    }

    /**
     * Fixes the current rows for a snapshot, in logarithmic time. Between two entries only.
     *
     * @param encoder gives the records of a row, at least one. It runs on either thread, so it may read only the row and what never changes
     */
    public SnapshotSection cut(BiFunction<K, V, List<SnapshotRecord>> encoder) {
        Cut cut = new Cut(encoder, rows.lastKey());
        if (rows.size() > 0) {
            synchronized (lock) {
                cuts.add(cut);
                hasCuts = true;
            }
        }
        return cut;
    }

    /**
     * Records of consecutive rows.
     *
     * @param lastKey of the last row; null if the batch reaches the end of the cut
     */
    private record Batch<K>(List<SnapshotRecord> records, K lastKey) {}

    /** The rows as they were at one index. Its methods are for the snapshot's thread. */
    private final class Cut implements SnapshotSection {
        private final BiFunction<K, V, List<SnapshotRecord>> encoder;

        /** The largest key at the cut; null if the table was empty. */
        private final K lastKey;

        /** The rows ahead of the walk that changed since the cut. A row that was added has no records. */
        private final NavigableMap<K, List<SnapshotRecord>> preImages = new TreeMap<>(rows.order());

        /** The last key that the walk has passed; null before the first. */
        private K passedKey;

        /** Written with the lock. */
        private volatile long retainedBytes;

        private Cut(BiFunction<K, V, List<SnapshotRecord>> encoder, K lastKey) {
            this.encoder = encoder;
            this.lastKey = lastKey;
        }

        private void savePreImage(K key) {
            boolean isAhead = (passedKey == null || compare(key, passedKey) > 0) && compare(key, lastKey) <= 0;
            if (isAhead && !preImages.containsKey(key)) {
                IndexedTree.Node<K, V> row = rows.find(key);
                List<SnapshotRecord> records = row == null ? List.of() : encoder.apply(row.key(), row.value());
                preImages.put(row == null ? key : row.key(), records);
                addRetained(heapBytesOf(records));
            }
        }

        /** A row that came and went after the cut leaves nothing behind, such as a lock that was held briefly. */
        private void forgetIfAdded(K key) {
            if (preImages.remove(key, List.of())) {
                addRetained(-PRE_IMAGE_HEAP_BYTES);
            }
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // All writers have the lock.
        private void addRetained(long bytes) {
            retainedBytes += bytes;
        }

        @Override
        public long retainedBytes() {
            return retainedBytes;
        }

        @Override
        public boolean anyMatch(Predicate<SnapshotRecord> condition) {
            K after = null;
            do {
                Batch<K> batch;
                synchronized (lock) {
                    batch = batchAfter(after);
                }
                if (batch.records().stream().anyMatch(condition)) {
                    return true;
                }
                after = batch.lastKey();
            } while (after != null);
            return false;
        }

        @Override
        public void writeTo(Sink writer) throws IOException {
            Batch<K> batch;
            do {
                synchronized (lock) {
                    batch = batchAfter(passedKey);
                    pass(batch.lastKey());
                }
                for (SnapshotRecord record : batch.records()) {
                    writer.write(record);
                }
            } while (batch.lastKey() != null);
        }

        private void pass(K key) {
            if (key == null) {
                close();
                return;
            }
            passedKey = key;
            while (!preImages.isEmpty() && compare(preImages.firstKey(), key) <= 0) {
                addRetained(-heapBytesOf(preImages.pollFirstEntry().getValue()));
            }
        }

        /** Merges the live rows with the pre-images, which take precedence. */
        private Batch<K> batchAfter(K after) {
            List<SnapshotRecord> batch = new ArrayList<>();
            if (lastKey == null) {
                return new Batch<>(batch, null);
            }
            if (!cuts.contains(this)) {
                throw new IllegalStateException("the snapshot was closed or written before");
            }
            Iterator<IndexedTree.Node<K, V>> liveRows = rows.from(after, false);
            IndexedTree.Node<K, V> live = liveRows.hasNext() ? liveRows.next() : null;
            Map.Entry<K, List<SnapshotRecord>> saved =
                    after == null ? preImages.firstEntry() : preImages.higherEntry(after);
            K key = after;
            long bytes = 0;
            for (int count = 0; count < MAX_BATCH_ROWS && bytes < MAX_BATCH_BYTES; count++) {
                // The last key is among the live rows or the pre-images, so they do not both end before it.
                int side = saved == null ? -1 : live == null ? 1 : compare(live.key(), saved.getKey());
                key = side < 0 ? live.key() : saved.getKey();
                List<SnapshotRecord> records = side < 0 ? encoder.apply(key, live.value()) : saved.getValue();
                batch.addAll(records);
                bytes += heapBytesOf(records);
                if (compare(key, lastKey) == 0) {
                    return new Batch<>(batch, null);
                }
                if (side <= 0) {
                    live = liveRows.hasNext() ? liveRows.next() : null;
                }
                if (side >= 0) {
                    saved = preImages.higherEntry(key);
                }
            }
            return new Batch<>(batch, key);
        }

        private int compare(K first, K second) {
            return rows.order().compare(first, second);
        }

        @Override
        public void close() {
            synchronized (lock) {
                cuts.remove(this);
                hasCuts = !cuts.isEmpty();
                preImages.clear();
                retainedBytes = 0;
            }
        }
    }

    private static long heapBytesOf(List<SnapshotRecord> records) {
        long bytes = PRE_IMAGE_HEAP_BYTES;
        for (SnapshotRecord record : records) {
            bytes += HeapSize.of(record);
        }
        return bytes;
    }
}
