package io.balsa.statemachine.internal.state.keys;

import io.balsa.statemachine.internal.proto.ListKeys;
import java.util.Arrays;

/**
 * The keys that a query covers, in the order of their UTF-8 bytes.
 *
 * @param start no key of the span comes before it
 * @param before the first key after the span; empty for no end
 */
public record KeySpan(byte[] prefix, byte[] start, boolean includesStart, byte[] before) {
    public static KeySpan of(ListKeys query) {
        byte[] prefix = KeyValueStore.bytesOf(query.getPrefix());
        byte[] after = KeyValueStore.bytesOf(query.getAfterKey());
        byte[] from = KeyValueStore.bytesOf(query.getFromKey());
        byte[] first = Arrays.compareUnsigned(from, prefix) > 0 ? from : prefix;
        // The list begins at the latest of the three. A key that is the prefix itself belongs to it.
        boolean goesOn = after.length > 0 && Arrays.compareUnsigned(after, first) >= 0;
        return new KeySpan(prefix, goesOn ? after : first, !goesOn, KeyValueStore.bytesOf(query.getBeforeKey()));
    }

    public static KeySpan ofKey(String key) {
        byte[] bytes = KeyValueStore.bytesOf(key);
        return new KeySpan(bytes, bytes, true, successorOf(bytes));
    }

    /** The part of this span that ends with one of its keys. */
    public KeySpan through(byte[] last) {
        return new KeySpan(prefix, start, includesStart, successorOf(last));
    }

    /** The part of this span after all keys of a folder. */
    KeySpan past(String folder) {
        byte[] next = KeyValueStore.bytesOf(folder);
        // This can't overflow, since UTF-8 has no byte 0xff.
        next[next.length - 1]++;
        return Arrays.compareUnsigned(next, start) > 0 ? new KeySpan(prefix, next, true, before) : this;
    }

    private static byte[] successorOf(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(key, start) >= (includesStart ? 0 : 1) && !endsBefore(key);
    }

    /** Whether a key that is not before the start lies beyond the span, like all keys after it. */
    public boolean endsBefore(byte[] key) {
        return key.length < prefix.length
                || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)
                || (before.length > 0 && Arrays.compareUnsigned(key, before) >= 0);
    }
}
