package io.balsa.raft.internal.storage.encryption;

import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The keys that the files of a data directory may need, in the order in which they were used. The last one encrypts new data. As text, for
 * example {@code none@1200,ab12cd34}: the log up to entry 1200 is not encrypted, and later entries are encrypted with the key with this id.
 */
public record KeyUses(List<Use> uses) {
    /** Stands for the key of data that is not encrypted. */
    public static final String NONE = "none";

    /** A directory that was never encrypted. */
    public static final KeyUses PLAIN = new KeyUses(List.of(new Use(NONE, Use.OPEN)));

    /**
     * One key, and how long it was used.
     *
     * @param key its id, or {@link #NONE}
     * @param lastIndex the last entry of the log when the next key was first used, or {@link #OPEN}
     */
    public record Use(String key, long lastIndex) {
        /** No end is known. */
        static final long OPEN = Long.MAX_VALUE;

        private static Use decode(String text) {
            int at = text.indexOf('@');
            return at < 0
                    ? new Use(text, OPEN)
                    : new Use(text.substring(0, at), Long.parseLong(text.substring(at + 1)));
        }

        private String encode() {
            return lastIndex == OPEN ? key : key + "@" + lastIndex;
        }
    }

    /** A directory that has only data with the current key. */
    public static KeyUses of(EncryptionKeys keys) {
        return new KeyUses(List.of(new Use(keys.current().map(EncryptionKey::id).orElse(NONE), Use.OPEN)));
    }

    /**
     * Parses the text form.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static KeyUses decode(String text) {
        return new KeyUses(Arrays.stream(text.split(",")).map(Use::decode).toList());
    }

    public String encode() {
        return uses.stream().map(Use::encode).collect(Collectors.joining(","));
    }

    /** The key of new data. */
    public String current() {
        return uses.get(uses.size() - 1).key();
    }

    /** The id of the first key that files may need, and that is not among the given ones. */
    public Optional<String> firstMissingIn(EncryptionKeys keys) {
        return uses.stream()
                .map(Use::key)
                .filter(id -> !id.equals(NONE) && DataEncryption.find(keys, id).isEmpty())
                .findFirst();
    }

    /** The given keys, of which the one that was used last encrypts new data. */
    public EncryptionKeys keepingCurrent(EncryptionKeys keys) {
        return DataEncryption.withCurrent(keys, current());
    }

    /** The uses of all keys but the last. */
    public List<Use> earlier() {
        return uses.subList(0, uses.size() - 1);
    }

    /** Uses a key for new data. */
    public KeyUses with(String key) {
        if (current().equals(key)) {
            return this;
        }
        List<Use> more = new ArrayList<>(uses);
        more.add(new Use(key, Use.OPEN));
        return new KeyUses(more);
    }

    /** Notes the last entry that earlier keys may have encrypted, where it is not known yet. */
    public KeyUses endedAt(long lastIndex) {
        List<Use> ended = new ArrayList<>(uses);
        for (int i = 0; i < ended.size() - 1; i++) {
            if (ended.get(i).lastIndex() == Use.OPEN) {
                ended.set(i, new Use(ended.get(i).key(), lastIndex));
            }
        }
        return new KeyUses(ended);
    }

    /** Without the earlier uses that no file needs any more. */
    public KeyUses without(Predicate<Use> unneeded) {
        List<Use> needed = new ArrayList<>(earlier());
        needed.removeIf(unneeded);
        needed.add(uses.get(uses.size() - 1));
        return new KeyUses(needed);
    }
}
