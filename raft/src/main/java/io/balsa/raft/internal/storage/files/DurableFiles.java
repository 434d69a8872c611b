package io.balsa.raft.internal.storage.files;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.port.storage.DiskFullException;
import io.balsa.raft.port.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Locale;
import java.util.stream.Stream;

/** Makes file names and small files durable, and words the errors of writing. */
public final class DurableFiles {
    private static final long NEARLY_FULL_BYTES = 1 << 20;

    private DurableFiles() {}

    /** See {@link PlatformFiles#forceDirectory}. */
    public static void forceDirectory(Path directory) throws IOException {
        PlatformFiles.forceDirectory(directory);
    }

    /**
     * Creates a directory if it is missing, and makes the file names in it durable. A process that was killed may have
     * renamed a file without syncing the directory. The next process reads that file, so a later power cut must not remove
     * it.
     */
    public static void createDirectories(Path directory) throws IOException {
        createDirectories(directory, PrivateFiles.forDirectories(directory));
    }

    /** Only the directory itself gets the attributes, and not missing ones above it. */
    private static void createDirectories(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(directory)) {
            forceDirectory(directory);
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (!Files.isDirectory(parent)) {
            createDirectories(parent, new FileAttribute<?>[0]);
        }
        PrivateFiles.createDirectories(directory, attributes);
        forceDirectory(parent);
    }

    /** Closes a file after a failure, which gets a further failure as a suppressed one. */
    public static void closeAfter(Exception failure, Closeable channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Replaces a file atomically and durably. After a crash it has the old or the new content. */
    public static void replace(Path file, byte[] content, Syncer syncer) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = PrivateFiles.open(
                temporary, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            writeFully(channel, ByteBuffer.wrap(content), 0);
            syncer.force(channel, temporary);
        }
        PlatformFiles.rename(temporary, file);
        syncer.forceDirectory(file.toAbsolutePath().getParent());
    }

    public static void writeFully(FileChannel channel, ByteBuffer bytes, long position) throws IOException {
        RunningCopy.awaitSpace();
        long at = position;
        while (bytes.hasRemaining()) {
            at += channel.write(bytes, at);
        }
    }

    /**
     * Describes a failed write. A full disk gets an exception of its own, because the operator can fix it.
     *
     * @param what the action, such as "append to"
     */
    public static StorageException writeFailure(String what, Path file, Throwable cause) {
        if (isDiskFull(file, cause)) {
            return new DiskFullException("cannot " + what + " " + file + ": disk full", cause);
        }
        return new StorageException("cannot " + what + " " + file + ": " + cause.getMessage(), cause);
    }

    public static boolean isDiskFull(Path file, Throwable cause) {
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        if (message.contains("no space left")
                || message.contains("not enough space on the disk")
                || message.contains("quota exceeded")) {
            return true;
        }
        // If no disk block is free for a mapped page, the JVM throws an InternalError without a reason. So check the
        // free
        // space.
        return cause instanceof InternalError && usableBytes(file) < NEARLY_FULL_BYTES;
    }

    private static long usableBytes(Path file) {
        try {
            return Files.getFileStore(file.toAbsolutePath().getParent()).getUsableSpace();
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }

    /** Copies a file, or a directory with its content, durably. */
    public static void copy(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            PrivateFiles.createDirectories(to);
            try (Stream<Path> files = Files.list(from)) {
                for (Path file : files.toList()) {
                    copy(file, to.resolve(file.getFileName()));
                }
            }
            forceDirectory(to);
            return;
        }
        try (FileChannel source = FileChannel.open(from, StandardOpenOption.READ);
                FileChannel copy = PrivateFiles.open(to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long copied = 0;
            while (copied < source.size()) {
                copied += source.transferTo(copied, source.size() - copied, copy);
            }
            PlatformFiles.forceFile(copy, true);
        }
    }
}
