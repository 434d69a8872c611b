package io.balsa.statemachine.session;

import java.util.List;
import java.util.Objects;

/**
 * Which keys a list or a watch has, and how much of their values. Keys sort by the bytes of their UTF-8. Immutable.
 *
 * <pre>{@code
 * for (KeyInfo key : session.keyValues().list(KeyRange.of("settings/").withValues())) {
 *     settings.put(key.key(), key.text());
 * }
 * }</pre>
 */
public final class KeyRange {
    private static final KeyRange ALL = new KeyRange("", false, "", "", "", Integer.MAX_VALUE, 0, 0, false, false);

    private final String prefix;
    private final boolean onlyThisKey;
    private final String fromKey;
    private final String beforeKey;
    private final String afterKey;
    private final int most;
    private final int valueBytes;
    private final long revision;
    private final boolean withPrevious;
    private final boolean keysOnly;

    private KeyRange(
            String prefix,
            boolean onlyThisKey,
            String fromKey,
            String beforeKey,
            String afterKey,
            int most,
            int valueBytes,
            long revision,
            boolean withPrevious,
            boolean keysOnly) {
        this.prefix = prefix;
        this.onlyThisKey = onlyThisKey;
        this.fromKey = fromKey;
        this.beforeKey = beforeKey;
        this.afterKey = afterKey;
        this.most = most;
        this.valueBytes = valueBytes;
        this.revision = revision;
        this.withPrevious = withPrevious;
        this.keysOnly = keysOnly;
    }

    /**
     * All keys that begin with a text, without their values.
     *
     * @param prefix empty for all keys of the cluster
     */
    public static KeyRange of(String prefix) {
        return ALL.with(Objects.requireNonNull(prefix, "prefix"), false, "", "");
    }

    /** Only this key. */
    public static KeyRange ofKey(String key) {
        return ALL.with(Objects.requireNonNull(key, "key"), true, "", "");
    }

    /**
     * The keys from one on and before another one, which need not exist. The user needs the right to read all keys that begin like both.
     *
     * @param from the first key that belongs to the range
     * @param before the first key that no longer belongs to it; empty for no end
     */
    public static KeyRange between(String from, String before) {
        int common = 0;
        while (common < Math.min(from.length(), before.length()) && from.charAt(common) == before.charAt(common)) {
            common++;
        }
        if (common > 0 && Character.isHighSurrogate(from.charAt(common - 1))) {
            common--;
        }
        return ALL.with(from.substring(0, common), false, from, before);
    }

    private KeyRange with(String ofPrefix, boolean isOneKey, String from, String before) {
        return new KeyRange(
                ofPrefix, isOneKey, from, before, afterKey, most, valueBytes, revision, withPrevious, keysOnly);
    }

    /** Only the keys that follow this one, for example the last key of an earlier list. The key itself need not exist. */
    public KeyRange after(String key) {
        Objects.requireNonNull(key, "key");
        return new KeyRange(
                prefix, onlyThisKey, fromKey, beforeKey, key, most, valueBytes, revision, withPrevious, keysOnly);
    }

    /** The keys that follow this page, as they were at its revision. */
    public KeyRange after(KeyPage page) {
        KeyRange rest = page.keys().isEmpty()
                ? this
                : after(page.keys().get(page.keys().size() - 1).key());
        return rest.atRevision(page.revision());
    }

    /** The keys and folders that follow these, as they were at the same revision. */
    public KeyRange after(KeyChildren page) {
        List<String> names = page.names();
        return (names.isEmpty() ? this : after(names.get(names.size() - 1))).atRevision(page.revision());
    }

    /**
     * Only the first keys.
     *
     * @param count the largest number of keys
     * @throws IllegalArgumentException if it is not positive
     */
    public KeyRange first(int count) {
        positive("count", count);
        return new KeyRange(
                prefix, onlyThisKey, fromKey, beforeKey, afterKey, count, valueBytes, revision, withPrevious, keysOnly);
    }

    /**
     * Also the values. All of them must fit into the memory of this process. A watch has them anyway, unless it is
     * {@link #keysOnly}.
     */
    public KeyRange withValues() {
        return withValuesUpTo(Integer.MAX_VALUE);
    }

    /**
     * Also the beginnings of the values. This undoes {@link #keysOnly}.
     *
     * @param bytes how much of each value the list has at most
     * @throws IllegalArgumentException if it is not positive
     */
    public KeyRange withValuesUpTo(int bytes) {
        positive("bytes", bytes);
        return new KeyRange(
                prefix, onlyThisKey, fromKey, beforeKey, afterKey, most, bytes, revision, withPrevious, false);
    }

    /**
     * The keys as they were after the entry with this log index. The cluster has the latest 100,000 changes, or fewer if they are large.
     * Earlier revisions fail with a {@link CompactedException}.
     *
     * @param index for example a {@link KeyPage#revision}; 0 for the present state
     * @throws IllegalArgumentException if it is negative
     */
    public KeyRange atRevision(long index) {
        if (index < 0) {
            throw new IllegalArgumentException("a revision can't be negative, like " + index);
        }
        return new KeyRange(
                prefix, onlyThisKey, fromKey, beforeKey, afterKey, most, valueBytes, index, withPrevious, keysOnly);
    }

    /** A watch also tells the value before each change. */
    public KeyRange withPrevious() {
        return new KeyRange(
                prefix, onlyThisKey, fromKey, beforeKey, afterKey, most, valueBytes, revision, true, keysOnly);
    }

    /**
     * No values, not even in a watch: for a client that only needs to know which keys have changed. Each
     * {@link KeyValue} of the watch has its revisions and version, and an empty array in place of the value. Such a
     * watch can't have {@linkplain #withPrevious previous values}.
     */
    public KeyRange keysOnly() {
        return new KeyRange(prefix, onlyThisKey, fromKey, beforeKey, afterKey, most, 0, revision, withPrevious, true);
    }

    /** The same keys without their values in a list. For a watch, use {@link #keysOnly}. */
    public KeyRange withoutValues() {
        return new KeyRange(
                prefix, onlyThisKey, fromKey, beforeKey, afterKey, most, 0, revision, withPrevious, keysOnly);
    }

    private static void positive(String what, int value) {
        if (value <= 0) {
            throw new IllegalArgumentException(what + " must be positive, not " + value);
        }
    }

    /** Whether a key belongs to the range, apart from {@link #first}. */
    public boolean contains(String key) {
        return (onlyThisKey ? key.equals(prefix) : key.startsWith(prefix))
                && (fromKey.isEmpty() || UnicodeText.compare(key, fromKey) >= 0)
                && (beforeKey.isEmpty() || UnicodeText.compare(key, beforeKey) < 0)
                && (afterKey.isEmpty() || UnicodeText.compare(key, afterKey) > 0);
    }

    /** What all keys of the range begin with, or its only key. */
    public String prefix() {
        return prefix;
    }

    /** Whether the range is {@linkplain #ofKey one key}. */
    public boolean isOnlyOneKey() {
        return onlyThisKey;
    }

    /** The inclusive lower bound of {@link #between}; empty for none. */
    public String fromKey() {
        return fromKey;
    }

    /** The exclusive upper bound of {@link #between}; empty for none. */
    public String beforeKey() {
        return beforeKey;
    }

    /** The exclusive lower bound of {@link #after(String)}; empty for none. */
    public String afterKey() {
        return afterKey;
    }

    /** The count of {@link #first}; {@link Integer#MAX_VALUE} for all keys. */
    public int limit() {
        return most;
    }

    /** How many bytes of each value a list has; 0 for no values. */
    public int valueBytes() {
        return valueBytes;
    }

    /** The index of {@link #atRevision}; 0 for the current state. */
    public long revision() {
        return revision;
    }

    /** Whether a watch reports {@linkplain #withPrevious previous values}. */
    public boolean hasPrevious() {
        return withPrevious;
    }

    /** Whether a watch {@linkplain #keysOnly omits the values}. */
    public boolean isKeysOnly() {
        return keysOnly;
    }

    @Override
    public String toString() {
        String keys;
        if (onlyThisKey) {
            keys = "key '" + prefix + "'";
        } else if (!fromKey.isEmpty() || !beforeKey.isEmpty()) {
            keys = "keys from '" + fromKey + "'" + (beforeKey.isEmpty() ? "" : " to before '" + beforeKey + "'");
        } else {
            keys = prefix.isEmpty() ? "all keys" : "keys '" + prefix + "…'";
        }
        return keys
                + (afterKey.isEmpty() ? "" : " after '" + afterKey + "'")
                + (revision == 0 ? "" : " at revision " + revision);
    }
}
