package io.balsa.raft.adapter;

import io.balsa.raft.port.GroupLogs;
import io.balsa.raft.port.StorageException;
import java.util.SortedSet;

/**
 * The logs of many groups in one log on disk, so that one sync covers all of them. It has a data directory of its own. Open a group's
 * log with {@link DataDirectory#openLog(SharedGroupLogs, String)}.
 * Thread-safe.
 *
 * @deprecated {@link io.balsa.raft.RaftGroups} opens the logs of its groups by itself
 */
@Deprecated(forRemoval = false)
public final class SharedGroupLogs implements GroupLogs, AutoCloseable {
    final io.balsa.raft.storage.log.SharedGroupLogs opened;

    private SharedGroupLogs(io.balsa.raft.storage.log.SharedGroupLogs opened) {
        this.opened = opened;
    }

    /**
     * Opens the shared log, written as {@link LogStorageKind#SEGMENT}.
     *
     * @see #open(DataDirectory, LogStorageKind)
     */
    public static SharedGroupLogs open(DataDirectory directory) {
        return open(directory, LogStorageKind.SEGMENT);
    }

    /**
     * Opens the shared log, and recovers it if it was not closed.
     *
     * @param directory used for nothing else; closed by the caller, after this
     * @throws DataDirectoryException if the directory is that of a server
     * @throws StorageException if it is missing or damaged
     * @throws MissingRuntimeFlagsException if the JVM lacks flags that this kind needs
     */
    public static SharedGroupLogs open(DataDirectory directory, LogStorageKind kind) {
        return new SharedGroupLogs(directory.opened.openSharedLogs(kind));
    }

    /** The store id of its data directory. */
    public String storeId() {
        return opened.storeId();
    }

    /** The names of the groups whose logs are here. */
    public SortedSet<String> groups() {
        return opened.groups();
    }

    /**
     * Deletes the log of a group that this host has left. Does nothing if there is no such log. The deletion is durable when
     * this returns. The group's data directory can't be used any more.
     *
     * @throws IllegalStateException if the log is open
     */
    public void remove(String group) {
        opened.remove(group);
    }

    @Override
    public void sync() {
        opened.sync();
    }

    @Override
    public boolean hasIdleWork() {
        return opened.hasIdleWork();
    }

    @Override
    public void idle() {
        opened.idle();
    }

    /** Closes the files. Close the nodes first. Closing twice does nothing. */
    @Override
    public void close() {
        opened.close();
    }
}
