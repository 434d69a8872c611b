package io.balsa.server.command.connection;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.io.BufferedReader;
import java.io.Console;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/** Asks for a password at the terminal, which does not show it. The input and output of the command may be files or pipes. */
public final class PasswordPrompt {
    private static final Log LOG = Log.of(PasswordPrompt.class);
    /** The terminal of this process, whatever its input and output are. */
    private static final File TERMINAL = new File("/dev/tty");

    private static final char NOT_TEXT = '\uFFFD';

    private PasswordPrompt() {}

    /** @throws CommandFailure if there is no terminal, or no password was typed */
    @SuppressWarnings("SystemConsoleNull") // A console without a terminal gives no password, and the command fails.
    static String ask(String user) {
        String question = "Password of " + user + ": ";
        Console console = System.console();
        String typed;
        if (console == null) {
            typed = askAtTerminal(user, question);
        } else {
            char[] characters = console.readPassword("%s", question);
            typed = characters == null ? "" : new String(characters);
        }
        if (typed.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "no password was typed");
        }
        return exactly(typed);
    }

    /** Java reads all bytes that are no text in the encoding of the terminal as this character. So different passwords would become equal. */
    public static String exactly(String typed) {
        if (typed.indexOf(NOT_TEXT) >= 0) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "the password has letters that can't be read here, since the terminal or the input is not in UTF-8; write it to a"
                            + " file in UTF-8, and name that file");
        }
        return typed;
    }

    /** The JDK has a console only if both the input and the output are a terminal. */
    private static String askAtTerminal(String user, String question) {
        try (Writer screen = new OutputStreamWriter(new FileOutputStream(TERMINAL), StandardCharsets.UTF_8);
                BufferedReader keyboard = new BufferedReader(
                        new InputStreamReader(new FileInputStream(TERMINAL), StandardCharsets.UTF_8))) {
            Thread restore = new Thread(PasswordPrompt::showAgain, "balsa-password-prompt");
            Runtime.getRuntime().addShutdownHook(restore);
            setEcho("-echo");
            try {
                screen.append(question).flush();
                String typed = keyboard.readLine();
                screen.append('\n').flush();
                return typed == null ? "" : typed;
            } finally {
                showAgain();
                Runtime.getRuntime().removeShutdownHook(restore);
            }
        } catch (IOException e) {
            LOG.debug("no password can be typed", e);
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "there is no terminal to ask for the password of " + user + ": use --password-file or "
                            + UserArguments.PASSWORD);
        }
    }

    private static void showAgain() {
        try {
            setEcho("echo");
        } catch (IOException e) {
            LOG.warn("the terminal does not show what is typed; `stty echo` corrects it", e);
        }
    }

    /** @throws IOException if the terminal does not obey, so that it would show the password */
    private static void setEcho(String mode) throws IOException {
        Process stty = new ProcessBuilder("stty", mode)
                .redirectInput(TERMINAL)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            if (stty.waitFor() != 0) {
                throw new IOException("stty ended with code " + stty.exitValue());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
