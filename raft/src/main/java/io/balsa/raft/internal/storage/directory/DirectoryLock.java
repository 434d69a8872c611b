package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.internal.storage.files.FileClaim;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import io.balsa.raft.internal.storage.log.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Locks a data directory for one node, or for one command that works on the data of a stopped node.
 *
 * <p>The lock is on the file {@code lock}, which names the process. The operating system releases it when the process ends.
 * Because operators sometimes delete such files, an open log also locks the file of its {@code DurableMark}. A node
 * can't start without that file, and a directory can be locked only while that file is not.
 *
 * <p>A host locks the directories of all its groups with one file beside them, so that it needs no file descriptor per group.
 */
final class DirectoryLock implements AutoCloseable {
    static final String FILE = "lock";
    static final String FILE_OF_GROUPS = "groups.lock";

    /** Null for the directory of a group, which the lock of its host covers. */
    private final FileClaim claim;

    private DirectoryLock(FileClaim claim) {
        this.claim = claim;
    }

    /**
     * Locks a directory for a node.
     *
     * @throws DataDirectoryException if the directory is in use, or can't be written
     */
    static DirectoryLock forNode(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            create(file);
            return lock(directory, FileClaim::exclusive, DirectoryLock::writeProcess, "");
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }

    /** Locks the directories of all groups of a host. The caller has locked the directory of their log. */
    static DirectoryLock forGroups(Path host) {
        Path file = host.resolve(FILE_OF_GROUPS);
        try {
            create(file);
            return new DirectoryLock(FileClaim.exclusive(file));
        } catch (FileClaim.HeldException e) {
            throw inUse(host, "another process");
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(host, e);
        }
    }

    /** Checks that no command works on the directory of a group. The lock {@link #forGroups} keeps later ones out. */
    static DirectoryLock forGroup(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            // Also for commands that may only read the directory.
            create(file);
            FileClaim claim = FileClaim.exclusive(file);
            if (Files.isSymbolicLink(directory)) {
                // Those who use its real path don't find the lock of the host.
                return new DirectoryLock(claim);
            }
            claim.close();
            return new DirectoryLock(null);
        } catch (FileClaim.HeldException e) {
            throw inUse(directory, "another process, or a command in this one");
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }

    /**
     * Locks the directory of a stopped node. Needs write permission only if the file {@code lock} is missing.
     *
     * @throws DataDirectoryException if the directory is in use, can't be read, or is not that of a node
     */
    static DirectoryLock forReading(Path directory) {
        DirectoryFailures.requireReadable(directory);
        Path file = directory.resolve(FILE);
        try {
            if (DirectoryIdentity.peekOwner(directory).isPresent()) {
                create(file);
            }
            return lock(directory, FileClaim::shared, claim -> {}, "; stop the node first");
        } catch (NoSuchFileException e) {
            throw new DataDirectoryException(
                    Reason.DAMAGED, directory + " is not the data directory of a node: there is no " + file, e);
        } catch (IOException e) {
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE, "data directory " + directory + " cannot be read: " + e, e);
        }
    }

    /** Locks the directory of a stopped host, which may have lost that of its log. */
    static DirectoryLock forReadingHost(Path host) {
        Path logs = GroupLayout.logsOf(host);
        return Files.notExists(logs.resolve(FILE))
                        && DirectoryIdentity.peekOwner(logs).isEmpty()
                ? forGroups(host)
                : forReading(logs);
    }

    private static void create(Path file) throws IOException {
        if (!Files.exists(file)) {
            try {
                PrivateFiles.create(file);
            } catch (FileAlreadyExistsException e) {
                // Another process created it meanwhile.
            }
        }
    }

    private interface Claiming {
        FileClaim claim(Path file) throws IOException;
    }

    private interface Marking {
        void mark(FileClaim claim) throws IOException;
    }

    private static DirectoryLock lock(Path directory, Claiming claiming, Marking marking, String advice)
            throws IOException {
        FileClaim claim;
        try {
            claim = claiming.claim(directory.resolve(FILE));
        } catch (FileClaim.HeldException e) {
            String holder = e.contentOfOtherProcess()
                    .map(process -> "process " + process.strip())
                    .orElse("another node in this process");
            throw inUse(directory, holder + advice);
        }
        boolean isOurs = false;
        try {
            checkLogIsFree(directory, advice);
            checkHostIsStopped(directory, advice);
            marking.mark(claim);
            isOurs = true;
            return new DirectoryLock(claim);
        } finally {
            if (!isOurs) {
                claim.close();
            }
        }
    }

    private static void checkHostIsStopped(Path directory, String advice) throws IOException {
        Path absolute = directory.toRealPath();
        Path file = absolute.resolveSibling(FILE_OF_GROUPS);
        try {
            if (GroupLayout.groupOf(String.valueOf(absolute.getFileName())).isPresent() && Files.exists(file)) {
                FileClaim.shared(file).close();
            }
        } catch (FileClaim.HeldException e) {
            throw inUse(directory, "the host of its group" + advice);
        }
    }

    /** Finds a node whose log is still open: its file {@code lock} was deleted, or it could not finish closing. */
    private static void checkLogIsFree(Path directory, String advice) throws IOException {
        try {
            if (Files.exists(markOf(directory))) {
                FileClaim.shared(markOf(directory)).close();
            }
        } catch (FileClaim.HeldException e) {
            throw logInUse(directory, e, advice);
        }
    }

    private static DataDirectoryException logInUse(Path directory, FileClaim.HeldException cause, String advice) {
        String why = ", whose log is still open: the node was closed while a call to its state was running,"
                + " or its file '" + FILE + "' was deleted";
        return inUse(
                directory,
                cause.contentOfOtherProcess().isPresent()
                        ? "another process" + why + "; fuser " + markOf(directory) + " names the process" + advice
                        : "another node in this process" + why + advice);
    }

    private static Path markOf(Path directory) {
        return directory.resolve(DataDirectory.LOG).resolve(SegmentFiles.MARK);
    }

    private static DataDirectoryException inUse(Path directory, String by) {
        return new DataDirectoryException(Reason.IN_USE, "data directory " + directory + " is in use by " + by);
    }

    /** Only for operators who look for the process. The lock needs no content. */
    private static void writeProcess(FileClaim claim) throws IOException {
        FileChannel channel = claim.channel();
        channel.truncate(0);
        channel.write(StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"), 0);
    }

    /** Unlocks the directory. Closing twice does nothing. */
    @Override
    public void close() throws IOException {
        if (claim != null) {
            claim.close();
        }
    }
}
