package io.balsa.server.command.backups;

import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.storage.backup.BackupFile;
import io.balsa.raft.storage.EncryptionKeys;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.base.TemporaryDirectory;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.TemporaryFiles;
import io.balsa.server.terminal.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Where a backup is: a file, or standard input or output if the user has written {@code -}. What goes through a pipe is also a file meanwhile.
 * So half a backup is neither sent nor used.
 */
final class BackupPlace implements AutoCloseable {
    private static final Path PIPE = Path.of("-");

    private final Path named;
    /** Null unless the backup goes through a pipe. */
    private final TemporaryFiles temporary;

    private final Output output;

    /** @throws CommandFailure if there is no room for a temporary file */
    BackupPlace(Path named, Output output) {
        this.named = named;
        this.output = output;
        try {
            temporary = named.equals(PIPE) ? new TemporaryFiles(TemporaryDirectory.create("backup"), output) : null;
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.FAILURE, "a temporary file cannot be written: " + FileTrouble.reasonOf(e), e);
        }
    }

    boolean isPipe() {
        return temporary != null;
    }

    /** The file that has the backup, or gets it. */
    Path file() {
        return isPipe() ? temporary.path().resolve("backup") : named;
    }

    /**
     * Reads and checks the backup.
     *
     * @throws CommandFailure if it can't be used
     */
    BackupFile read(EncryptionKeys keys) {
        if (isPipe()) {
            requirePipe(0, "standard input is a terminal; write the name of a file, or send the backup through a pipe");
            try {
                Files.copy(System.in, file());
            } catch (IOException e) {
                throw new CommandFailure(
                        ExitCode.FAILURE,
                        "standard input cannot be copied to " + file() + ": " + FileTrouble.reasonOf(e),
                        e);
            }
        }
        String name = isPipe() ? "the backup on standard input" : named.toString();
        try {
            return BackupFile.open(file(), keys);
        } catch (DamagedRecordException e) {
            throw BackupInspectCommand.unusable(name, e);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILURE, name + " cannot be read: " + FileTrouble.reasonOf(e), e);
        }
    }

    /** Refuses a terminal, which can't show a backup. */
    void requireReader() {
        if (isPipe()) {
            requirePipe(
                    1, "standard output is a terminal; write the name of a file, or add a pipe such as | gzip > FILE");
            if (output.isJson()) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--output json needs a file, since the backup itself goes to standard output");
            }
        }
    }

    private static void requirePipe(int descriptor, String problem) {
        if (Terminal.isTerminal(descriptor)) {
            throw new CommandFailure(ExitCode.USAGE, problem);
        }
    }

    /** Writes a whole backup to standard output. */
    void send() {
        try {
            Files.copy(file(), System.out);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILURE, file() + " cannot be read: " + FileTrouble.reasonOf(e), e);
        }
        // This also flushes.
        if (System.out.checkError()) {
            throw new CommandFailure(
                    ExitCode.FAILURE,
                    "standard output cannot be written, so its reader does not have the whole backup");
        }
    }

    @Override
    public void close() {
        if (isPipe()) {
            temporary.close();
        }
    }
}
