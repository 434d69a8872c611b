package io.balsa.server.node;

import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.files.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * The file of a log. When it is full, it is renamed to {@code FILE.1}, the earlier {@code FILE.1} to {@code FILE.2}, and so on. Only the user of
 * the process can read the files. Lines that can't be written, because the disk is full for example, go to standard error instead. Not
 * thread-safe.
 */
final class RotatingFile extends OutputStream {
    private static final long MAX_BYTES = 64L << 20;
    private static final int KEPT = 5;

    private final Path file;
    private final long maxBytes;
    private final int kept;
    private final PrintStream otherwise;
    /** Null if the file could not be opened again after it was full. */
    private OutputStream output;

    private long bytes;

    private RotatingFile(Path file, long maxBytes, int kept, PrintStream otherwise) throws IOException {
        this.file = file;
        this.maxBytes = maxBytes;
        this.kept = kept;
        this.otherwise = otherwise;
        open();
    }

    /** Appends to a file, which is created if it is missing, with its directory. */
    static RotatingFile open(Path file) throws IOException {
        return open(file, MAX_BYTES, KEPT, System.err);
    }

    /** @param kept how many full files stay */
    static RotatingFile open(Path file, long maxBytes, int kept, PrintStream otherwise) throws IOException {
        return new RotatingFile(file.toAbsolutePath(), maxBytes, kept, otherwise);
    }

    private void open() throws IOException {
        PrivateFiles.createParents(file);
        FileChannel channel = PrivateFiles.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND));
        bytes = channel.size();
        output = Channels.newOutputStream(channel);
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    /** Writes a whole event, which is never divided between two files. */
    @Override
    public void write(byte[] event, int offset, int length) {
        try {
            if (output != null && bytes > 0 && bytes + length > maxBytes) {
                rotate();
            }
            if (output == null) {
                open();
            }
            output.write(event, offset, length);
            bytes += length;
        } catch (IOException e) {
            otherwise.write(event, offset, length);
            otherwise.flush();
        }
    }

    private void rotate() throws IOException {
        output.close();
        output = null;
        try {
            for (int number = kept; number > 0; number--) {
                Path newer = number == 1 ? file : numbered(number - 1);
                if (Files.exists(newer)) {
                    PlatformFiles.rename(newer, numbered(number));
                }
            }
        } catch (IOException cannotRename) {
            // A file that is too long is better than none. The next attempt is after as many further bytes.
            open();
            bytes = 0;
        }
    }

    private Path numbered(int number) {
        return file.resolveSibling(file.getFileName() + "." + number);
    }

    @Override
    public void close() throws IOException {
        if (output != null) {
            output.close();
        }
    }
}
