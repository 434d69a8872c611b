package io.balsa.lock;

import java.util.Arrays;

/**
 * The keys that one thread has released most recently, in 16 bytes each: a hash and a deadline. If two hashes collide, a call by key
 * returns false; it never affects another thread's lock. Not thread-safe.
 */
final class ReleasedKeys {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final int capacity;

    // The oldest first.
    private long[] hashes = {};
    private long[] deadlinesNanos = {};
    private int size;

    ReleasedKeys(int capacity) {
        this.capacity = capacity;
    }

    /** Adds a key that is absent. At capacity, the oldest one is dropped. */
    void add(String key, long fromNanos, long durationNanos) {
        if (size == capacity) {
            removeAt(0);
        } else if (size == hashes.length) {
            hashes = Arrays.copyOf(hashes, Math.min(capacity, 2 * size + 1));
            deadlinesNanos = Arrays.copyOf(deadlinesNanos, hashes.length);
        }
        hashes[size] = hash(key);
        // May overflow, which the subtraction in contains undoes.
        deadlinesNanos[size++] = fromNanos + durationNanos;
    }

    void remove(String key) {
        int index = indexOf(key);
        if (index >= 0) {
            removeAt(index);
        }
    }

    boolean contains(String key, long nowNanos) {
        int index = indexOf(key);
        return index >= 0 && deadlinesNanos[index] - nowNanos > 0;
    }

    private void removeAt(int index) {
        size--;
        System.arraycopy(hashes, index + 1, hashes, index, size - index);
        System.arraycopy(deadlinesNanos, index + 1, deadlinesNanos, index, size - index);
    }

    private int indexOf(String key) {
        long hash = hash(key);
        int index = size - 1;
        while (index >= 0 && hashes[index] != hash) {
            index--;
        }
        return index;
    }

    /** FNV-1a, since {@link String#hashCode} collides for keys as ordinary as "Aa" and "BB". */
    private static long hash(String key) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }
}
