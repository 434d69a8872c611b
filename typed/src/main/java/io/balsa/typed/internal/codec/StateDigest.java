package io.balsa.typed.internal.codec;

import java.util.Map;
import java.util.Optional;

/**
 * The content of a state as a few numbers; see {@link ContentDigest}.
 *
 * @param fields the hash of each field of the state, by its path
 * @param nested the same for the fields and components of the types within it; see {@link LineSums}
 * @param linked the hash of all objects that may lie on a cycle
 */
public record StateDigest(Map<String, Long> fields, Map<String, Long> nested, long linked) {
    /** Names a field in which another state differs, if one shows it. */
    public Optional<String> differingField(StateDigest other) {
        return fields.keySet().stream()
                .filter(path -> !fields.get(path).equals(other.fields.get(path)))
                .sorted()
                .findFirst();
    }
}
