package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Receives a snapshot from another server into a file. After a restart, it continues behind the last complete block. */
final class FileSnapshotReceiving implements SnapshotStorage.Receiving {
    private static final Log LOG = Log.of(FileSnapshotReceiving.class);
    private static final int BUFFER_BYTES = 256 << 10;

    private final FileSnapshotStorage storage;
    private final SnapshotDescription description;
    private final Path part;
    private final Path descriptionFile;
    private final Syncer syncer;
    private final DataEncryption encryption;
    private SnapshotFileOutput output;
    private boolean ended;

    private FileSnapshotReceiving(
            FileSnapshotStorage storage,
            SnapshotDescription description,
            Path part,
            Path descriptionFile,
            Syncer syncer,
            DataEncryption encryption,
            long nextOffset) {
        this.storage = storage;
        this.description = description;
        this.part = part;
        this.descriptionFile = descriptionFile;
        this.syncer = syncer;
        this.encryption = encryption;
        this.output = new SnapshotFileOutput(part, nextOffset, syncer, encryption);
    }

    /**
     * Starts to receive a snapshot, or continues an earlier attempt.
     *
     * @param storedBytes the number of bytes that are known to be stored; negative if the file must be checked
     */
    static FileSnapshotReceiving open(
            FileSnapshotStorage storage,
            Path directory,
            SnapshotDescription description,
            long storedBytes,
            Syncer syncer,
            DataEncryption encryption) {
        Path part = directory.resolve(SnapshotFiles.INCOMING_PART);
        Path descriptionFile = directory.resolve(SnapshotFiles.INCOMING_DESCRIPTION);
        try {
            long nextOffset = storedBytes;
            if (storedBytes < 0) {
                nextOffset = isOf(description, descriptionFile) ? wholeBytes(part, description, encryption) : 0;
            }
            checkRoom(directory, part, description.sizeBytes() - nextOffset);
            if (storedBytes < 0 && nextOffset > 0) {
                nextOffset = writeAnew(part, nextOffset, syncer, encryption);
            }
            if (nextOffset == 0) {
                // In this order, so that the description never belongs to the data of another snapshot.
                Files.deleteIfExists(part);
                syncer.forceDirectory(directory);
                DurableFiles.replace(descriptionFile, SnapshotFormat.encodeDescription(description), syncer);
            }
            return new FileSnapshotReceiving(
                    storage, description, part, descriptionFile, syncer, encryption, nextOffset);
        } catch (IOException e) {
            throw DurableFiles.writeFailure("receive", part, e);
        }
    }

    /** Refuses the snapshot if it does not fit. A full disk would also stop the log. */
    private static void checkRoom(Path directory, Path part, long bytes) throws IOException {
        long usable = Files.getFileStore(directory).getUsableSpace();
        if (bytes > usable) {
            Files.deleteIfExists(part);
            throw new DiskFullException("cannot receive a snapshot into " + part + ": it needs " + bytes
                    + " bytes, and the disk has " + usable);
        }
    }

    private static boolean isOf(SnapshotDescription description, Path descriptionFile) {
        try {
            return SnapshotFormat.decodeDescription(Files.readAllBytes(descriptionFile))
                    .equals(description);
        } catch (IOException | DamagedRecordException e) {
            // The attempt can't be continued. The file is replaced.
            return false;
        }
    }

    /** The length of the intact part: the header and complete blocks. */
    private static long wholeBytes(Path part, SnapshotDescription description, DataEncryption encryption) {
        if (!Files.exists(part)) {
            return 0;
        }
        try (InputStream bytes = SnapshotBytes.stream(part, encryption)) {
            SnapshotScanner scanner = new SnapshotScanner(bytes);
            try {
                if (!scanner.header().equals(description.metadata())) {
                    return 0;
                }
                scanner.skipBlocks();
            } catch (DamagedRecordException e) {
                LOG.info(
                        "Continuing to receive {} at position {}, because {}",
                        part,
                        scanner.position(),
                        e.getMessage());
            }
            return scanner.position();
        } catch (IOException unreadable) {
            LOG.warn("Cannot read {}, the received part of a snapshot; receiving it again", part, unreadable);
            return 0;
        }
    }

    /**
     * Copies the data that an earlier process stored to a new file. The kernel may hold it only in its cache, and count it as
     * written: see {@code UnprovenTail}.
     *
     * @return the length of the new file; 0 if the disk has no room for both
     */
    private static long writeAnew(Path part, long storedBytes, Syncer syncer, DataEncryption encryption)
            throws IOException {
        if (Files.getFileStore(part).getUsableSpace() < storedBytes) {
            return 0;
        }
        Path copy = part.resolveSibling(part.getFileName() + SnapshotFiles.WRITING_SUFFIX);
        long copiedBytes;
        try (InputStream stored = SnapshotBytes.stream(part, encryption);
                SnapshotFileOutput output = new SnapshotFileOutput(copy, 0, syncer, encryption)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            int read;
            do {
                read = stored.readNBytes(buffer, 0, (int) Math.min(buffer.length, storedBytes - output.position()));
                output.write(buffer, 0, read);
            } while (read > 0);
            output.sync();
            copiedBytes = output.position();
        }
        PlatformFiles.rename(copy, part);
        return copiedBytes;
    }

    @Override
    public long nextOffset() {
        return output.position();
    }

    @Override
    public void store(byte[] data) throws IOException {
        Invariant.check(
                data.length <= description.sizeBytes() - nextOffset(),
                "nothing is stored behind the end of a snapshot: %d bytes at %d",
                data.length,
                nextOffset());
        if (nextOffset() == 0 && SnapshotFormat.isCheckpoint(new BufferedInputStream(new ByteArrayInputStream(data)))) {
            throw new IOException(
                    "the leader's snapshot is a checkpoint of a DiskState; give all members the same kind of state");
        }
        try {
            output.write(data, 0, data.length);
        } catch (StorageException e) {
            giveUp(e);
            throw e;
        }
    }

    /**
     * Deletes the file after a failure. After a failed sync, its content on disk is unknown. On a full disk, the log needs
     * the room.
     */
    private void giveUp(Exception cause) {
        ended = true;
        try {
            output.close();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        try {
            Files.deleteIfExists(part);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        storage.stoppedReceiving(description, 0);
    }

    @Override
    public boolean publish() throws IOException {
        Invariant.check(
                nextOffset() == description.sizeBytes(),
                "a snapshot is published when all of it is there: %d of %d bytes",
                nextOffset(),
                description.sizeBytes());
        try {
            output.sync();
        } catch (StorageException e) {
            giveUp(e);
            throw e;
        }
        String wrong = verify();
        if (!wrong.isEmpty()) {
            LOG.warn(
                    "The received snapshot at index {} is damaged and was deleted; it is fetched again: {}",
                    description.metadata().index(),
                    wrong);
            beginAgain();
            return false;
        }
        storage.publish(part, description);
        end(0);
        Files.deleteIfExists(descriptionFile);
        return true;
    }

    /** Starts again with a new file, since the old one may be on a faulty part of the disk. */
    private void beginAgain() throws IOException {
        try {
            output.close();
            Files.deleteIfExists(part);
            output = new SnapshotFileOutput(part, 0, syncer, encryption);
        } catch (IOException | StorageException e) {
            giveUp(e);
            throw e;
        }
    }

    /** Reads and checks the whole file. Returns the first error, or an empty text. */
    private String verify() {
        try (InputStream bytes = SnapshotBytes.stream(part, encryption)) {
            SnapshotScanner scanner = new SnapshotScanner(bytes);
            try {
                scanner.header();
                scanner.skipBlocks();
            } catch (DamagedRecordException e) {
                return part + " at position " + scanner.position() + ": " + e.getMessage();
            }
            return scanner.description().equals(description)
                    ? ""
                    : part + " holds " + scanner.description() + " instead of " + description;
        } catch (IOException unreadable) {
            return part + " can't be read: " + unreadable.getMessage();
        }
    }

    private void end(long nextOffset) throws IOException {
        ended = true;
        output.close();
        storage.stoppedReceiving(description, nextOffset);
    }

    @Override
    public void close() {
        if (ended) {
            return;
        }
        try {
            end(nextOffset());
        } catch (IOException e) {
            throw DurableFiles.writeFailure("close", part, e);
        }
    }
}
