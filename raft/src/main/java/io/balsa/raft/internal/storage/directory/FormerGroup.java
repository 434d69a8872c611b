package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;

/** What is left of an application's group, with which a new generation begins: a backup, or the data of a member. */
public interface FormerGroup {
    /** The last entry in it. */
    SnapshotMetadata last();

    /** Its properties and hosts, as an entry of the catalog of many groups; empty if they are unknown. */
    default Optional<byte[]> catalogEntry() {
        return Optional.empty();
    }

    /**
     * Gives the first member of the new generation its state; see {@link DirectoryOfNewCluster}.
     *
     * @param directory that member's data directory, which gets the files of a state on disk
     * @param first the entry after which its log begins
     * @param snapshot gets its first snapshot, a {@link FormerLog}
     */
    void seed(Path directory, SnapshotMetadata first, OutputStream snapshot) throws IOException;
}
