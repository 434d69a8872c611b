package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.sizeOf;

import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.cap.internal.gossip.core.MapMessage.Item;
import io.balsa.cap.internal.gossip.core.MapMessage.TooFar;
import io.balsa.cap.internal.gossip.core.MapMessage.Updates;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The keys of one copy of a map, found by name, by their writes, and by their part of the map. Also remembers removals and changes. */
final class MapKeys {
    /** The most heap that the items of one {@link Updates} take; a node that lacks more compares the map part by part. */
    private static final long MAX_BYTES = 4 << 20;

    // Measured, with compressed pointers. A key that two members have written has two runs in its history.
    private static final long KEY_BYTES = 256;
    private static final long VERSION_BYTES = 136;
    private static final long HISTORY_BYTES_PER_RUN = 168;

    /** A counter that gains a digit, such as the beat of a registry, does not count as growth. */
    private static final long SLACK_BYTES = 16;

    private final KeyBuckets parts = new KeyBuckets();
    private final WriteIndex writes = new WriteIndex();
    /** Removed keys that are still remembered, and since when; the oldest first. */
    private final Map<String, Long> removed = new LinkedHashMap<>();

    private final Set<String> changed = new LinkedHashSet<>();

    private final MapCapacity capacity;
    private long bytes;
    private long removedBytes;

    MapKeys(MapCapacity capacity) {
        this.capacity = capacity;
    }

    /** Null if nothing is known of the key. */
    Versions get(String key) {
        return parts.get(key);
    }

    Optional<Item> item(String key) {
        return Optional.ofNullable(parts.get(key)).map(versions -> new Item(key, versions));
    }

    /** @param versions null to forget the key */
    void store(String key, Versions versions, long nowMillis) {
        changed.add(key);
        Versions before = parts.get(key);
        count(key, before, -1);
        count(key, versions, 1);
        writes.changed(key, before, versions);
        parts.put(key, versions);
        if (versions != null && MergeRules.isRemoved(versions)) {
            removed.putIfAbsent(key, nowMillis);
        } else {
            removed.remove(key);
        }
    }

    private void count(String key, Versions versions, int sign) {
        if (versions != null) {
            long change = sign * bytesOf(key, versions);
            bytes += change;
            removedBytes += MergeRules.isRemoved(versions) ? change : 0;
        }
    }

    /** The heap that a key takes in all indexes, with what the map's user decodes of it. */
    long bytesOf(String key, Versions versions) {
        // The index of writes has its own copy of the name.
        long sum = KEY_BYTES + 2 * bytesOf(key) + HISTORY_BYTES_PER_RUN * sizeOf(versions.history());
        for (Version version : versions.present()) {
            sum += VERSION_BYTES
                    + (version.isRemoval()
                            ? 0
                            : version.value().length + capacity.decodedBytes().applyAsLong(version.value()));
        }
        return sum;
    }

    private static long bytesOf(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return 2L * text.length();
            }
        }
        return text.length();
    }

    /** The heap that all keys take, tombstones included. */
    long bytes() {
        return bytes;
    }

    /** Whether tombstones take more heap than they may. */
    boolean hasTooManyRemoved() {
        return removedBytes > capacity.maxRemovedBytes();
    }

    /** Whether an item of another member may be merged now. A full map still takes what does not add to it, such as removals. */
    boolean hasCapacityFor(Item item) {
        if (!capacity.isFull().getAsBoolean()) {
            return true;
        }
        Versions mine = parts.get(item.key());
        return mine != null && MergeRules.bytes(item.versions()) <= MergeRules.bytes(mine) + SLACK_BYTES;
    }

    /**
     * The tombstones to forget now.
     *
     * @param maxRemovals how many may stay
     * @param removedBeforeMillis those from this time or earlier have expired
     * @param mayGo whether this copy can do without a tombstone that has this history
     * @param isNeeded whether a member may not know of it yet
     */
    List<String> forgettable(
            int maxRemovals, long removedBeforeMillis, Predicate<VersionVector> mayGo, Predicate<Versions> isNeeded) {
        List<String> gone = new ArrayList<>();
        // Down to half of the limit, so that this walk does not follow each removal.
        long excessBytes = hasTooManyRemoved() ? removedBytes - capacity.maxRemovedBytes() / 2 : 0;
        for (Map.Entry<String, Long> tombstone : removed.entrySet()) {
            Versions versions = parts.get(tombstone.getKey());
            boolean isOld = tombstone.getValue() <= removedBeforeMillis
                    || removed.size() - gone.size() > maxRemovals
                    || excessBytes > 0;
            if (mayGo.test(versions.history()) && (isOld || !isNeeded.test(versions))) {
                gone.add(tombstone.getKey());
                excessBytes -= bytesOf(tombstone.getKey(), versions);
            }
        }
        return gone;
    }

    /** Those that are there, and those that were removed and are still remembered. */
    List<String> all() {
        List<String> all = new ArrayList<>();
        parts.forEach((key, versions) -> all.add(key));
        return all;
    }

    /** Gives the keys that may have changed since the last call. */
    Set<String> takeChanges() {
        if (changed.isEmpty()) {
            return Set.of();
        }
        Set<String> taken = new LinkedHashSet<>(changed);
        changed.clear();
        return taken;
    }

    /** By their hashes. */
    KeyBuckets parts() {
        return parts;
    }

    WriteIndex writes() {
        return writes;
    }

    /** How many removed keys are remembered. */
    int removals() {
        return removed.size();
    }

    /**
     * All keys of the writes in between; always up to the last write, or a key would be missing that was written again later.
     *
     * @param maxItems with more keys, the answer is {@link TooFar}
     */
    MapMessage updates(VersionVector after, VersionVector upTo, int maxItems) {
        Set<String> chosen = new LinkedHashSet<>();
        upTo.forEach((replica, number) -> {
            if (number == ALL) {
                writes.runs(replica.node(), replica.run())
                        .forEach(run -> chosen.addAll(writes.between(run, after.get(run), number)));
            } else {
                chosen.addAll(writes.between(replica, after.get(replica), number));
            }
        });
        if (chosen.size() > maxItems) {
            return new TooFar();
        }
        List<Item> items = new ArrayList<>(chosen.size());
        long itemBytes = 0;
        for (String key : chosen) {
            Versions versions = parts.get(key);
            itemBytes += bytesOf(key, versions);
            items.add(new Item(key, versions));
        }
        return itemBytes > MAX_BYTES ? new TooFar() : new Updates(after, upTo, items);
    }
}
