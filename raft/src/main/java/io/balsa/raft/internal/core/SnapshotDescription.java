package io.balsa.raft.internal.core;

import java.util.Objects;

/**
 * Identifies the bytes of a snapshot. Every server writes equal states as equal bytes. So if the leader changes during a
 * transfer, the next leader can continue it with its own snapshot.
 *
 * @param sizeBytes the size of the whole file as it is transferred, at least 1
 * @param checksum the checksum of all these bytes; see {@code SnapshotStorage}
 */
public record SnapshotDescription(SnapshotMetadata metadata, long sizeBytes, long checksum) {
    public SnapshotDescription {
        Objects.requireNonNull(metadata, "metadata");
        Invariant.check(sizeBytes > 0, "a snapshot has bytes");
    }
}
