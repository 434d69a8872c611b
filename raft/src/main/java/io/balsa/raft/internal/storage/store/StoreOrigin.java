package io.balsa.raft.internal.storage.store;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.snapshot.SnapshotFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Who has written the files of a closed store. That matters if it has applied no command: it is empty then, or holds data that is not in the log.
 * An empty database has files too, so a member records their checksum while its store is closed.
 */
enum StoreOrigin {
    NO_FILES,
    /** The files are as this member has left them. */
    OWN,
    /** They were there before the first start, or have changed since the store was closed. */
    FOREIGN,
    /** No checksum was recorded, as after a crash or a rollback to an earlier version. */
    UNKNOWN;

    private static final Log LOG = Log.of(StoreOrigin.class);

    /** More than an empty database takes. A larger store is not read. */
    private static final long MAX_EMPTY_BYTES = 1 << 20;

    private static final byte[] NONE = new byte[0];

    static StoreOrigin of(StoreDirectory directory) throws IOException {
        if (SnapshotFiles.list(directory.store(), "*").isEmpty()) {
            return NO_FILES;
        } else if (!Files.exists(directory.beganEmpty())) {
            return FOREIGN;
        }
        // Release 3e736401 keeps the checksum in the second file.
        byte[] recorded = Files.readAllBytes(
                Files.exists(directory.checksumAtClose()) ? directory.checksumAtClose() : directory.beganEmpty());
        if (recorded.length == 0) {
            return UNKNOWN;
        }
        return Arrays.equals(recorded, checksum(directory)) ? OWN : FOREIGN;
    }

    /** Records the files of a store that this member has closed. */
    static void remember(StoreDirectory directory) {
        try {
            byte[] checksum = checksum(directory);
            if (checksum.length > 0 && Files.exists(directory.beganEmpty())) {
                write(directory, directory.checksumAtClose(), checksum);
                directory.syncer().forceDirectory(directory.checksumAtClose().getParent());
            }
        } catch (IOException e) {
            LOG.debug("the next start treats {} as after a crash", directory.store(), e);
        }
    }

    /** Drops the record, since an open store changes its files. */
    static void forget(StoreDirectory directory) throws IOException {
        if (Files.deleteIfExists(directory.checksumAtClose())) {
            directory.syncer().forceDirectory(directory.checksumAtClose().getParent());
        }
        if (Files.exists(directory.beganEmpty()) && Files.size(directory.beganEmpty()) > 0) {
            write(directory, directory.beganEmpty(), NONE);
        }
    }

    private static void write(StoreDirectory directory, Path file, byte[] checksum) throws IOException {
        try (FileChannel channel = PrivateFiles.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            channel.write(ByteBuffer.wrap(checksum));
            directory.syncer().force(channel, file);
        }
    }

    /** Also syncs the files, so that a power cut does not look like an operator's copy. */
    private static byte[] checksum(StoreDirectory directory) throws IOException {
        Path store = directory.store().toRealPath();
        if (DiskSpace.sizeOf(store) > MAX_EMPTY_BYTES) {
            return NONE;
        }
        CRC32C checksum = new CRC32C();
        for (Path path : StoreDirectory.walk(store)) {
            checksum.update(store.relativize(path).toString().getBytes(StandardCharsets.UTF_8));
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                directory.syncer().forceDirectory(path);
            } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                checksum.update(Files.readAllBytes(path));
                try (FileChannel channel = FileChannel.open(path)) {
                    directory.syncer().force(channel, path);
                }
            }
        }
        return ByteBuffer.allocate(Long.BYTES).putLong(checksum.getValue()).array();
    }

    /**
     * Empties a closed store, and keeps its files beside it. Small ones share a name, so that a crash loop does not fill the disk. Only a rename
     * is safe against a crash, so a mount point or a symbolic link keeps its files.
     */
    static void setAside(StoreDirectory directory) throws IOException {
        Path store = directory.store();
        int number = DiskSpace.sizeOf(store) > MAX_EMPTY_BYTES ? 1 : 0;
        while (number > 0 && Files.exists(aside(store, number))) {
            number++;
        }
        Path aside = aside(store, number);
        boolean isMoved = !Files.isSymbolicLink(store) && tryToMove(store, aside);
        if (isMoved) {
            PrivateFiles.createDirectories(store);
            directory.syncer().forceDirectory(store.getParent());
        }
        LOG.warn(
                "the store in {} has no position, as after a crash before its first sync, so it is rebuilt from the log. {}."
                        + " If you have copied data there, use 'balsa data import' instead",
                store,
                isMoved
                        ? "Its files are in " + aside + ", which you may delete"
                        : "It can't be moved aside, so it keeps its files, which must hold no data");
    }

    private static boolean tryToMove(Path store, Path aside) {
        try {
            StoreDirectory.delete(aside);
            PlatformFiles.rename(store, aside);
            return true;
        } catch (IOException e) {
            LOG.debug("can't move {} to {}", store, aside, e);
            return false;
        }
    }

    private static Path aside(Path store, int number) {
        return store.resolveSibling(store.getFileName() + ".unused-" + number);
    }
}
