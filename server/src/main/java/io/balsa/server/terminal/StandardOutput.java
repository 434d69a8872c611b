package io.balsa.server.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The standard output of this process: text in UTF-8 or raw bytes, and what is known about its reader. Thread-safe. */
public final class StandardOutput extends PrintWriter {
    private final Bytes bytes;
    private final BooleanSupplier isTerminal;
    private final Consumer<Runnable> whenReaderExits;

    /**
     * @param isTerminal only called by commands whose output depends on it
     * @param whenReaderExits takes an action to run when the reader of a pipe exits
     */
    public StandardOutput(OutputStream target, BooleanSupplier isTerminal, Consumer<Runnable> whenReaderExits) {
        this(new Bytes(target), isTerminal, whenReaderExits);
    }

    private StandardOutput(Bytes bytes, BooleanSupplier isTerminal, Consumer<Runnable> whenReaderExits) {
        super(bytes, true, StandardCharsets.UTF_8);
        this.bytes = bytes;
        this.isTerminal = isTerminal;
        this.whenReaderExits = whenReaderExits;
    }

    /** Whether this process writes to /dev/null. Then only the exit code counts, as in {@code if balsa kv get KEY >/dev/null}. */
    public static boolean isDiscarded() {
        return Discarded.IS_TRUE;
    }

    /** Initialized on first use; each cell of a table may ask. */
    private static final class Discarded {
        static final boolean IS_TRUE = findOut();

        private static boolean findOut() {
            try {
                return Files.isSameFile(Path.of("/dev/fd/1"), Path.of("/dev/null"));
            } catch (IOException noSuchFiles) {
                return false;
            }
        }
    }

    /** Whether the output goes to a terminal or is discarded, so that no file or program needs it to be exact. */
    public boolean isTerminal() {
        return isTerminal.getAsBoolean();
    }

    /** Writes bytes unchanged. {@link #checkError} reports a failure. */
    public void writeBytes(byte[] content) {
        flush();
        try {
            bytes.write(content);
        } catch (IOException failure) {
            setError();
        }
    }

    /** Runs an action when the reader of the pipe exits, even if nothing more is written. */
    public void whenUnread(Runnable action) {
        CompletableFuture<Void> unused = bytes.unread.thenRun(action);
        if (!isTerminal()) {
            whenReaderExits.accept(() -> bytes.unread.complete(null));
        }
    }

    /** Whether this is a pipe whose reader has exited, as {@code head} does after a few lines. */
    public boolean isUnread() {
        return bytes.unread.isDone();
    }

    private static final class Bytes extends OutputStream {
        private final OutputStream target;
        private final CompletableFuture<Void> unread = new CompletableFuture<>();

        Bytes(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                target.write(bytes, offset, length);
            } catch (IOException failure) {
                // Only the text of the exception shows that the error was EPIPE.
                if (String.valueOf(failure.getMessage())
                        .toLowerCase(Locale.ROOT)
                        .contains("broken pipe")) {
                    unread.complete(null);
                }
                throw failure;
            }
        }
    }
}
