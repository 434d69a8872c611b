package io.balsa.server.base;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A private directory that a command needs only while it runs. The command holds a lock on a file in it. If it is killed, the next command of
 * the same user that creates such a directory beside it finds the lock free, and deletes what was left. Thread-safe.
 */
public final class TemporaryDirectory implements Closeable {
    private static final String LOCK = "balsa-temporary.lock";

    /** Closing any channel to a file releases this process's lock on it, so its own are never probed. Guarded by itself. */
    private static final Set<Path> OWN = new HashSet<>();

    private final Path path;
    private final FileChannel lock;

    private TemporaryDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /** Creates one in the system's temporary directory. */
    public static TemporaryDirectory create(String purpose) throws IOException {
        return create(Path.of(System.getProperty("java.io.tmpdir")), "balsa-" + purpose + "-");
    }

    /** Creates a hidden one on the file system of a file or directory, which need not exist yet. */
    public static TemporaryDirectory beside(Path target, String purpose) throws IOException {
        return create(target.toAbsolutePath().getParent(), ".balsa-" + purpose + "-");
    }

    private static TemporaryDirectory create(Path parent, String prefix) throws IOException {
        synchronized (OWN) {
            Path path = Files.createTempDirectory(parent, prefix);
            OWN.add(path.getFileName());
            FileChannel lock =
                    FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            try {
                // An empty file is not locked yet, or can't be on this file system.
                if (PlatformFiles.tryLock(lock, false)) {
                    lock.write(ByteBuffer.allocate(1));
                }
            } catch (IOException withoutLocks) {
                // The command works all the same.
            }
            deleteAbandonedBeside(path);
            return new TemporaryDirectory(path, lock);
        }
    }

    private static void deleteAbandonedBeside(Path own) {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(own.getParent(), "{.,}balsa-*")) {
            for (Path other : others) {
                if (!OWN.contains(other.getFileName())) {
                    deleteIfAbandoned(other, own);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // A drop box for backups may be writable and not readable.
        }
    }

    private static void deleteIfAbandoned(Path other, Path own) {
        try {
            if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                    && Files.getOwner(other).equals(Files.getOwner(own))) {
                try (FileChannel lock =
                        FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                    if (lock.size() > 0 && PlatformFiles.tryLock(lock, false)) {
                        deleteContent(other);
                    } else {
                        return;
                    }
                }
                deleteRest(other);
            }
        } catch (IOException notOurs) {
            // It has no such lock, or another command is deleting it.
        }
    }

    public Path path() {
        return path;
    }

    /** Deletes the directory. Closing twice does nothing. */
    @Override
    public synchronized void close() throws IOException {
        try (lock) {
            if (Files.exists(path)) {
                deleteContent(path);
            }
        }
        deleteRest(path);
        synchronized (OWN) {
            OWN.remove(path.getFileName());
        }
    }

    /** The lock's file stays until the end, so that another command can complete an interrupted deletion. */
    private static void deleteContent(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(directory) && !file.equals(directory.resolve(LOCK))) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void deleteRest(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(LOCK));
        Files.deleteIfExists(directory);
    }
}
