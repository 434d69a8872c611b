package io.balsa.raft.internal.platform.files;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The file operations that differ on Windows. The build forbids the JDK's own methods for them in other classes.
 *
 * <p>Windows can rename and delete a file that is open as a {@link FileChannel}, because the JDK opens it with {@code FILE_SHARE_DELETE}. That
 * does not hold for a file that is mapped, or open through {@code java.io}.
 */
public final class PlatformFiles {
    public static final boolean IS_WINDOWS = File.separatorChar == '\\';

    private static final int MAX_RENAME_RETRIES = IS_WINDOWS ? 200 : 0;
    private static final long RENAME_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private PlatformFiles() {}

    /** Syncs a regular file. On Windows, this has an effect only if the channel is open for writing. */
    public static void forceFile(FileChannel file, boolean withMetadata) throws IOException {
        file.force(withMetadata);
    }

    /**
     * Makes creations, renames and deletions in a directory durable. Without this, a power cut can remove a file whose content was synced.
     * Does nothing on Windows, where Java can't open a directory.
     */
    public static void forceDirectory(Path directory) throws IOException {
        if (!IS_WINDOWS) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    /**
     * Renames a file or directory atomically, and replaces a file of that name. Durable after {@link #forceDirectory}.
     *
     * <p>Windows rejects this while the target, or any file below a renamed directory, is open. So close them first. Since virus scanners
     * and other readers open files briefly, it is retried there for about two seconds.
     *
     * @return the target
     */
    public static Path rename(Path source, Path target) throws IOException {
        for (int retries = 0; ; retries++) {
            try {
                return Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
            } catch (FileSystemException e) {
                // A sharing violation has no subclass of its own.
                boolean mayBeOpen = e instanceof AccessDeniedException || e.getClass() == FileSystemException.class;
                if (!mayBeOpen || retries == MAX_RENAME_RETRIES) {
                    throw e;
                }
                LockSupport.parkNanos(RENAME_BACKOFF_NANOS);
            }
        }
    }

    /**
     * Locks a file until its channel is closed. On Windows, no other channel can read locked bytes, so there the lock covers only one byte, far beyond
     * the content. It still conflicts with a lock on the whole file.
     *
     * @return false if another process holds the lock
     * @throws java.nio.channels.OverlappingFileLockException if this process does
     */
    public static boolean tryLock(FileChannel file, boolean shared) throws IOException {
        long start = IS_WINDOWS ? Long.MAX_VALUE - 1 : 0;
        return file.tryLock(start, Long.MAX_VALUE - start, shared) != null;
    }

    /** A key that is equal for all hard links to a file. On Windows, that holds only while they exist and keep their size. */
    public static Object identityOf(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return attributes.fileKey() == null ? new LinkedFile(file, attributes.size()) : attributes.fileKey();
    }

    private record LinkedFile(Path path, long size) {
        @Override
        public boolean equals(Object other) {
            try {
                return other instanceof LinkedFile link && size == link.size && Files.isSameFile(path, link.path);
            } catch (IOException gone) {
                return false;
            }
        }

        @Override
        public int hashCode() {
            return Long.hashCode(size);
        }
    }

    /** The attributes that create a file with these permissions; none on Windows, where it inherits the ACL of its directory. */
    public static FileAttribute<?>[] withPermissions(Path file, Set<PosixFilePermission> permissions) {
        return hasPermissions(file)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
                : new FileAttribute<?>[0];
    }

    /** The permissions of a file; none on Windows. */
    public static Set<PosixFilePermission> permissionsOf(Path file) throws IOException {
        return hasPermissions(file) ? Files.getPosixFilePermissions(file) : Set.of();
    }

    /** Does nothing on Windows. */
    public static void setPermissions(Path file, Set<PosixFilePermission> permissions) throws IOException {
        if (hasPermissions(file)) {
            Files.setPosixFilePermissions(file, permissions);
        }
    }

    private static boolean hasPermissions(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** The option for direct I/O. Empty on Windows, where JDK 17 leaks a handle for each file that is opened with it. */
    public static Optional<OpenOption> directOption() {
        if (IS_WINDOWS) {
            return Optional.empty();
        }
        try {
            // Found by name, because it is in a module that a runtime may lack.
            return Arrays.stream(
                            Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants())
                    .map(OpenOption.class::cast)
                    .filter(option -> option.toString().equals("DIRECT"))
                    .findFirst();
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }
}
