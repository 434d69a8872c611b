package io.balsa.statemachine.access;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * A file that is replaced when it is full. The full ones get the endings {@code .1}, {@code .2} and so on; {@code .1} is the latest.
 * Only the owner may read them.
 */
final class AuditFile implements AuditStore {
    private static final Log LOG = Log.of(AuditFile.class);
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private final Path file;
    private final long maxBytes;
    private final int keptFiles;
    private FileChannel channel;
    private long size;

    private AuditFile(Path file, long maxBytes, int keptFiles) throws IOException {
        this.file = file;
        this.maxBytes = maxBytes;
        this.keptFiles = keptFiles;
        openChannel();
        closeToOthers();
    }

    /** Only the owner of a file may change its mode, and a volume may have been prepared by another user. */
    private void closeToOthers() {
        try {
            PlatformFiles.setPermissions(file, OWNER_ONLY);
        } catch (IOException e) {
            LOG.warn(
                    "other users may be able to read the audit log, since this node can't change its mode ({}); make"
                            + " the node's user the owner of the file",
                    e.getMessage());
        }
    }

    /**
     * Opens a file, and continues it if it exists. Makes missing directories.
     *
     * @param maxBytes the file is replaced when further lines would make it larger than this
     * @param keptFiles how many full files are kept
     * @throws IOException if it can't be written, or another process writes it
     */
    static AuditFile open(Path file, long maxBytes, int keptFiles) throws IOException {
        PrivateFiles.createDirectories(file.toAbsolutePath().getParent());
        return new AuditFile(file, maxBytes, keptFiles);
    }

    @Override
    public void append(ByteBuffer lines) throws IOException {
        if (!channel.isOpen()) {
            // The last replacement failed half-way.
            openChannel();
        }
        if (size > 0 && size + lines.remaining() > maxBytes) {
            replace();
        }
        long end = size + lines.remaining();
        try {
            while (lines.hasRemaining()) {
                channel.write(lines, end - lines.remaining());
            }
            size = end;
        } catch (IOException failure) {
            // A full disk may have taken a part of a line.
            channel.truncate(size);
            throw failure;
        }
    }

    private void replace() throws IOException {
        PlatformFiles.forceFile(channel, true);
        channel.close();
        for (int i = keptFiles - 1; i > 0; i--) {
            if (Files.exists(full(i))) {
                PlatformFiles.rename(full(i), full(i + 1));
            }
        }
        PlatformFiles.rename(file, full(1));
        openChannel();
    }

    private Path full(int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }

    private void openChannel() throws IOException {
        FileChannel opened = PrivateFiles.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        try {
            requireAlone(opened);
            size = opened.size();
            channel = opened;
        } catch (IOException | RuntimeException failure) {
            opened.close();
            throw failure;
        }
    }

    /** Two nodes on one machine may have the same file by mistake. Each would delete lines of the other. */
    private void requireAlone(FileChannel opened) throws IOException {
        boolean isAlone;
        try {
            // The lock ends when the channel is closed.
            isAlone = PlatformFiles.tryLock(opened, false);
        } catch (OverlappingFileLockException sameProcess) {
            isAlone = false;
        }
        if (!isAlone) {
            throw new IOException("another node writes this file; give each node a file of its own");
        }
    }

    @Override
    public void close() {
        try {
            if (channel.isOpen()) {
                PlatformFiles.forceFile(channel, true);
                channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
