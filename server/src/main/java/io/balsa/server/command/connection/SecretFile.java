package io.balsa.server.command.connection;

import io.balsa.raft.internal.base.logging.SecretPaths;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.base.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** A file whose only line, apart from blank ones, is a password or a token. */
public final class SecretFile {
    private static final int MAX_BYTES = 4_096;

    private SecretFile() {}

    /**
     * Reads the line, without its end. The file may also be a pipe, such as that of {@code <(pass show balsa)} in a shell.
     *
     * @param option names the file, for messages
     * @throws CommandFailure if the file can't be read, or has no line, or several. The message has nothing of its content
     */
    public static String read(String option, Path file) {
        byte[] content;
        try (InputStream input = Files.newInputStream(file)) {
            content = input.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            boolean isInClosedDirectory = e instanceof AccessDeniedException && file.isAbsolute();
            if (!isInClosedDirectory && SecretPaths.mayBePassword(file)) {
                throw new CommandFailure(ExitCode.USAGE, SecretPaths.namesNoFile(option));
            }
            throw failure(
                    option,
                    file,
                    e instanceof NoSuchFileException ? "does not exist" : "can't be read: " + FileTrouble.reasonOf(e));
        }
        if (content.length > MAX_BYTES) {
            throw failure(option, file, "is too long for a password or a token");
        }
        String text;
        try {
            text = TextFiles.decode("it", content);
        } catch (IllegalArgumentException e) {
            throw failure(option, file, TextFiles.NOT_UTF_8);
        }
        List<String> lines = TextFiles.filledLines(text);
        if (lines.isEmpty()) {
            throw failure(option, file, "is empty");
        }
        if (lines.size() > 1) {
            throw failure(option, file, "has several lines, and must have only one");
        }
        return lines.get(0);
    }

    private static CommandFailure failure(String option, Path file, String reason) {
        return new CommandFailure(ExitCode.USAGE, option + ": " + file + " " + reason);
    }
}
