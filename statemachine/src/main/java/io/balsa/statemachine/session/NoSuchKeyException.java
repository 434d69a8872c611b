package io.balsa.statemachine.session;

import io.balsa.raft.client.NotAppliedException;

/** A write with {@link Lifetime#keep} found no value, for example because the key had expired. Nothing was changed. */
public final class NoSuchKeyException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    private final String key;

    public NoSuchKeyException(String key) {
        super("'" + key + "' has no value, so it has no lifetime to keep, and nothing was written");
        this.key = key;
    }

    /** The key that is absent. */
    public String key() {
        return key;
    }
}
