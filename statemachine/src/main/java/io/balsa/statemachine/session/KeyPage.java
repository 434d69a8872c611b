package io.balsa.statemachine.session;

import java.util.List;
import java.util.Objects;

/**
 * A part of a list of keys. {@link KeyRange#after(KeyPage)} asks for the next one.
 *
 * @param keys sorted by the bytes of their UTF-8
 * @param revision the page shows the keys as they were after the entry with this log index
 * @param more whether there are more keys after the last one
 */
public record KeyPage(List<KeyInfo> keys, long revision, boolean more) {
    public KeyPage {
        Objects.requireNonNull(keys, "keys");
    }
}
