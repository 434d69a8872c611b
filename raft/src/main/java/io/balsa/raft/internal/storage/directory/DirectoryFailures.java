package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.FileOwners;
import io.balsa.raft.internal.storage.metadata.MembersFile;
import io.balsa.raft.internal.storage.metadata.PromiseFile;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words the errors of data directories. */
final class DirectoryFailures {
    private DirectoryFailures() {}

    /** Names of files and directories in a data directory; see the description of this package. */
    private static final List<String> CONTENT = List.of(
            "lock",
            "node.properties",
            DataDirectory.HARD_STATE,
            PromiseFile.NAME,
            MembersFile.FOUNDERS,
            DataDirectory.LOG,
            DataDirectory.SNAPSHOTS,
            DataDirectory.KNOWN_PEERS,
            DataDirectory.KNOWN_PEERS + "-lineages",
            DataDirectory.KNOWN_PEERS + "-formats",
            StateKind.FILE,
            "has-users");

    /**
     * Refuses the directory of a node if the user of this process may not write all of it. Otherwise the first file that can't be opened
     * would look like a damaged one.
     */
    static void requireWritable(Path directory) {
        firstForbidden(directory, AccessMode.READ, AccessMode.WRITE).ifPresent(file -> {
            throw forbidden(directory, file, null);
        });
    }

    /** Refuses a directory that a command can't read. */
    static void requireReadable(Path directory) {
        firstForbidden(directory, AccessMode.READ).ifPresent(file -> {
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "data directory " + directory + " is not damaged, but " + file + " can't be read: "
                            + FileOwners.refusalOf(file) + "; run this command as that user");
        });
    }

    private static Optional<Path> firstForbidden(Path directory, AccessMode... modes) {
        if (FileOwners.isForbidden(directory, modes) || FileOwners.isForbidden(directory, AccessMode.EXECUTE)) {
            return Optional.of(directory);
        }
        return CONTENT.stream()
                .map(directory::resolve)
                .flatMap(DirectoryFailures::withContent)
                .filter(file -> FileOwners.isForbidden(file, modes))
                .findFirst();
    }

    private static Stream<Path> withContent(Path path) {
        if (!Files.isDirectory(path)) {
            return Stream.of(path);
        }
        try (Stream<Path> files = Files.list(path)) {
            return Stream.concat(Stream.of(path), files.toList().stream());
        } catch (IOException e) {
            return Stream.of(path);
        }
    }

    private static DataDirectoryException forbidden(Path directory, Path file, Exception cause) {
        if (PlatformFiles.IS_WINDOWS) {
            return new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "data directory " + directory + " can't be used: access to " + file + " is denied; give user '"
                            + FileOwners.user()
                            + "' full control of the directory, and close programs that have its files open",
                    cause);
        }
        Optional<Path> closed = firstClosedAbove(directory);
        if (closed.isPresent()) {
            return new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "data directory " + directory + " can't be reached: user '" + FileOwners.user() + "' may not enter "
                            + closed.get() + ", which belongs to '" + FileOwners.ownerOf(closed.get())
                            + "'; let that user enter it, or use a data directory elsewhere",
                    cause);
        }
        boolean isMissing = Files.notExists(directory);
        String typed = FileOwners.forShell(directory);
        return new DataDirectoryException(
                Reason.NOT_WRITABLE,
                "data directory " + directory + (isMissing ? "" : " is not damaged, but " + file) + " can't be "
                        + (isMissing ? "created" : "opened") + ": " + FileOwners.refusalOf(file) + "; type as root: "
                        + (isMissing ? "mkdir -p " + typed + " && " : "") + "chown -R " + FileOwners.user() + " "
                        + typed,
                cause);
    }

    /** The first directory on the way to another one that this process may not enter. */
    private static Optional<Path> firstClosedAbove(Path directory) {
        Path absolute = directory.toAbsolutePath();
        return Stream.iterate(absolute.getRoot(), above -> !above.equals(absolute), above -> absolute.getRoot()
                        .resolve(absolute.subpath(0, above.getNameCount() + 1)))
                .filter(above -> FileOwners.isForbidden(above, AccessMode.EXECUTE))
                .findFirst();
    }

    static DataDirectoryException notWritable(Path directory, Exception cause) {
        if (cause instanceof AccessDeniedException denied) {
            return forbidden(directory, Path.of(denied.getFile()), cause);
        }
        String reason = DurableFiles.isDiskFull(directory, cause)
                ? "disk full; make room, and start the node again"
                : reason(cause);
        return new DataDirectoryException(
                Reason.NOT_WRITABLE, "data directory " + directory + " cannot be written: " + reason, cause);
    }

    /** Exceptions of the file system often have only the file's name as their message. */
    private static String reason(Exception cause) {
        return cause instanceof StorageException ? cause.getMessage() : cause.toString();
    }

    static DataDirectoryException damaged(Path directory, String what, Throwable cause) {
        return new DataDirectoryException(
                Reason.DAMAGED, "data directory " + directory + " is damaged: " + what, cause);
    }

    static DataDirectoryException lostBySoleVoter(Path directory) {
        return new DataDirectoryException(
                Reason.DAMAGED,
                "data directory " + directory + " was deleted or unmounted while its node ran, and the node knows no"
                        + " other voter that has the data. It would start empty, and grant old fencing tokens again."
                        + " Mount the volume, or move the directory's content away and restore a backup. To start"
                        + " empty all the same, only move the content away. If the cluster has other voters, let the"
                        + " node rejoin them: docs/operations/troubleshooting.md#deleted-files");
    }

    static DataDirectoryException discardedBySoleVoter(Path directory, List<Path> discarded) {
        return new DataDirectoryException(
                Reason.DAMAGED,
                "the data of " + directory + " was discarded, and the node knows no other voter that has it. It would"
                        + " start empty, and grant old fencing tokens again. Use 'balsa backup restore':"
                        + " docs/operations/backup.md#restore-a-backup. To reset the cluster and start empty"
                        + " all the same, move "
                        + discarded.stream().map(Path::toString).collect(Collectors.joining(" and "))
                        + " to another directory. If the cluster has other voters, list them so that it rejoins");
    }

    static DataDirectoryException otherLog(Path directory, String what) {
        return new DataDirectoryException(Reason.OTHER_LOG, "data directory " + directory + " " + what);
    }
}
