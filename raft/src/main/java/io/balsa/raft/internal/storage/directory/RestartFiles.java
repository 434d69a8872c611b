package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.log.NeededLogFiles;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.internal.storage.store.StoreLoss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that the data directory of a running node still has the files without which a restart fails. It reads none of
 * their content. Thread-safe.
 */
final class RestartFiles {
    private static final Log LOG = Log.of(RestartFiles.class);

    private final Path directory;
    private final NodeId node;
    private final StoreLoss store;
    /** The directory that the user has named, which is the parent of a host's. It gets the evidence of a loss. */
    private volatile Path root;

    private volatile Optional<LogStorage> log = Optional.empty();
    /** Empty if the entries are in a shared log, which its own directory checks. */
    private volatile Optional<NeededLogFiles> logFiles = Optional.empty();

    private volatile Optional<FileSnapshotStorage> snapshots = Optional.empty();
    /** The directory whose log has this one's entries. */
    private volatile RestartFiles logOwner = this;

    /** Guarded by this. */
    private boolean isClosed;

    RestartFiles(Path directory, NodeId node) {
        this.directory = directory;
        this.node = node;
        this.root = directory;
        this.store = new StoreLoss(GroupLayout.storeOf(directory));
    }

    void watchLog(LogStorage opened, Optional<NeededLogFiles> files) {
        logFiles = files;
        log = Optional.of(opened);
    }

    void setLogOwner(RestartFiles owner) {
        logOwner = owner;
    }

    void setRoot(Path host) {
        root = host;
    }

    void watchSnapshots(FileSnapshotStorage opened) {
        snapshots = Optional.of(opened);
        noteStore();
    }

    /** Called after each snapshot, since a restart may depend on the store from then on. */
    void noteStore() {
        store.update();
    }

    /** See {@link DataDirectory#checkFiles}. */
    Optional<Path> check() {
        store.update();
        recreateDirectories();
        recordLoss();
        return logFiles.flatMap(NeededLogFiles::findLost)
                .or(() -> Stream.of(
                                DirectoryIdentity.fileIn(directory),
                                directory.resolve(DataDirectory.HARD_STATE),
                                directory.resolve(DataDirectory.LOG))
                        .filter(Files::notExists)
                        .findFirst())
                .or(this::findLostState);
    }

    /** A replica needs no evidence, since the shared log knows its group. */
    private void recordLoss() {
        if (logFiles.isPresent() && RecreatedDirectory.isLost(directory)) {
            if (isLogDeleted()) {
                recreate(root);
            }
            synchronized (this) {
                if (!isClosed) {
                    RecreatedDirectory.recordLoss(root, node);
                }
            }
        }
    }

    /** A log that was never compacted rebuilds the state by itself. */
    private Optional<Path> findLostState() {
        if (log.filter(opened -> opened.firstIndex() > 1).isEmpty()) {
            return Optional.empty();
        }
        return snapshots.flatMap(FileSnapshotStorage::findLost).or(store::lost);
    }

    /**
     * A missing data directory is created only if its log was deleted. Otherwise it may have been moved, and may come
     * back without the votes since, so the node must halt at its next vote.
     */
    void recreateDirectories() {
        RestartFiles owner = logOwner;
        if (owner.isLogDeleted()) {
            // It tells the next start that the other files are from a running node; see RecreatedDirectory.
            owner.recreate(owner.directory);
            owner.recreate(owner.directory.resolve(DataDirectory.LOG));
        } else if (!Files.exists(directory)) {
            return;
        }
        recreate(directory);
        if (snapshots.isPresent()) {
            recreate(directory.resolve(DataDirectory.SNAPSHOTS));
        }
        if (store.lost().isPresent()) {
            recreate(GroupLayout.storeOf(directory).store().getParent());
        }
    }

    /** Whether this directory's own log is certainly deleted. */
    boolean isLogDeleted() {
        return logFiles.filter(NeededLogFiles::isDeleted).isPresent();
    }

    private void recreate(Path needed) {
        if (!Files.notExists(needed)) {
            return;
        }
        synchronized (this) {
            try {
                if (!isClosed) {
                    DurableFiles.createDirectories(needed);
                }
            } catch (IOException e) {
                LOG.debug("can't create {} again; the next write to it reports that", needed, e);
            }
        }
    }

    /** No directory is created after this, so the caller may delete them. */
    synchronized void close() {
        // The node may be stopped before its next check.
        recordLoss();
        isClosed = true;
    }
}
