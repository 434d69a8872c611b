package io.balsa.raft.internal.storage.store;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.SpareCopies;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The directories of a state on disk, and the renames between them. Thread-safe.
 *
 * <table>
 * <caption>Its content</caption>
 * <tr><td>{@code store}<td>the application's store
 * <tr><td>{@code began-empty}<td>shows that the store was empty when it was first opened; see {@link StoreOrigin}
 * <tr><td>{@code checkpoint-closed}<td>the checksum of a small store, while it is closed
 * <tr><td>{@code store.unused-<n>}<td>a store without a position, which was rebuilt from the log
 * <tr><td>{@code checkpoint-<n>}<td>a checkpoint that is being made or sent, or a received one that the store tries
 * <tr><td>{@code incoming-<id>}<td>the received part of a checkpoint
 * <tr><td>{@code received-<index>}<td>a durable one that has opened. It stays until it is installed, or the store is durable beyond it
 * <tr><td>{@code replaced}<td>the former store, until the new one has opened in its place
 * </table>
 */
public final class StoreDirectory {
    private static final Log LOG = Log.of(StoreDirectory.class);
    private static final String CHECKPOINT = "checkpoint-";
    private static final String INCOMING = "incoming-";
    private static final String RECEIVED = "received-";
    private static final String REPLACED = "replaced";
    private static final String BEGAN_EMPTY = "began-empty";

    private final Path root;
    private final Syncer syncer;
    private volatile DiskSpace space;
    private final AtomicLong checkpoints = new AtomicLong();

    public StoreDirectory(Path root, Syncer syncer) {
        this(root, syncer, DiskSpace.of(root));
    }

    StoreDirectory(Path root, Syncer syncer, DiskSpace space) {
        this.root = root;
        this.syncer = syncer;
        this.space = space;
    }

    DiskSpace space() {
        return space;
    }

    void takeSpaceFrom(SpareCopies spare) {
        space = space.with(spare);
    }

    Syncer syncer() {
        return syncer;
    }

    public Path store() {
        return root.resolve("store");
    }

    /** Whether a checkpoint may be taking the store's place. */
    boolean isInstalling() {
        return !Files.notExists(root.resolve(REPLACED));
    }

    /** Finishes an interrupted install of the latest snapshot, and deletes what the last run no longer needs. */
    synchronized void recover(long snapshotIndex) throws IOException {
        if (!Files.isDirectory(root)) {
            PrivateFiles.createDirectories(root);
            syncer.forceDirectory(root.toAbsolutePath().getParent());
        }
        if (hasReceived(snapshotIndex)) {
            install(snapshotIndex);
        }
        PrivateFiles.createDirectories(store());
        if (!Files.exists(beganEmpty()) && SnapshotFiles.list(store(), "*").isEmpty()) {
            Files.createFile(beganEmpty());
        }
        syncer.forceDirectory(root);
        for (Path left : SnapshotFiles.list(root, "{" + CHECKPOINT + "*," + RECEIVED + "*}")) {
            if (!left.equals(checksumAtClose())) {
                delete(left);
            }
        }
        for (Path part : SnapshotFiles.list(root, INCOMING + "*")) {
            if (SnapshotFiles.indexOf(Path.of(part.getFileName().toString().substring(INCOMING.length())))
                    <= snapshotIndex) {
                delete(part);
            }
        }
    }

    /** It is named like a checkpoint, so that earlier versions delete it before they open the store and change its files. */
    Path checksumAtClose() {
        return root.resolve(CHECKPOINT + "closed");
    }

    Path beganEmpty() {
        return root.resolve(BEGAN_EMPTY);
    }

    Path newCheckpoint() {
        return root.resolve(CHECKPOINT + checkpoints.incrementAndGet());
    }

    /** The directory in which a checkpoint is received, with the files of an earlier attempt. Deletes those of other checkpoints. */
    Path incoming(SnapshotDescription checkpoint) throws IOException {
        Path incoming =
                root.resolve(INCOMING + checkpoint.metadata().index() + "-" + Long.toHexString(checkpoint.checksum()));
        for (Path other : SnapshotFiles.list(root, INCOMING + "*")) {
            if (!other.equals(incoming)) {
                delete(other);
            }
        }
        PrivateFiles.createDirectories(incoming);
        return incoming;
    }

    /** Moves received files to where a restart deletes them. Opening them changes them, so no transfer may resume with them. */
    Path stage(Path files) throws IOException {
        Path staged = PlatformFiles.rename(files, newCheckpoint());
        syncer.forceDirectory(files.getParent());
        return staged;
    }

    private Path received(long index) {
        return root.resolve(RECEIVED + index);
    }

    boolean hasReceived(long index) {
        return Files.isDirectory(received(index));
    }

    /** Gives a complete and durable checkpoint its name. An earlier one of that index stays, since a snapshot may already rely on it. */
    synchronized void publish(Path files, long index) throws IOException {
        if (!hasReceived(index)) {
            PlatformFiles.rename(files, received(index));
        }
        syncer.forceDirectory(root);
    }

    /** Replaces the closed store. Until the second rename the checkpoint keeps its name, so {@link #recover} can repeat this after a crash. */
    synchronized void install(long index) throws IOException {
        Path replaced = root.resolve(REPLACED);
        if (Files.exists(store())) {
            delete(replaced);
            PlatformFiles.rename(store(), replaced);
            syncer.forceDirectory(root);
        }
        PlatformFiles.rename(received(index), store());
        syncer.forceDirectory(root);
    }

    /** Deletes the former store, once the new one has opened. */
    void deleteReplaced() {
        deleteQuietly(root.resolve(REPLACED));
    }

    /** Copies the closed store, or the received checkpoint that the next start would install in its place. */
    public void copyTo(StoreDirectory target, long snapshotIndex) throws IOException {
        target.copyFrom(hasReceived(snapshotIndex) ? received(snapshotIndex) : store());
    }

    /** Creates the store as a durable copy of a directory. */
    public void copyFrom(Path files) throws IOException {
        PrivateFiles.createDirectories(root);
        DurableFiles.copy(files, store());
        syncer.forceDirectory(root);
    }

    /** Deletes the received checkpoints up to an index at which the store is durable. */
    synchronized void deleteReceivedUpTo(long index) {
        try {
            for (Path received : SnapshotFiles.list(root, RECEIVED + "*")) {
                if (Long.parseLong(received.getFileName().toString().substring(RECEIVED.length())) <= index) {
                    // Renamed first: after a crash, what is left of it must not be installed.
                    Path obsolete = PlatformFiles.rename(received, newCheckpoint());
                    syncer.forceDirectory(root);
                    delete(obsolete);
                }
            }
        } catch (IOException | NumberFormatException e) {
            LOG.warn("can't delete an old checkpoint in {}; trying again after the next snapshot", root, e);
        }
    }

    /** For a directory that the next start deletes otherwise. */
    static void deleteQuietly(Path directory) {
        try {
            delete(directory);
        } catch (IOException e) {
            LOG.warn("can't delete {}; trying again at the next start", directory, e);
        }
    }

    /** Deletes a directory with its content, if it exists. */
    public static void delete(Path directory) throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            List<Path> paths = walk(directory);
            for (int i = paths.size() - 1; i >= 0; i--) {
                Files.delete(paths.get(i));
            }
        }
    }

    /** A directory and everything below it, parents first. */
    public static List<Path> walk(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
