package io.balsa.raft.storage.snapshot;

import io.balsa.raft.core.SnapshotDescription;
import io.balsa.raft.storage.files.Damage;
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
