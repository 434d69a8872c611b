package io.balsa.raft.internal.storage.files;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Creates files and directories that only their owner may open, where the file system has such rights. The owner is the user of this process,
 * or that of the directory around them if root creates them ({@link FileOwners}).
 */
public final class PrivateFiles {
    private static final Log LOG = Log.of(PrivateFiles.class);
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> OF_OTHERS =
            Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_EXECUTE);

    private PrivateFiles() {}

    /** Like {@link FileChannel#open}. An existing file keeps its owner and its rights. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return open(file, Set.of(options));
    }

    /** Like {@link FileChannel#open}. An existing file keeps its owner and its rights. */
    public static FileChannel open(Path file, Set<? extends OpenOption> options) throws IOException {
        if (options.contains(StandardOpenOption.CREATE_NEW)) {
            return openNew(file, options);
        }
        if (options.contains(StandardOpenOption.CREATE)) {
            Set<OpenOption> ifMissing = new HashSet<>(options);
            ifMissing.add(StandardOpenOption.CREATE_NEW);
            try {
                return openNew(file, ifMissing);
            } catch (FileAlreadyExistsException existing) {
                // Opened below.
            }
        }
        return FileChannel.open(file, options, PlatformFiles.withPermissions(file, FILE));
    }

    private static FileChannel openNew(Path file, Set<? extends OpenOption> options) throws IOException {
        FileChannel opened = FileChannel.open(file, options, PlatformFiles.withPermissions(file, FILE));
        try {
            FileOwners.inherit(file);
            return opened;
        } catch (IOException e) {
            DurableFiles.closeAfter(e, opened);
            throw e;
        }
    }

    /** Creates an empty file. */
    public static void create(Path file) throws IOException {
        Files.createFile(file, PlatformFiles.withPermissions(file, FILE));
        FileOwners.inherit(file);
    }

    /** Creates a directory, and missing ones above it. */
    public static void createDirectories(Path directory) throws IOException {
        createDirectories(directory, forDirectories(directory));
    }

    /** Creates the missing directories above a file. Other users may enter them. */
    public static void createParents(Path file) throws IOException {
        createDirectories(file.toAbsolutePath().getParent(), new FileAttribute<?>[0]);
    }

    /** Creates a directory, and missing ones above it, with these attributes. */
    static void createDirectories(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            createDirectories(parent, attributes);
        }
        Files.createDirectories(directory, attributes);
        FileOwners.inherit(directory);
    }

    /** The attributes of a new directory. */
    static FileAttribute<?>[] forDirectories(Path directory) {
        return PlatformFiles.withPermissions(directory, DIRECTORY);
    }

    /** Logs it if users outside of the directory's group may read what is in it. */
    public static void warnIfOpenToOthers(Path directory) {
        try {
            if (!Collections.disjoint(PlatformFiles.permissionsOf(directory), OF_OTHERS)) {
                LOG.warn(
                        "Other users of this machine may read the data directory {}; to prevent that: chmod -R go= {}",
                        directory,
                        FileOwners.forShell(directory));
            }
        } catch (IOException e) {
            LOG.debug("cannot read the rights of {}", directory, e);
        }
    }
}
