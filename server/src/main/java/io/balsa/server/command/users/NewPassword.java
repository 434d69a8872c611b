package io.balsa.server.command.users;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.TextFiles;
import io.balsa.server.command.connection.PasswordPrompt;
import io.balsa.server.command.connection.SecretFile;
import io.balsa.server.command.shared.SecretPathConverter;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** Reads the new password of a user: from a file, from the terminal, or else from the standard input. Never from an argument. */
final class NewPassword {
    static final String OPTION = "--new-password-file";

    @Option(
            names = OPTION,
            converter = SecretPathConverter.class,
            paramLabel = "FILE",
            description = "File that contains the new password. Default: prompt twice, or read standard input if it is "
                    + "not a terminal.")
    private Path file;

    boolean isInFile() {
        return file != null;
    }

    /** @throws CommandFailure if there is no password, or it was typed in two ways */
    @SuppressWarnings("SystemConsoleNull") // A console without a terminal reads standard input too.
    String read(String user) {
        if (file != null) {
            return SecretFile.read(OPTION, file);
        }
        Console console = System.console();
        return console == null
                ? piped(user, System.in)
                : typed(user, prompt -> Optional.ofNullable(console.readPassword("%s", prompt))
                        .map(String::new));
    }

    /** @param terminal asks for a line; empty at the end of the input, which a console without a terminal may have after one line */
    static String typed(String user, Function<String, Optional<String>> terminal) {
        String password = terminal.apply("New password of " + user + ": ").orElse("");
        if (password.isEmpty()) {
            throw failure("no password was typed");
        }
        if (!terminal.apply("Again: ").orElse(password).equals(password)) {
            throw failure("the passwords differ, so nothing was changed");
        }
        return PasswordPrompt.exactly(password);
    }

    static String piped(String user, InputStream input) {
        try {
            BufferedReader lines = new BufferedReader(TextFiles.open(input));
            String password = "";
            // It reads no further than the password, since the writer may keep the pipe open.
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                password = line.isEmpty() ? password : line;
                if (!password.isBlank()) {
                    break;
                }
            }
            if (password.isEmpty()) {
                throw failure("standard input has no password for " + user + "; write it there, or use " + OPTION);
            }
            return PasswordPrompt.exactly(password);
        } catch (CharacterCodingException e) {
            throw failure("the password in standard input " + TextFiles.NOT_UTF_8);
        } catch (IOException e) {
            throw failure("standard input can't be read: " + e.getMessage());
        }
    }

    private static CommandFailure failure(String reason) {
        return new CommandFailure(ExitCode.USAGE, reason);
    }
}
