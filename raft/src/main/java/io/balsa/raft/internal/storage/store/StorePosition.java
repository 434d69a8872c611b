package io.balsa.raft.internal.storage.store;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.files.Crc32c;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The last entry that a store has applied. Term, time and checksum tell it from the entry at the same index of another log.
 *
 * <pre>
 * version 1 | checksum of the group's name 4 | index 8 | term 8 | time 8 | checksum of the payload 4
 * </pre>
 */
public record StorePosition(long index, long term, long timeMillis, int checksum) {
    static final StorePosition EMPTY = new StorePosition(0, 0, 0, 0);

    private static final byte VERSION = 1;
    private static final int BYTES = 33;

    static StorePosition of(LogEntry entry) {
        return new StorePosition(
                entry.index(), entry.term(), entry.timeMillis(), Crc32c.of(entry.payload(), 0, entry.payload().length));
    }

    boolean isAt(SnapshotMetadata snapshot) {
        return index == snapshot.index() && term == snapshot.term() && timeMillis == snapshot.timeMillis();
    }

    byte[] encode(String group) {
        return ByteBuffer.allocate(BYTES)
                .put(VERSION)
                .putInt(checksumOf(group))
                .putLong(index)
                .putLong(term)
                .putLong(timeMillis)
                .putInt(checksum)
                .array();
    }

    /**
     * Reads what a store has returned.
     *
     * @return empty if it is no position in this group
     */
    public static Optional<StorePosition> decode(byte[] bytes, String group) {
        if (bytes == null || bytes.length == 0) {
            return Optional.of(EMPTY);
        }
        ByteBuffer source = ByteBuffer.wrap(bytes);
        return bytes.length == BYTES && source.get() == VERSION && source.getInt() == checksumOf(group)
                ? Optional.of(new StorePosition(source.getLong(), source.getLong(), source.getLong(), source.getInt()))
                : Optional.empty();
    }

    private static int checksumOf(String group) {
        byte[] name = group.getBytes(StandardCharsets.UTF_8);
        return Crc32c.of(name, 0, name.length);
    }
}
