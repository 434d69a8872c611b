package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.KeyUses;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps each snapshot in a file of {@link SnapshotFormat}, and the received part of the next one.
 *
 * <p>A file gets the name of a snapshot only when it is complete and synced, and verified if another server sent it. The
 * rename makes it valid. Only one block at a time is held in memory. A damaged file is renamed, never deleted.
 */
public final class FileSnapshotStorage implements SnapshotStorage, FallibleTask {
    private static final Log LOG = Log.of(FileSnapshotStorage.class);

    private final Path directory;
    private final Syncer syncer;
    private final DataEncryption encryption;
    private final Runnable onDeleted;
    private final AtomicLong unpublished = new AtomicLong();
    // All guarded by this.
    private final NavigableMap<SnapshotOrder, Stored> snapshots = new TreeMap<>();
    private final List<String> discarded = new ArrayList<>();
    private long discardedIndex;
    private Incoming incoming;
    private boolean receives;
    /** The latest snapshot, if it was dropped because its file is gone, until the next one is published. */
    private Optional<Path> dropped = Optional.empty();

    private volatile Optional<String> lastFailure = Optional.empty();

    /** A snapshot on disk. */
    private static final class Stored {
        final SnapshotDescription description;
        final Path file;
        int open;
        boolean undeletable;

        Stored(SnapshotDescription description, Path file) {
            this.description = description;
            this.file = file;
        }
    }

    /**
     * The order of snapshots. The index decides.
     *
     * @param term only separates equal indexes, which correct snapshots never have with different terms
     */
    private record SnapshotOrder(long index, long term) implements Comparable<SnapshotOrder> {
        static SnapshotOrder of(SnapshotMetadata metadata) {
            return new SnapshotOrder(metadata.index(), metadata.term());
        }

        @Override
        public int compareTo(SnapshotOrder other) {
            int byIndex = Long.compare(index, other.index);
            return byIndex == 0 ? Long.compare(term, other.term) : byIndex;
        }
    }

    /** How much of a snapshot this process has received. */
    private record Incoming(SnapshotDescription description, long nextOffset) {}

    private FileSnapshotStorage(Path directory, Syncer syncer, DataEncryption encryption, Runnable onDeleted) {
        this.directory = directory;
        this.syncer = syncer;
        this.encryption = encryption;
        this.onDeleted = onDeleted;
    }

    /**
     * Opens a directory of snapshots, or creates it. Deletes incomplete files.
     *
     * @throws StorageException if the directory can't be read or written. Damaged snapshots are no error, see {@link
     *     #discarded()}.
     */
    public static FileSnapshotStorage open(Path directory) {
        return open(directory, Syncer.DISK);
    }

    static FileSnapshotStorage open(Path directory, Syncer syncer) {
        return open(directory, syncer, DataEncryption.none(directory), () -> {});
    }

    /**
     * Opens a directory whose snapshots may be encrypted.
     *
     * @param onDeleted called when older snapshots were deleted
     */
    public static FileSnapshotStorage open(
            Path directory, Syncer syncer, DataEncryption encryption, Runnable onDeleted) {
        FileSnapshotStorage storage = new FileSnapshotStorage(directory, syncer, encryption, onDeleted);
        try {
            if (!Files.isDirectory(directory)) {
                PrivateFiles.createDirectories(directory);
                syncer.forceDirectory(directory.toAbsolutePath().getParent());
                return storage;
            }
            List<Path> files = SnapshotFiles.list(directory, "*");
            for (Path file : files) {
                if (file.toString().endsWith(SnapshotFiles.WRITING_SUFFIX)) {
                    Files.delete(file);
                }
            }
            storage.deletePartOfOtherKey();
            // The last process may have ended after it renamed a snapshot, and before it synced the directory.
            syncer.forceDirectory(directory);
            if (!files.isEmpty()) {
                storage.find();
            }
            return storage;
        } catch (IOException e) {
            throw DurableFiles.writeFailure("open snapshots in", directory, e);
        }
    }

    /** New data never follows data that needs another key. */
    private void deletePartOfOtherKey() throws IOException {
        Path part = directory.resolve(SnapshotFiles.INCOMING_PART);
        String key = encryption.current().map(EncryptionKey::id).orElse(KeyUses.NONE);
        if (Files.isRegularFile(part) && !SnapshotFiles.keyOf(part).equals(key)) {
            Files.delete(part);
        }
    }

    private synchronized void find() throws IOException {
        for (Path file : SnapshotFiles.list(directory, "*" + SnapshotFiles.DAMAGED_INFIX + "*")) {
            discarded.add("a damaged snapshot was renamed earlier to " + file);
            discardedIndex = Math.max(discardedIndex, SnapshotFiles.indexOf(file));
        }
        for (Path file : SnapshotFiles.list(directory, "*" + SnapshotFiles.SUFFIX)) {
            try {
                SnapshotDescription description = SnapshotFiles.describe(file, encryption);
                snapshots.put(
                        SnapshotOrder.of(description.metadata()), new Stored(description, named(file, description)));
            } catch (DamagedRecordException e) {
                setAside(file, e.getMessage());
            }
        }
    }

    /** Gives a snapshot the name that this version writes. */
    private Path named(Path file, SnapshotDescription description) throws IOException {
        Path published = SnapshotFiles.published(directory, description.metadata());
        if (!published.equals(file)) {
            PlatformFiles.rename(file, published);
            syncer.forceDirectory(directory);
        }
        return published;
    }

    private void setAside(Path file, String why) throws IOException {
        Path aside = SnapshotFiles.damaged(file);
        PlatformFiles.rename(file, aside);
        syncer.forceDirectory(directory);
        String what = "damaged snapshot: " + file + ": " + why + "; it was renamed to " + aside.getFileName();
        LOG.warn("{}. The node uses an older snapshot and the log, if they are complete", what);
        discarded.add(what);
        discardedIndex = Math.max(discardedIndex, SnapshotFiles.indexOf(file));
    }

    @Override
    public String where() {
        return directory.toString();
    }

    @Override
    public synchronized Optional<SnapshotDescription> latest() {
        return snapshots.isEmpty()
                ? Optional.empty()
                : Optional.of(snapshots.lastEntry().getValue().description);
    }

    @Override
    public synchronized Optional<SnapshotDescription> before(SnapshotDescription newer) {
        return Optional.ofNullable(snapshots.lowerEntry(SnapshotOrder.of(newer.metadata())))
                .map(entry -> entry.getValue().description);
    }

    @Override
    public synchronized List<String> discarded() {
        return List.copyOf(discarded);
    }

    @Override
    public synchronized long discardedIndex() {
        return discardedIndex;
    }

    private synchronized Optional<Stored> find(SnapshotDescription description) {
        return Optional.ofNullable(snapshots.get(SnapshotOrder.of(description.metadata())))
                .filter(stored -> stored.description.equals(description));
    }

    @Override
    public Writing write(SnapshotMetadata metadata) {
        return new FileSnapshotWriting(this, metadata, SnapshotFiles.writing(directory, metadata), syncer, encryption);
    }

    @Override
    public Optional<Writing> writeBeforeRepair(SnapshotMetadata metadata) {
        Path file = directory.resolve(SnapshotFiles.BEFORE_REPAIR + SnapshotFiles.WRITING_SUFFIX);
        return Optional.of(new FileSnapshotWriting(this, metadata, file, syncer, encryption) {
            @Override
            public SnapshotDescription publish() throws IOException {
                SnapshotDescription description = finish();
                PlatformFiles.rename(file, directory.resolve(SnapshotFiles.BEFORE_REPAIR));
                syncer.forceDirectory(directory);
                return description;
            }
        });
    }

    /** Gives a complete and durable file the name of a snapshot. */
    synchronized void publish(Path file, SnapshotDescription description) {
        Path published = SnapshotFiles.published(directory, description.metadata());
        try {
            PlatformFiles.rename(file, published);
            syncer.forceDirectory(directory);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("publish", published, e);
        }
        snapshots.put(SnapshotOrder.of(description.metadata()), new Stored(description, published));
        dropped = Optional.empty();
    }

    /** Gives a complete file a name that no later attempt at this snapshot uses, and that the next start deletes. */
    Source openUnpublished(Path file, SnapshotDescription description) throws IOException {
        Path own = file.resolveSibling(
                file.getFileName() + "-" + unpublished.incrementAndGet() + SnapshotFiles.WRITING_SUFFIX);
        PlatformFiles.rename(file, own);
        try {
            return new FileSnapshotSource(description, own, encryption, () -> deleteUnpublished(own));
        } catch (StorageException e) {
            deleteUnpublished(own);
            throw e;
        }
    }

    private static void deleteUnpublished(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("Cannot delete {}, which a backup no longer needs; the next start deletes it", file, e);
        }
    }

    /** The file of the latest snapshot, if it was deleted or moved. Reads the disk. */
    public Optional<Path> findLost() {
        // In this order, a snapshot that a newer one replaces meanwhile does not count.
        return latestFile().filter(file -> Files.notExists(file) && latestFile().equals(Optional.of(file)));
    }

    private synchronized Optional<Path> latestFile() {
        return dropped.or(() -> Optional.ofNullable(snapshots.lastEntry()).map(latest -> latest.getValue().file));
    }

    /** Whether a snapshot that this server has made would be the latest, or replace it because it is lost. */
    synchronized boolean isNewest(SnapshotMetadata metadata) {
        return snapshots.isEmpty()
                || snapshots.lastKey().index() < metadata.index()
                || (snapshots.lastKey().index() == metadata.index()
                        && findLost().isPresent());
    }

    @Override
    public synchronized Receiving receive(SnapshotDescription description) {
        Invariant.check(!receives, "one snapshot is received at a time");
        if (find(description).isPresent()) {
            return new AlreadyReceived(description);
        }
        long stored = incoming != null && incoming.description().equals(description) ? incoming.nextOffset() : -1;
        // If it fails, it may have deleted the part that was received.
        incoming = null;
        FileSnapshotReceiving receiving =
                FileSnapshotReceiving.open(this, directory, description, stored, syncer, encryption);
        receives = true;
        return receiving;
    }

    /** Called when receiving ends or is interrupted. */
    synchronized void stoppedReceiving(SnapshotDescription description, long nextOffset) {
        receives = false;
        incoming = new Incoming(description, nextOffset);
    }

    @Override
    public Optional<Source> open(SnapshotDescription description) {
        synchronized (this) {
            Optional<Stored> found = find(description);
            if (found.isEmpty()) {
                return Optional.empty();
            }
            Stored stored = found.get();
            if (latest().equals(Optional.of(description)) && Files.notExists(stored.file)) {
                // Without it, the caller takes a new snapshot, even if the state has not changed.
                snapshots.pollLastEntry();
                dropped = Optional.of(stored.file);
                return Optional.empty();
            }
            Source source = new FileSnapshotSource(description, stored.file, encryption, () -> closed(stored));
            stored.open++;
            return Optional.of(source);
        }
    }

    private synchronized void closed(Stored stored) {
        stored.open--;
    }

    @Override
    public InputStream read(SnapshotDescription description) throws IOException {
        Path file = find(description)
                .map(stored -> stored.file)
                .orElseThrow(() -> new NoSuchFileException(SnapshotFiles.published(directory, description.metadata())
                        .toString()));
        return open(file, description, encryption);
    }

    /** Opens the file of a snapshot, and checks that it holds this snapshot. */
    static InputStream open(Path file, SnapshotDescription description, DataEncryption encryption) throws IOException {
        InputStream bytes;
        try {
            bytes = SnapshotBytes.stream(file, encryption);
        } catch (SnapshotDamagedException e) {
            throw SnapshotInput.damaged(file.toString(), 0, e.getMessage());
        }
        try {
            return new SnapshotInput(file.toString(), description, bytes);
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    @Override
    public void deleteOlder() {
        deleteOlderExcept(-1);
    }

    @Override
    public void deleteOlderExcept(long index) {
        synchronized (this) {
            if (snapshots.isEmpty()) {
                return;
            }
            lastFailure = Optional.empty();
            snapshots
                    .headMap(snapshots.lastKey(), false)
                    .values()
                    .removeIf(older ->
                            older.open == 0 && older.description.metadata().index() != index && isDeleted(older));
        }
        onDeleted.run();
    }

    /** Deletes all snapshots durably, before the node starts. Its log must have every entry. */
    public synchronized void deleteAll() {
        try {
            for (Stored stored : snapshots.values()) {
                Files.deleteIfExists(stored.file);
            }
            syncer.forceDirectory(directory);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("delete the snapshots in", directory, e);
        }
        snapshots.clear();
    }

    private boolean isDeleted(Stored older) {
        try {
            Files.deleteIfExists(older.file);
            return true;
        } catch (IOException e) {
            if (!older.undeletable) {
                LOG.warn("Cannot delete the old snapshot {}; trying again after the next snapshot", older.file, e);
            }
            older.undeletable = true;
            lastFailure = Optional.of("can't delete an old snapshot: " + e + "; check its permissions, or delete it");
            return false;
        }
    }

    @Override
    public synchronized void discard(SnapshotDescription description) {
        Optional<Stored> found = find(description);
        if (found.isPresent()) {
            snapshots.remove(SnapshotOrder.of(description.metadata()));
            try {
                setAside(found.get().file, "its content does not match its checksums");
            } catch (IOException e) {
                throw DurableFiles.writeFailure("set aside", found.get().file, e);
            }
        }
    }

    @Override
    public synchronized String setAsideUnreadable(SnapshotDescription description) {
        Path file = find(description).orElseThrow().file;
        Path aside = file.resolveSibling(file.getFileName() + SnapshotFiles.UNREADABLE_SUFFIX);
        try {
            PlatformFiles.rename(file, aside);
            syncer.forceDirectory(directory);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("set aside", file, e);
        }
        snapshots.remove(SnapshotOrder.of(description.metadata()));
        return aside.toString();
    }

    @Override
    public Optional<String> failure() {
        return lastFailure;
    }

    @Override
    public void close() {
        // This object has no open files. Those that it returned close their own.
    }

    /** A snapshot that another server offers, and that is already here. */
    private record AlreadyReceived(SnapshotDescription description) implements Receiving {
        @Override
        public long nextOffset() {
            return description.sizeBytes();
        }

        @Override
        public void store(byte[] data) {
            Invariant.check(data.length == 0, "nothing is stored behind the end of a snapshot");
        }

        @Override
        public boolean publish() {
            return true;
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }
}
