package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.log.SegmentFiles;
import io.balsa.raft.internal.storage.metadata.PromiseFile;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Turns a data directory that was deleted under a running node into an empty one, at the next start.
 *
 * <p>Such a node goes on serving, and writes votes, segments, snapshots and more to a directory that it creates again.
 * But it never writes the files that only a format or a start creates. A directory with none of these has lost
 * everything, while one with any of them is damaged. Whatever the node has written since is moved aside, because a
 * snapshot may be the last copy of the state. The format then draws a new store id, for which the peers reject the old
 * node id, as after any lost disk.
 *
 * <p>A sole voter has no such peers, and would bootstrap an empty cluster, so its start is rejected instead. It may
 * never vote again, so each node that notices the loss leaves a file as evidence. Its identity can't serve for that,
 * since it could vouch for the empty log of a second process.
 */
public final class RecreatedDirectory {
    private static final Log LOG = Log.of(RecreatedDirectory.class);

    /** The evidence, which has the id of the node. It means nothing beside a file that a start creates. */
    static final String EVIDENCE = "was-lost";

    private static final List<String> CREATED_BY_START =
            List.of(PromiseFile.NAME, StateKind.FILE, DataDirectory.LOG + "/" + SegmentFiles.MARK);

    private static final String SEGMENTS = "*.{segment,cq4,cq4t,spare}";
    private static final String SNAPSHOTS = "{*.snapshot,*.snapshot.*,incoming.*}";
    private static final String CHECKPOINTS = "{checkpoint-*,incoming-*,received-*,replaced}";

    private RecreatedDirectory() {}

    /** Whether a directory is missing, or has at most what a running node writes. A file in doubt counts as present. */
    public static boolean isLost(Path directory) {
        return CREATED_BY_START.stream().map(directory::resolve).allMatch(Files::notExists)
                && DirectoryIdentity.isMissingOrMarked(directory);
    }

    /** Leaves the evidence in a directory of a running node, unless that is missing, or has it already. */
    static void recordLoss(Path directory, NodeId node) {
        Path file = directory.resolve(EVIDENCE);
        try {
            if (Files.isDirectory(directory) && Files.notExists(file)) {
                DurableFiles.replace(file, node.value().getBytes(StandardCharsets.UTF_8), Syncer.DISK);
            }
        } catch (IOException e) {
            LOG.debug("can't write {}; the next check tries again", file, e);
        }
    }

    /** Whether the directory has evidence that this node has lost it. */
    static boolean wasLostBy(Path directory, NodeId node) {
        try {
            return Files.readString(directory.resolve(EVIDENCE)).equals(node.value());
        } catch (IOException missing) {
            return false;
        }
    }

    /**
     * Empties the locked directory of a node, if it was recreated.
     *
     * @param mayBeAlone whether to reject such a directory instead, and change nothing
     */
    static void setAsideNode(Path directory, boolean mayBeAlone) {
        try {
            if (isLost(directory)) {
                moveAside(directory, leftoversOfNode(directory), mayBeAlone);
            }
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }

    /** Like {@link #setAsideNode}, for the directory of a host of many groups, if all of it was recreated. */
    // The lock only keeps other processes out.
    @SuppressWarnings("try")
    public static void setAsideHost(Path host, boolean mayBeAlone) {
        Path logs = GroupLayout.logsOf(host);
        try {
            if (leftoversOfHost(host).isEmpty()) {
                return;
            }
            DurableFiles.createDirectories(logs);
            try (DirectoryLock lock = DirectoryLock.forNode(logs)) {
                moveAside(host, leftoversOfHost(host), mayBeAlone);
            }
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(host, e);
        }
    }

    /** The directories stay, since they may be mount points. The evidence comes last, so that it outlasts a crash. */
    private static List<Path> leftoversOfNode(Path directory) throws IOException {
        Path log = directory.resolve(DataDirectory.LOG);
        Path snapshots = directory.resolve(DataDirectory.SNAPSHOTS);
        Path store = GroupLayout.storeOf(directory).store();
        List<Path> metadata = OwnFileNames.ofNodeIn(directory).stream()
                .filter(file -> Files.isRegularFile(file) && !file.endsWith(DirectoryLock.FILE))
                .toList();
        List<Path> leftovers = new ArrayList<>();
        // A user may have brought a snapshot or a store, but a running node puts these only beside both directories.
        if (!metadata.isEmpty() || (Files.isDirectory(log) && Files.isDirectory(snapshots))) {
            leftovers.addAll(list(snapshots, SNAPSHOTS));
            leftovers.addAll(list(store.getParent(), CHECKPOINTS));
            leftovers.addAll(list(store, "*"));
        }
        leftovers.addAll(list(log, SEGMENTS));
        leftovers.addAll(metadata);
        return leftovers;
    }

    /** None unless the host was recreated. Data that was restored since is never among them. */
    private static List<Path> leftoversOfHost(Path host) throws IOException {
        Path logs = GroupLayout.logsOf(host);
        if (!Files.notExists(host.resolve(DirectoryLock.FILE_OF_GROUPS))
                || !isLost(logs)
                || GroupFiles.hasRestoreOrders(host)) {
            return List.of();
        }
        // A running host creates the log's directory again before a new replica votes.
        boolean mayHaveNewReplicas = Files.isDirectory(logs.resolve(DataDirectory.LOG));
        List<Path> leftovers = new ArrayList<>();
        for (Path entry : list(host, "*")) {
            if (GroupLayout.groupOf(entry.getFileName().toString()).isPresent()) {
                if (!isLost(entry)
                        && !(mayHaveNewReplicas
                                && DirectoryIdentity.peekSharedLog(entry).isPresent())) {
                    return List.of();
                }
                if (OwnFileNames.ofNodeIn(entry).stream().anyMatch(file -> !file.endsWith("state"))) {
                    leftovers.add(entry);
                }
            } else if (OwnFileNames.isOfHost(entry)
                    && !entry.equals(logs)
                    && (Files.isRegularFile(entry)
                            || !list(entry, "{*.group,group-*}").isEmpty())) {
                leftovers.add(entry);
            }
        }
        leftovers.addAll(leftoversOfNode(logs));
        return leftovers;
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        return Files.isDirectory(directory) ? SnapshotFiles.list(directory, glob) : List.of();
    }

    /** The target is inside the directory, which may be a mount point. */
    private static void moveAside(Path directory, List<Path> leftovers, boolean mayBeAlone) throws IOException {
        if (leftovers.isEmpty()) {
            return;
        }
        if (mayBeAlone) {
            throw DirectoryFailures.lostBySoleVoter(directory);
        }
        Path aside = Stream.iterate(1, number -> number + 1)
                .map(number -> directory.resolve("discarded-" + number))
                .filter(path -> !Files.exists(path))
                .findFirst()
                .orElseThrow();
        for (Path leftover : leftovers) {
            move(leftover, aside.resolve(directory.relativize(leftover)));
        }
        LOG.warn(
                "data directory {} was deleted while its node ran, so the node starts without data. What it wrote"
                        + " afterwards is now in {}; delete that once the cluster is healthy and has its state",
                directory,
                aside);
    }

    private static void move(Path from, Path to) throws IOException {
        DurableFiles.createDirectories(to.getParent());
        try {
            PlatformFiles.rename(from, to);
        } catch (AtomicMoveNotSupportedException otherFileSystem) {
            DurableFiles.copy(from, to);
            DurableFiles.forceDirectory(to.getParent());
            StoreDirectory.delete(from);
        }
        DurableFiles.forceDirectory(to.getParent());
        DurableFiles.forceDirectory(from.toAbsolutePath().getParent());
    }
}
