package io.balsa.raft.internal.storage.snapshot;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * The checksum of a whole snapshot: CRC32C in the upper half, CRC32 in the lower. A single 32-bit checksum would not be
 * enough to tell snapshots of a gigabyte apart.
 */
public final class SnapshotChecksum {
    private final CRC32C upper = new CRC32C();
    private final CRC32 lower = new CRC32();

    public void update(byte[] bytes, int offset, int length) {
        upper.update(bytes, offset, length);
        lower.update(bytes, offset, length);
    }

    public long value() {
        return upper.getValue() << 32 | lower.getValue();
    }
}
