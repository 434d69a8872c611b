package io.balsa.lock.fencing;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The steps by which a fence changes files. Tests stop between them, to simulate a crash or a power cut. */
interface FenceDisk {
    /** The real disk. */
    FenceDisk REAL = new FenceDisk() {};

    /**
     * Creates a file with durable content. Its name is not durable yet.
     *
     * @param file replaced if it exists, which a crash may have caused
     * @param like the file whose permissions are copied, if it exists, so that a secret stays secret
     */
    default void create(Path file, byte[] content, Path like) throws IOException {
        Files.deleteIfExists(file);
        FileAttribute<?>[] onlyForOwner = {};
        Set<PosixFilePermission> permissions = null;
        if (Files.exists(like)) {
            permissions = PlatformFiles.permissionsOf(like);
            onlyForOwner = PlatformFiles.withPermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, onlyForOwner)) {
            if (permissions != null) {
                // Set after the creation, which applies the process's umask.
                PlatformFiles.setPermissions(file, permissions);
            }
            writeFully(channel, content, 0);
            PlatformFiles.forceFile(channel, true);
        }
    }

    /** Renames a file, and replaces the target if it exists. Durable after {@link #forceDirectory}. */
    default void rename(Path from, Path to) throws IOException {
        PlatformFiles.rename(from, to);
    }

    /** Makes the names in a directory durable. */
    default void forceDirectory(Path directory) throws IOException {
        PlatformFiles.forceDirectory(directory);
    }

    /** Appends to a file durably. If that fails, truncates the file to its old length, if possible. */
    default void append(Path file, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            long end = channel.size();
            try {
                writeFully(channel, bytes, end);
                PlatformFiles.forceFile(channel, true);
            } catch (IOException e) {
                cut(channel, end, e);
                throw e;
            }
        }
    }

    /** Writes the content of a small open file durably. */
    default void fill(FileChannel channel, byte[] content) throws IOException {
        writeFully(channel, content, 0);
        PlatformFiles.forceFile(channel, true);
    }

    private static void writeFully(FileChannel channel, byte[] content, long position) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(content);
        while (rest.hasRemaining()) {
            channel.write(rest, position + rest.position());
        }
    }

    private static void cut(FileChannel channel, long end, IOException cause) {
        try {
            channel.truncate(end);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
