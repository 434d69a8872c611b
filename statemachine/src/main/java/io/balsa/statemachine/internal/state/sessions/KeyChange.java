package io.balsa.statemachine.internal.state.sessions;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;

/** One change of a key: its new value, or its deletion. {@code KeyHistory} knows the changes before it. */
public abstract sealed class KeyChange permits KeyValue, KeyDeletion {
    private final byte[] key;
    private long revision;
    private long number = -1;

    /**
     * @param key in UTF-8; never modified
     * @param revision the index of the entry that made the change
     */
    KeyChange(byte[] key, long revision) {
        this.key = key;
        this.revision = revision;
    }

    /** In UTF-8. The caller must not modify it. */
    public final byte[] key() {
        return key;
    }

    /** The same bytes for a message. */
    public final ByteString keyText() {
        return UnsafeByteOperations.unsafeWrap(key);
    }

    public final boolean beginsWith(byte[] prefix) {
        return beginsWith(key, prefix);
    }

    public static boolean beginsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    public final long revision() {
        return revision;
    }

    final void setRevision(long newRevision) {
        revision = newRevision;
    }

    /** How many changes this server's history got before this one; -1 for a value from a snapshot. */
    public final long number() {
        return number;
    }

    public final void setNumber(long newNumber) {
        number = newNumber;
    }

    /** The value after this change; null if it deleted the key. */
    public abstract KeyValue after();
}
