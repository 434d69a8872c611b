package io.balsa.raft.storage;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The keys of a node. All of them can read its data.
 *
 * @param current encrypts new data; empty if new data is not encrypted
 * @param earlier keys that older data may still need
 */
public record EncryptionKeys(Optional<EncryptionKey> current, List<EncryptionKey> earlier) {
    /** No key: data is not encrypted. */
    public static final EncryptionKeys NONE = new EncryptionKeys(Optional.empty(), List.of());

    /** @throws IllegalArgumentException if a key is given twice */
    public EncryptionKeys {
        earlier = List.copyOf(earlier);
        Set<String> ids = new HashSet<>();
        Stream.concat(current.stream(), earlier.stream()).forEach(key -> {
            if (!ids.add(key.id())) {
                throw new IllegalArgumentException("the key with the id " + key.id() + " is given twice");
            }
        });
    }

    /** One key for all data. */
    public static EncryptionKeys of(EncryptionKey current) {
        return new EncryptionKeys(Optional.of(current), List.of());
    }

    /**
     * Reads keys; see {@link EncryptionKey#parse}.
     *
     * @throws IllegalArgumentException if one is malformed or given twice
     */
    public static EncryptionKeys parse(String current, String... earlier) {
        return new EncryptionKeys(
                Optional.of(EncryptionKey.parse(current)),
                Stream.of(earlier).map(EncryptionKey::parse).toList());
    }
}
