package io.balsa.statemachine.session;

import java.util.Objects;
import java.util.Optional;

/**
 * What has happened to a key.
 *
 * @param value empty if the key was deleted, by a client or by itself. Without the bytes in a watch of
 *     {@link KeyRange#keysOnly}
 * @param previous the value before. Empty if there was none, or if the watch does not ask for it; see {@link KeyRange#withPrevious}
 * @param revision the log index of the entry that made this change
 */
public record KeyChange(Kind kind, String key, Optional<KeyValue> value, Optional<KeyValue> previous, long revision) {
    public KeyChange {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(previous, "previous");
    }

    /** Why a key has another value. */
    public enum Kind {
        /** A client has written the value. */
        WRITTEN,
        /** A client has deleted the key. */
        DELETED,
        /** The {@link Lifetime} of the value was over. */
        EXPIRED,
        /** The session with which the value ended was closed or lost. */
        SESSION_ENDED
    }
}
