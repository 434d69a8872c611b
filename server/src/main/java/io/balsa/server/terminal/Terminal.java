package io.balsa.server.terminal;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Shows progress. In a terminal, one line is redrawn; elsewhere, a plain line is printed now and then.
 *
 * <p>Thread-safe.
 */
public final class Terminal {
    private static final int DEFAULT_WIDTH = 80;
    private static final int DEFAULT_HEIGHT = 24;
    private static final int MIN_WIDTH = 20;
    private static final int MIN_HEIGHT = 5;
    private static final long PLAIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Map<Integer, Boolean> TERMINALS = new ConcurrentHashMap<>();

    private record Size(int rows, int columns) {
        static final Size USUAL = new Size(DEFAULT_HEIGHT, DEFAULT_WIDTH);
    }

    private final PrintStream out;
    private final boolean interactive;
    private final int width;
    private final int height;
    private int drawnLength;
    private long plainPrintedNanos;

    Terminal(PrintStream out, boolean interactive, int width) {
        this(out, interactive, new Size(DEFAULT_HEIGHT, width));
    }

    private Terminal(PrintStream out, boolean interactive, Size size) {
        this.out = out;
        this.interactive = interactive;
        this.width = Math.max(MIN_WIDTH, size.columns());
        this.height = Math.max(MIN_HEIGHT, size.rows());
        plainPrintedNanos = System.nanoTime() - PLAIN_INTERVAL_NANOS;
    }

    /** The terminal on standard output, if there is one. */
    public static Terminal ofThisProcess() {
        return of(System.out, 1);
    }

    /** The terminal on standard error, if there is one. */
    public static Terminal ofStandardError() {
        return of(System.err, 2);
    }

    /** Whether a file descriptor of this process, such as 0 for standard input, is a terminal. */
    public static boolean isTerminal(int descriptor) {
        return TERMINALS.computeIfAbsent(descriptor, Terminal::findOut);
    }

    /** Without a shell, Java tells only whether both standard input and standard output are a terminal. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean hasConsole() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    private static boolean findOut(int descriptor) {
        if (PlatformFiles.IS_WINDOWS) {
            return hasConsole();
        }
        try {
            // On Linux the name decides the usual cases. A shell would add a tenth to the time of a short command.
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            if (target.startsWith("/dev/pts/")) {
                return true;
            } else if (!target.startsWith("/dev/") || target.equals("/dev/null")) {
                return false;
            }
        } catch (IOException notLinux) {
            // The shell knows.
        }
        return succeeds("test -t " + descriptor);
    }

    private static Terminal of(PrintStream out, int descriptor) {
        boolean interactive = isTerminal(descriptor);
        return new Terminal(out, interactive, interactive ? sizeOfTerminal() : Size.USUAL);
    }

    /** Whether the output goes to a terminal, not to a file or another program. */
    public boolean isInteractive() {
        return interactive;
    }

    /** The height in lines. */
    public int height() {
        return height;
    }

    /** The width in columns. */
    public int width() {
        return width;
    }

    /** Shows the present state on the progress line. The next call, or the next line, replaces it. */
    public synchronized void progress(String text) {
        if (interactive) {
            String shown = text.length() < width ? text : text.substring(0, width - 2) + "…";
            out.print('\r' + shown + " ".repeat(Math.max(0, drawnLength - shown.length())));
            out.flush();
            drawnLength = shown.length();
        } else if (System.nanoTime() - plainPrintedNanos >= PLAIN_INTERVAL_NANOS) {
            plainPrintedNanos = System.nanoTime();
            out.println(text);
        }
    }

    /** Prints a permanent line. */
    public synchronized void line(String text) {
        clear();
        out.println(text);
    }

    /** Removes the progress line. */
    public synchronized void clear() {
        if (drawnLength > 0) {
            out.print('\r' + " ".repeat(drawnLength) + '\r');
            out.flush();
            drawnLength = 0;
        }
    }

    private static Size sizeOfTerminal() {
        try {
            Process process = new ProcessBuilder("sh", "-c", "stty size </dev/tty")
                    .redirectError(Redirect.DISCARD)
                    .start();
            String size = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).trim();
            if (size.matches("\\d+ \\d+")) {
                int space = size.indexOf(' ');
                return new Size(
                        Integer.parseInt(size.substring(0, space)), Integer.parseInt(size.substring(space + 1)));
            }
        } catch (IOException e) {
            return Size.USUAL; // Without a shell the size is unknown, so a usual one is taken.
        }
        return Size.USUAL;
    }

    private static boolean succeeds(String command) {
        try {
            return new ProcessBuilder("sh", "-c", command).inheritIO().start().waitFor() == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
