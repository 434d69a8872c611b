package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.storage.files.Damage;
import java.nio.file.Path;
import java.util.List;

/**
 * What {@code StoppedNode.verifySnapshots} found.
 *
 * @param directory of the snapshots
 * @param whole intact snapshots, the oldest first
 * @param notes other files
 * @param damages all damage; empty if there is none
 */
public record SnapshotReport(Path directory, List<Whole> whole, List<String> notes, List<Damage> damages) {
    /** An intact snapshot. */
    public record Whole(Path file, SnapshotDescription description) {}
}
