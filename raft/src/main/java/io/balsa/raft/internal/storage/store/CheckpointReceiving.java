package io.balsa.raft.internal.storage.store;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.platform.files.PortableNames;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Receives a checkpoint directly into the files that will be the store. Each file is checksummed and synced as it arrives, and received again
 * if it is corrupt. After a cut or a restart, the transfer continues behind the bytes that are there.
 */
final class CheckpointReceiving implements SnapshotStorage.Receiving {
    private static final Log LOG = Log.of(CheckpointReceiving.class);

    /** The leader gets no response during a sync, and ends a transfer that is silent for too long. */
    private static final long MAX_UNSYNCED_BYTES = 8 << 20;

    private final StoreDirectory directory;
    private final SnapshotDescription description;
    private final Consumer<byte[]> onReceived;
    private final Path incoming;
    private final ByteArrayOutputStream manifestBytes = new ByteArrayOutputStream();
    private int manifestLength = CheckpointManifest.START_BYTES;

    private Path files;
    private boolean isStaged;

    /** Null until it is complete. */
    private CheckpointManifest manifest;

    // The first item that is not complete, the offset at which it begins, and its bytes so far.
    private int item;
    private long itemOffset;
    private long itemBytes;
    private FileChannel file;
    private final CRC32C checksum = new CRC32C();
    private long unsyncedBytes;

    /** @param onReceived gets the sessions when the checkpoint is durable under its final name */
    CheckpointReceiving(StoreDirectory directory, SnapshotDescription description, Consumer<byte[]> onReceived)
            throws IOException {
        this.directory = directory;
        this.description = description;
        this.onReceived = onReceived;
        this.incoming = directory.incoming(description);
        this.files = incoming.resolve("files");
        try {
            if (Files.exists(manifestFile())) {
                begin(Files.readAllBytes(manifestFile()));
            }
            requireSpace();
        } catch (IOException e) {
            throw giveUp(e);
        }
    }

    /** Checked for each chunk, since the log and other groups write to the same disk. */
    private void requireSpace() throws IOException {
        directory.space().require(description.sizeBytes(), description.sizeBytes() - nextOffset());
    }

    private Path manifestFile() {
        return incoming.resolve("manifest");
    }

    private void begin(byte[] bytes) throws IOException {
        manifest = CheckpointManifest.decode(bytes, description);
        itemOffset = bytes.length;
        PrivateFiles.createDirectories(files);
        skipCompleteItems();
    }

    private Path pathOf(CheckpointManifest.Item listed) throws IOException {
        try {
            Path base = files.toAbsolutePath().normalize();
            Path path = base.resolve(listed.path()).normalize();
            if (path.startsWith(base) && !path.equals(base)) {
                return path;
            }
        } catch (InvalidPathException e) {
            throw new IOException("this file system can't name a file of the checkpoint: " + e.getMessage(), e);
        }
        throw new IOException("a file of the checkpoint is outside of its directory: " + listed.path());
    }

    private void skipCompleteItems() throws IOException {
        for (; item < manifest.items().size(); item++) {
            CheckpointManifest.Item listed = manifest.items().get(item);
            if (listed.isDirectory()) {
                PrivateFiles.createDirectories(pathOf(listed));
            } else if (!finish(listed, pathOf(listed))) {
                return;
            }
            itemOffset += listed.contentBytes();
            itemBytes = 0;
        }
    }

    /** Verifies, syncs and closes a file. Returns false, and leaves it open, if it needs more bytes. */
    private boolean finish(CheckpointManifest.Item listed, Path path) throws IOException {
        if (file == null) {
            PortableNames.requireUsable(path);
            file = PrivateFiles.open(
                    path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            itemBytes = file.size();
            checksum.reset();
            CheckpointManifest.update(checksum, file, 0, itemBytes);
        }
        if (itemBytes < listed.size()) {
            return false;
        }
        if (itemBytes > listed.size() || (int) checksum.getValue() != listed.checksum()) {
            if (listed.size() == 0) {
                throw new IOException(path + " should be empty");
            }
            LOG.warn("{} was received corrupt, and is fetched again", path);
            file.truncate(0);
            checksum.reset();
            itemBytes = 0;
            return false;
        }
        sync(path);
        closeFile();
        return true;
    }

    private void sync(Path path) throws IOException {
        directory.syncer().force(file, path);
        unsyncedBytes = 0;
    }

    @Override
    public long nextOffset() {
        return manifest == null ? manifestBytes.size() : itemOffset + itemBytes;
    }

    @Override
    public void store(byte[] data) throws IOException {
        long start = nextOffset();
        try {
            requireSpace();
            // The offset goes back if a file is corrupt. The rest of the data does not fit then.
            for (int done = 0; done < data.length && nextOffset() == start + done; ) {
                done += manifest == null ? storeManifest(data, done) : storeContent(data, done);
            }
        } catch (IOException e) {
            throw giveUp(e);
        }
    }

    private int storeManifest(byte[] data, int from) throws IOException {
        int length = Math.min(data.length - from, manifestLength - manifestBytes.size());
        manifestBytes.write(data, from, length);
        if (manifestBytes.size() == CheckpointManifest.START_BYTES) {
            manifestLength = CheckpointManifest.lengthOf(manifestBytes.toByteArray());
        } else if (manifestBytes.size() == manifestLength) {
            DurableFiles.replace(manifestFile(), manifestBytes.toByteArray(), directory.syncer());
            begin(manifestBytes.toByteArray());
        }
        return length;
    }

    private int storeContent(byte[] data, int from) throws IOException {
        long missing = manifest.items().get(item).size() - itemBytes;
        int length = (int) Math.min(data.length - from, missing);
        DurableFiles.writeFully(file, ByteBuffer.wrap(data, from, length), itemBytes);
        checksum.update(data, from, length);
        itemBytes += length;
        unsyncedBytes += length;
        if (length == missing) {
            skipCompleteItems();
        } else if (unsyncedBytes >= MAX_UNSYNCED_BYTES) {
            sync(pathOf(manifest.items().get(item)));
        }
        return length;
    }

    /** Returns a directory in which the store may open the complete checkpoint. */
    Path stage() throws IOException {
        try {
            if (manifest == null) {
                throw new IOException("the snapshot ends within its manifest");
            }
            files = directory.stage(files);
            isStaged = true;
            StoreDirectory.delete(incoming);
            return files;
        } catch (IOException e) {
            throw giveUp(e);
        }
    }

    @Override
    public boolean publish() throws IOException {
        try {
            syncTree(isStaged ? files : stage());
            directory.publish(files, description.metadata().index());
        } catch (IOException e) {
            throw giveUp(e);
        }
        onReceived.accept(manifest.sessions());
        StoreDirectory.deleteQuietly(files);
        return true;
    }

    /** The store may have rewritten files when it opened or closed them, and need not have synced them. */
    private void syncTree(Path root) throws IOException {
        for (Path path : StoreDirectory.walk(root)) {
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                directory.syncer().forceDirectory(path);
            } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                try (FileChannel channel = FileChannel.open(
                        path, Files.isWritable(path) ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
                    directory.syncer().force(channel, path);
                }
            }
        }
    }

    /** Deletes all files. After a failed sync their content on disk is unknown, and on a full disk the log needs the space. */
    private IOException giveUp(IOException cause) {
        try {
            closeFile();
            StoreDirectory.delete(files);
            StoreDirectory.delete(incoming);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return cause;
    }

    private void closeFile() throws IOException {
        FileChannel open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() {
        try {
            closeFile();
        } catch (IOException e) {
            throw DurableFiles.writeFailure("close a file in", incoming, e);
        }
    }
}
