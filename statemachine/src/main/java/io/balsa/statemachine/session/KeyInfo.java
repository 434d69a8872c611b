package io.balsa.statemachine.session;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** A key in a list. It has the value, or its beginning, if the {@link KeyRange} asks for it. Immutable. */
public final class KeyInfo {
    private final KeyValue shown;
    private final int size;

    /**
     * Creates an element of a list.
     *
     * @param shown the key with its value, or with the beginning of it
     * @param size the length of the whole value in bytes
     */
    public KeyInfo(KeyValue shown, int size) {
        this.shown = shown;
        this.size = size;
    }

    /** The key with its value, or with the beginning of it. */
    public KeyValue shown() {
        return shown;
    }

    /** The key. */
    public String key() {
        return shown.key();
    }

    /** The length of the value in bytes. */
    public int size() {
        return size;
    }

    /** The log index of the entry that wrote the value. */
    public long revision() {
        return shown.revision();
    }

    /** The log index of the entry that created the key. */
    public long createRevision() {
        return shown.createRevision();
    }

    /** How often the key was written since it was created; see {@link KeyValue#version}. */
    public long version() {
        return shown.version();
    }

    /** The session with which the value ends; see {@link KeyValue#session}. */
    public long session() {
        return shown.session();
    }

    /** For a value that is deleted after a time: what is left of it; otherwise empty. */
    public Optional<Duration> remaining() {
        return shown.remaining();
    }

    /**
     * The value. Not copied: do not modify it.
     *
     * @throws IllegalStateException if the list has no values, or only the beginning of this one
     */
    public byte[] value() {
        if (shown.value().length < size) {
            throw new IllegalStateException("the list has " + shown.value().length + " of the " + size + " bytes of '"
                    + key() + "'; ask for KeyRange.withValues(), or get the key");
        }
        return shown.value();
    }

    /** The {@link #value} as UTF-8 text. */
    public String text() {
        return new String(value(), StandardCharsets.UTF_8);
    }

    /** As much of the value as the list has: all of it, its first bytes, or nothing. Not copied: do not modify it. */
    public byte[] beginning() {
        return shown.value();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyInfo that && size == that.size && shown.equals(that.shown);
    }

    @Override
    public int hashCode() {
        return shown.hashCode();
    }

    @Override
    public String toString() {
        return key() + "@" + revision() + " " + size + "B";
    }
}
