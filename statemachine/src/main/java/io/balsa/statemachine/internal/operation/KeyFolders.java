package io.balsa.statemachine.internal.operation;

import java.util.Optional;

/**
 * Groups the keys below a prefix into folders. Servers and clients share this rule.
 *
 * @param delimiter not empty
 */
public record KeyFolders(String prefix, String delimiter) {
    /** The key up to and including the first delimiter after the prefix; empty if there is none. */
    public Optional<String> folderOf(String key) {
        int found = key.startsWith(prefix) ? key.indexOf(delimiter, prefix.length()) : -1;
        return found < 0 ? Optional.empty() : Optional.of(key.substring(0, found + delimiter.length()));
    }
}
