package io.balsa.statemachine.session;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * A key and its value.
 *
 * @param value not copied: do not modify it
 * @param revision the log index of the entry that wrote the value
 * @param createRevision the log index of the entry that created the key
 * @param version how often the key was written since it was created
 * @param session the {@link Session#id} of the session with which the value ends; 0 if there is none
 * @param remaining for a value that is deleted after a time: what is left of it; otherwise empty
 */
public record KeyValue(
        String key,
        byte[] value,
        long revision,
        long createRevision,
        long version,
        long session,
        Optional<Duration> remaining) {
    public KeyValue {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(remaining, "remaining");
    }

    /** The value as UTF-8 text. */
    public String text() {
        return new String(value, StandardCharsets.UTF_8);
    }

    /** Whether key, value and both revisions are equal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof KeyValue that
                && key.equals(that.key)
                && Arrays.equals(value, that.value)
                && revision == that.revision
                && createRevision == that.createRevision;
    }

    @Override
    public int hashCode() {
        return key.hashCode() * 31 + Long.hashCode(revision);
    }

    @Override
    public String toString() {
        return key + "@" + revision + " " + value.length + "B";
    }
}
