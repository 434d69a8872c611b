package io.balsa.raft.internal.storage.backup;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.directory.DirectoryOfNewCluster;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.internal.storage.snapshot.SnapshotEncoder;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * An application's state in memory, with which a new group begins. Its first snapshot is that of a restored group, so
 * an entry tells the state at which index the log begins, and every version that restores backups can read it.
 */
public final class ImportedState {
    private ImportedState() {}

    /**
     * Creates the data directory of the only member of a new group, which is not on a host of many.
     *
     * @param state writes a snapshot that the member's state machine can restore
     * @param timeMillis the group's time at its first entry
     */
    public static void createMember(
            SnapshotEncoder.State state,
            long timeMillis,
            Path target,
            String clusterId,
            NodeId id,
            String address,
            EncryptionKeys keys) {
        SnapshotMetadata first =
                GenerationStart.after(ImportedStore.noEntryAt(timeMillis), Configuration.of(Map.of(id, address)));
        DirectoryOfNewCluster.requireEmptyForImport(target);
        DirectoryOfNewCluster.create(target, clusterId, id, first, keys, output -> {
            try {
                new FormerLog.Writer(output, "", 0, 0, state).finish(first);
            } catch (RuntimeException | Error failure) {
                // The application's code may throw anything, and the directory must be emptied for another attempt.
                throw new IOException("the state could not be written: " + failure, failure);
            }
        });
    }
}
