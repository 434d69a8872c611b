package io.balsa.statemachine.internal.state.collections;

import java.util.Arrays;
import java.util.Comparator;

/**
 * A hash table that grows and shrinks one bucket at a time (linear hashing), so that no operation pauses to rehash it.
 *
 * <p>Clients choose the keys, and may choose colliding ones. An entry whose bucket is full is therefore left out, and the caller finds it
 * in another way: see {@link #isComplete}.
 */
public final class HashIndex<K> {
    private static final int MIN_BUCKETS = 8;
    private static final int MAX_ENTRIES_PER_BUCKET = 16;

    /** The buckets are in pages, so that growing copies no large array. */
    private static final int PAGE_BITS = 10;

    private static final int PAGE_MASK = (1 << PAGE_BITS) - 1;

    /** An element of the index, which is its own link in a bucket. */
    public static class Entry<K> {
        private final K key;
        private final int hash;
        private Entry<K> next;
        private boolean isLeftOut;

        Entry(K key, int hash) {
            this.key = key;
            this.hash = hash;
        }

        public final K key() {
            return key;
        }
    }

    private final Comparator<? super K> equality;
    private Entry<K>[][] pages;
    private int buckets = MIN_BUCKETS;
    private int size;
    private int leftOut;

    /** @param equality returns 0 for equal keys */
    @SuppressWarnings("unchecked") // Java has no generic arrays.
    HashIndex(Comparator<? super K> equality) {
        this.equality = equality;
        pages = (Entry<K>[][]) new Entry<?>[][] {new Entry<?>[MIN_BUCKETS]};
    }

    /** The number of entries, including those that are left out. */
    int size() {
        return size;
    }

    /** Whether {@link #find} finds every entry. */
    boolean isComplete() {
        return leftOut == 0;
    }

    /** The entry of a key; null if there is none, or if it is left out. */
    Entry<K> find(K key, int hash) {
        Entry<K> entry = first(bucketOf(hash));
        while (entry != null && (entry.hash != hash || equality.compare(key, entry.key) != 0)) {
            entry = entry.next;
        }
        return entry;
    }

    /** Adds an entry whose key is new. */
    void add(Entry<K> entry) {
        link(entry);
        size++;
        if (size > buckets) {
            split();
        }
    }

    void remove(Entry<K> entry) {
        unlink(entry);
        size--;
        while (buckets > MIN_BUCKETS && size < buckets - buckets / 4) {
            merge();
        }
    }

    private void link(Entry<K> entry) {
        int bucket = bucketOf(entry.hash);
        int length = 0;
        for (Entry<K> other = first(bucket); other != null; other = other.next) {
            length++;
        }
        if (length < MAX_ENTRIES_PER_BUCKET) {
            entry.next = first(bucket);
            setFirst(bucket, entry);
        } else {
            entry.next = null;
            entry.isLeftOut = true;
            leftOut++;
        }
    }

    private void unlink(Entry<K> entry) {
        if (entry.isLeftOut) {
            leftOut--;
            return;
        }
        int bucket = bucketOf(entry.hash);
        Entry<K> previous = first(bucket);
        if (previous == entry) {
            setFirst(bucket, entry.next);
            return;
        }
        while (previous.next != entry) {
            previous = previous.next;
        }
        previous.next = entry.next;
    }

    /** Adds a bucket, which takes some entries of the bucket that has the same number without the highest bit. */
    private void split() {
        int page = buckets >>> PAGE_BITS;
        if (page == pages.length) {
            pages = Arrays.copyOf(pages, 2 * page);
        }
        if (pages[page] == null) {
            pages[page] = newPage();
        } else if (buckets == pages[page].length) {
            // Only the first page starts small, since most tables stay so.
            pages[page] = Arrays.copyOf(pages[page], 2 * buckets);
        }
        int source = buckets - Integer.highestOneBit(buckets);
        buckets++;
        rehash(source);
    }

    @SuppressWarnings("unchecked") // Java has no generic arrays.
    private Entry<K>[] newPage() {
        return (Entry<K>[]) new Entry<?>[1 << PAGE_BITS];
    }

    private void merge() {
        buckets--;
        rehash(buckets);
        if ((buckets & PAGE_MASK) == 0) {
            pages[buckets >>> PAGE_BITS] = null;
        }
    }

    private void rehash(int bucket) {
        Entry<K> entry = first(bucket);
        setFirst(bucket, null);
        while (entry != null) {
            Entry<K> next = entry.next;
            link(entry);
            entry = next;
        }
    }

    private int bucketOf(int hash) {
        // Hash codes often differ in few bits, and only the low ones choose the bucket.
        int mixed = hash * 0x9E3779B9;
        int half = Integer.highestOneBit(buckets);
        int bucket = (mixed ^ (mixed >>> 16)) & (2 * half - 1);
        return bucket < buckets ? bucket : bucket - half;
    }

    private Entry<K> first(int bucket) {
        return pages[bucket >>> PAGE_BITS][bucket & PAGE_MASK];
    }

    private void setFirst(int bucket, Entry<K> entry) {
        pages[bucket >>> PAGE_BITS][bucket & PAGE_MASK] = entry;
    }
}
