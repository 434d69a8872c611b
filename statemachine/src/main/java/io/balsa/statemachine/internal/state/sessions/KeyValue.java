package io.balsa.statemachine.internal.state.sessions;

import com.google.protobuf.ByteString;

/**
 * The value of a key.
 *
 * <p>A small value is overwritten in place, so <b>a reference to the current value of a key must not be kept across a write</b>. What
 * {@link #value} returns never changes.
 */
public sealed class KeyValue extends KeyChange permits EndingValue {
    /** Larger values are not worth copying into the history. */
    public static final int MAX_SMALL_BYTES = 1 << 10;

    // One of the two is null.
    private byte[] small;
    private final ByteString large;

    private final long createRevision;
    private long version;

    /**
     * @param value copied if it is small
     * @param createRevision the index of the entry that created the key
     * @param version how often the key was written since; 0 while versions are not counted
     */
    public KeyValue(byte[] key, ByteString value, long revision, long createRevision, long version) {
        super(key, revision);
        this.small = value.size() <= MAX_SMALL_BYTES ? value.toByteArray() : null;
        this.large = small == null ? ValuePieces.of(value) : null;
        this.createRevision = createRevision;
        this.version = version;
    }

    public final ByteString value() {
        return small == null ? large : ByteString.copyFrom(small);
    }

    /** The first bytes of the value. */
    public final ByteString value(int length) {
        return small == null ? large.substring(0, length) : ByteString.copyFrom(small, 0, length);
    }

    public final int valueSize() {
        return small == null ? large.size() : small.length;
    }

    /** Whether {@link #overwrite} can store this value. */
    public boolean canOverwrite(ByteString value) {
        return small != null && value.size() <= MAX_SMALL_BYTES;
    }

    /** Copies a small value. */
    public final void copyValueTo(byte[] target, int offset) {
        System.arraycopy(small, 0, target, offset, small.length);
    }

    /** Only for {@code KeyTable.overwrite}, which first preserves the old value for snapshots and the history. */
    public final void overwrite(ByteString value, long revision, long newVersion) {
        if (small.length != value.size()) {
            small = new byte[value.size()];
        }
        value.copyTo(small, 0);
        setRevision(revision);
        version = newVersion;
    }

    public final long createRevision() {
        return createRevision;
    }

    /** As it was written. {@code KeyValueStore.versionOf} is what clients see. */
    public final long writtenVersion() {
        return version;
    }

    /** The bytes of key and value. */
    public final long size() {
        return key().length + (long) valueSize();
    }

    @Override
    public final KeyValue after() {
        return this;
    }
}
