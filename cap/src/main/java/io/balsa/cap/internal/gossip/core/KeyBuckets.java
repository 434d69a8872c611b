package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.Versions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The keys of a map with their versions, in parts whose hashes tell whether two nodes have the same. */
final class KeyBuckets {
    /** A power of two. */
    static final int COUNT = MapMessage.BUCKETS;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private final List<Map<String, Versions>> buckets = new ArrayList<>(COUNT);
    private final long[] hashes = new long[COUNT];
    private long hash;

    KeyBuckets() {
        for (int i = 0; i < COUNT; i++) {
            buckets.add(new HashMap<>());
        }
    }

    long hash() {
        return hash;
    }

    /** Of each part. */
    long[] hashes() {
        return hashes.clone();
    }

    /** The first part from a number on that has another hash elsewhere, or {@link #COUNT}. */
    int firstDifference(int from, long[] otherHashes) {
        int bucket = from;
        while (bucket < COUNT && hashes[bucket] == otherHashes[bucket]) {
            bucket++;
        }
        return bucket;
    }

    Versions get(String key) {
        return buckets.get(bucketOf(key)).get(key);
    }

    /** @param versions null to forget the key */
    void put(String key, Versions versions) {
        int bucket = bucketOf(key);
        Map<String, Versions> keys = buckets.get(bucket);
        Versions before = versions == null ? keys.remove(key) : keys.put(key, versions);
        long change = hashOf(key, before) ^ hashOf(key, versions);
        hashes[bucket] ^= change;
        hash ^= change;
    }

    Map<String, Versions> bucket(int bucket) {
        return buckets.get(bucket);
    }

    void forEach(BiConsumer<String, Versions> action) {
        buckets.forEach(keys -> keys.forEach(action));
    }

    static int bucketOf(String key) {
        int spread = key.hashCode() * 0x9E3779B9;
        return spread >>> 24;
    }

    /** Removed keys don't count: each node forgets them in its own time. */
    private static long hashOf(String key, Versions versions) {
        if (versions == null || MergeRules.isRemoved(versions)) {
            return 0;
        }
        long keyHash = add(FNV_OFFSET, key);
        long all = 0;
        for (Version version : versions.present()) {
            Dot dot = version.dot();
            long one = add(keyHash, dot.replica().node().value());
            one = (one ^ dot.replica().run()) * FNV_PRIME;
            one = (one ^ dot.number()) * FNV_PRIME;
            all ^= one ^ (one >>> 29);
        }
        return all;
    }

    private static long add(long hash, String text) {
        long result = hash;
        for (int i = 0; i < text.length(); i++) {
            result = (result ^ text.charAt(i)) * FNV_PRIME;
        }
        return result;
    }
}
