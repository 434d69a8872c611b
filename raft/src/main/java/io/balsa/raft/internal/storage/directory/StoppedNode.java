package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.log.LogReport;
import io.balsa.raft.internal.storage.log.LogVerifier;
import io.balsa.raft.internal.storage.metadata.FileHardStateStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotReport;
import io.balsa.raft.internal.storage.snapshot.SnapshotVerifier;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The data directory of a stopped node. The node can't start while this is open. Reading and checking it changes no byte. */
public final class StoppedNode implements AutoCloseable {
    private final Path directory;
    private final DirectoryLock lock;
    private final EncryptionKeys keys;
    private final boolean isHost;

    private StoppedNode(Path directory, DirectoryLock lock, EncryptionKeys keys, boolean isHost) {
        this.directory = directory;
        this.lock = lock;
        this.keys = keys;
        this.isHost = isHost;
    }

    /**
     * Opens a directory.
     *
     * @throws DataDirectoryException if its node runs, or it is not the data directory of a node
     */
    public static StoppedNode open(Path directory) {
        return open(directory, EncryptionKeys.NONE);
    }

    /**
     * Opens a directory that may be encrypted.
     *
     * @param keys to read the content of snapshots; without them only its checksums are checked
     * @throws DataDirectoryException if its node runs, or it is not the data directory of a node
     */
    public static StoppedNode open(Path directory, EncryptionKeys keys) {
        return new StoppedNode(directory, DirectoryLock.forReading(directory), keys, false);
    }

    /** Like {@link #open(Path, EncryptionKeys)}, but also accepts the directory of a host of many groups, to verify or discard it. */
    public static StoppedNode openNodeOrHost(Path directory, EncryptionKeys keys) {
        return StoppedHost.isHost(directory)
                ? new StoppedNode(directory, DirectoryLock.forReadingHost(directory), keys, true)
                : open(directory, keys);
    }

    /** The directory with the identity and the log. */
    private Path logOwner() {
        return isHost ? GroupLayout.logsOf(directory) : directory;
    }

    /**
     * Checks that all its data can be read. Without a key, the members that a snapshot names are unknown, for example.
     *
     * @throws DataDirectoryException if a key is missing that a file may need
     */
    public void requireKeys() {
        KeyRegister.requireAll(directory, DirectoryIdentity.peekKeyUses(directory), keys);
    }

    /** The owner that any directory names. Empty if it is not the data directory of a node. Checks and locks nothing. */
    public static Optional<DataDirectory.Identity> ownerOf(Path directory) {
        return DirectoryIdentity.peekOwner(directory);
    }

    /** The owner that the directory names. Empty if it names none. */
    public Optional<DataDirectory.Identity> identity() {
        return DirectoryIdentity.peekOwner(logOwner());
    }

    /**
     * The members with which the node began. Empty if it joined a cluster, or if an earlier version of Balsa wrote the directory.
     *
     * @throws io.balsa.raft.port.StorageException if they or the term can't be read
     */
    public Optional<Configuration> founders() {
        try (FileHardStateStorage hardState = FileHardStateStorage.open(directory.resolve(DataDirectory.HARD_STATE))) {
            return hardState.loadFounders().filter(members -> !members.isEmpty());
        }
    }

    /**
     * Reads and checks the whole log. If the directory holds a shared log, the logs of its groups are checked too, and the
     * notes list them. If the node's log is in a shared log, a note says so.
     */
    public LogReport verifyLog() {
        DirectoryIdentity.requireNotNewer(logOwner());
        LogReport report = new LogVerifier(
                        logOwner().resolve(DataDirectory.LOG), isHost || DirectoryIdentity.peekIsOfGroups(directory))
                .verify();
        return DirectoryIdentity.peekSharedLog(directory)
                .map(shared -> report.withNote(placeOf(shared) + "; check the directory with that store id"))
                .orElse(report);
    }

    /** Reads and checks all snapshots. */
    public SnapshotReport verifySnapshots() {
        if (!isHost) {
            return verifySnapshots(directory, keys);
        }
        List<SnapshotReport> reports = StoppedHost.replicasIn(directory).stream()
                .map(replica -> verifySnapshots(replica, keys))
                .toList();
        return new SnapshotReport(
                directory,
                reports.stream().flatMap(report -> report.whole().stream()).toList(),
                reports.stream().flatMap(report -> report.notes().stream()).toList(),
                reports.stream().flatMap(report -> report.damages().stream()).toList());
    }

    private static SnapshotReport verifySnapshots(Path directory, EncryptionKeys keys) {
        DirectoryIdentity.requireNotNewer(directory);
        return new SnapshotVerifier(
                        directory.resolve(DataDirectory.SNAPSHOTS),
                        directory.resolve(DataDirectory.LOG),
                        DirectoryIdentity.peekSharedLog(directory).map(StoppedNode::placeOf),
                        new DataEncryption(
                                keys,
                                ownerOf(directory)
                                        .map(DataDirectory.Identity::clusterId)
                                        .orElse(""),
                                directory))
                .verify();
    }

    private static String placeOf(DirectoryIdentity.SharedLog shared) {
        return "the log of this node is in the shared log with store id " + shared.storeId()
                + ", under the name of group '" + shared.group() + "'";
    }

    /**
     * Makes a new data directory from this one, which may be a copy, for any node of its cluster. Nodes that know the
     * former directory refuse the new one. To restore a cluster, make a directory for each node from the same copy.
     *
     * <p>The log goes on where this one ends. So the restored cluster repeats the indexes that the former one used since.
     *
     * @param target created if it is missing, and must be empty
     * @throws DataDirectoryException if the target is not empty or can't be written, or if this directory belongs to another
     *     cluster or has its log in a shared log
     */
    public void restoreTo(Path target, String clusterId, NodeId nodeId) {
        DirectoryRestore.restore(directory, target, clusterId, nodeId);
    }

    /**
     * Renames the directory to a free name, with all its content. The node has lost its data then, and must not return under
     * its name.
     *
     * @return the new path
     */
    public Path discard() {
        Path target = free();
        try {
            if (PlatformFiles.IS_WINDOWS) {
                // Windows renames no directory with an open file. So the rename also fails if a node starts now.
                lock.close();
            }
            PlatformFiles.rename(directory.toAbsolutePath(), target);
            DurableFiles.forceDirectory(target.getParent());
            return target;
        } catch (AtomicMoveNotSupportedException e) {
            throw notMoved(target, e);
        } catch (IOException e) {
            throw notMoved(target, e);
        }
    }

    private Path free() {
        Path absolute = directory.toAbsolutePath().normalize();
        int number = 1;
        Path target = absolute.resolveSibling(absolute.getFileName() + DiscardedData.SUFFIX + number);
        while (Files.exists(target)) {
            number++;
            target = absolute.resolveSibling(absolute.getFileName() + DiscardedData.SUFFIX + number);
        }
        return target;
    }

    private DataDirectoryException notMoved(Path target, IOException cause) {
        return new DataDirectoryException(
                Reason.NOT_WRITABLE,
                "data directory " + directory + " cannot be moved to " + target + ": " + cause
                        + "; if it is a mount point, move its content elsewhere yourself",
                cause);
    }

    /** Unlocks the directory, so that the node can start again. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE, "the lock of " + directory + " cannot be released: " + e, e);
        }
    }
}
