package io.balsa.raft.adapter;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.LogStorage;
import io.balsa.raft.port.StorageException;
import java.nio.file.Path;

/**
 * The data directory of one server. It is locked until this is closed; close everything that was opened from it first.
 *
 * @deprecated {@link io.balsa.raft.RaftGroup} opens the directory of its server by itself
 */
@Deprecated(forRemoval = false)
public final class DataDirectory implements MarkedDirectory, AutoCloseable {
    private static final Log LOG = Log.of(DataDirectory.class);

    final io.balsa.raft.storage.directory.DataDirectory opened;

    private DataDirectory(io.balsa.raft.storage.directory.DataDirectory opened) {
        this.opened = opened;
    }

    /**
     * Opens the directory of a server; a directory that is empty or does not exist is formatted.
     *
     * @param clusterId of the server's cluster, not blank
     * @throws DataDirectoryException if it is in use, belongs to another server, is damaged, or can't be written
     */
    public static DataDirectory open(Path directory, String clusterId, NodeId nodeId) {
        return new DataDirectory(io.balsa.raft.storage.directory.DataDirectory.open(directory, clusterId, nodeId));
    }

    /** The directory's path. */
    public Path path() {
        return opened.path();
    }

    @Override
    public String storeId() {
        return opened.storeId();
    }

    @Override
    public Lineage addMark() {
        // A node that the application has assembled has no monitor, which would report this.
        opened.checkFiles()
                .ifPresent(file -> LOG.warn(
                        "node {} can't restart, since {} was deleted, moved or replaced;"
                                + " save a backup before you stop it",
                        opened.nodeId(),
                        file));
        return opened.addMark();
    }

    /**
     * Opens the server's term and vote.
     *
     * @throws StorageException if they are missing or damaged
     */
    public FileHardStateStorage openHardState() {
        return new FileHardStateStorage(opened.openHardState());
    }

    /**
     * Opens the server's log, written as {@link LogStorageKind#SEGMENT}.
     *
     * @throws StorageException if it is missing or damaged
     */
    public LogStorage openLog() {
        return opened.openLog();
    }

    /**
     * Opens the server's log. Each kind reads the logs of all kinds.
     *
     * @throws DataDirectoryException if its log is in {@link SharedGroupLogs}, or the directory holds a shared log
     * @throws StorageException if it is missing or damaged
     * @throws MissingRuntimeFlagsException if the JVM lacks flags that this kind needs
     */
    public LogStorage openLog(LogStorageKind kind) {
        return opened.openLog(kind);
    }

    /**
     * Opens the log of a group in the shared log of its host. From the first time on, the directory can't have a log of its
     * own.
     *
     * @param group its name, without control characters
     * @throws DataDirectoryException if the directory has entries in a log of its own, or if its log is in another shared log
     *     or was removed
     * @throws IllegalStateException if it is open already
     * @throws StorageException if the shared log failed
     */
    public LogStorage openLog(SharedGroupLogs logs, String group) {
        return opened.openLog(logs.opened, group);
    }

    /**
     * Opens the server's snapshots.
     *
     * @throws StorageException if they can't be read
     */
    public FileSnapshotStorage openSnapshots() {
        return new FileSnapshotStorage(opened.openSnapshots());
    }

    /**
     * Opens the file that remembers the data directories of the other servers.
     *
     * @throws StorageException if it is damaged
     */
    public KnownPeers openKnownPeers() {
        return new KnownPeers(opened.openKnownPeers());
    }

    /** Unlocks the directory. Closing twice does nothing. */
    @Override
    public void close() {
        opened.close();
    }
}
