package io.balsa.cap.internal.gossip.core;

import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import java.util.List;
import java.util.Optional;

/** What the nodes that keep a map tell each other. Each may be lost, or arrive twice. */
public sealed interface MapMessage {
    /** How many parts a map has, which can be compared one by one. */
    int BUCKETS = 256;

    /** A key with all that is known of it. */
    record Item(String key, Versions versions) {}

    /**
     * What a node has seen.
     *
     * @param seen all writes up to these
     * @param hash of all keys with values, to notice a difference that should not be
     * @param time the sender's clock, which is later than each write that it has seen, also of keys that are forgotten
     * @param wallMillis the sender's wall clock; 0 if it does not say it
     */
    record Digest(Purpose purpose, VersionVector seen, long hash, HybridTime time, long wallMillis)
            implements MapMessage {}

    /** Why a node says what it has seen. */
    enum Purpose {
        /** It confirms writes. */
        CONFIRM,
        /** It wants what it lacks, and to hear what the receiver lacks. */
        ASK,
        /** It wants what it lacks, and answers {@link #ASK}. */
        ASK_BACK
    }

    /**
     * The keys of all writes of some replicas from one number on.
     *
     * @param after the number before the first for each replica; a replica that is missing in it counts from 1
     * @param upTo the last numbers; only replicas in it are meant
     */
    record Updates(VersionVector after, VersionVector upTo, List<Item> items) implements MapMessage {}

    /** The receiver lacks too much to be sent at once: it is to compare all, bucket by bucket. */
    record TooFar() implements MapMessage {}

    /**
     * Asks for the next part of the map that differs.
     *
     * @param comparison the answer repeats it
     * @param from the number of the first part that is meant
     * @param hashes of all parts at the sender; none to get all parts, also those that are the same
     */
    record AskDifference(long comparison, int from, long[] hashes) implements MapMessage {}

    /**
     * One part of the map, whole.
     *
     * @param comparison for which it was asked; 0 from older versions, which do not say it
     * @param bucket its number; that after the last part if no further one differs
     * @param seen what the sender has seen: of these writes, what is not here is gone
     */
    record Bucket(long comparison, int bucket, VersionVector seen, List<Item> items) implements MapMessage {}

    /**
     * Asks for the state of a key, for a read that wants more than one node's answer.
     *
     * @param request the answer repeats it
     * @param key empty to ask only what the receiver has seen
     */
    record AskKey(long request, Optional<String> key) implements MapMessage {}

    /**
     * The state of a key at the sender.
     *
     * @param seen what the sender has seen: of these writes, what is not in the item is gone
     * @param item empty if the sender knows nothing of the key, or was not asked for one
     */
    record KeyState(long request, VersionVector seen, Optional<Item> item) implements MapMessage {}
}
