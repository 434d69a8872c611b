package io.balsa.raft.internal.network.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads the bytes of TLS files, and notices their changes. A file may be a pipe, such as that of a shell's
 * {@code <(vault read …)}. A pipe yields its content once, but each client and each port of a process reads the files,
 * so the process keeps that content. Thread-safe.
 */
public final class TlsFileContent {
    private static final int CHUNK_BYTES = 8 << 10;

    /** By the file system's key, since several paths may name one pipe. */
    private static final Map<Object, Pipe> PIPES = new ConcurrentHashMap<>();

    private TlsFileContent() {}

    /** What was read from one pipe. Its lock guards the fields. */
    private static final class Pipe {
        private byte[] content = {};

        /** The time of the last write, as of the end of the content. A new pipe may get the key of a deleted one. */
        private FileTime written;

        synchronized byte[] read(Path file, int maxBytes) throws IOException {
            if (content.length == 0 || !Files.getLastModifiedTime(file).equals(written)) {
                content = readNow(file, maxBytes);
                written = Files.getLastModifiedTime(file);
            }
            return content.clone();
        }
    }

    /** The whole content, or more than {@code maxBytes} of it if it is longer. */
    public static byte[] read(Path file, int maxBytes) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        return attributes.isOther()
                ? PIPES.computeIfAbsent(Objects.requireNonNullElse(attributes.fileKey(), file), any -> new Pipe())
                        .read(file, maxBytes)
                : readNow(file, maxBytes);
    }

    private static byte[] readNow(Path file, int maxBytes) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        try (InputStream input = Files.newInputStream(file)) {
            for (int count = input.read(chunk); count >= 0 && content.size() <= maxBytes; count = input.read(chunk)) {
                content.write(chunk, 0, count);
            }
        }
        return content.toByteArray();
    }

    /** Changes when a file is written or replaced, also through a symbolic link. That of a pipe never changes. */
    static String version(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.isOther()
                    ? "pipe"
                    : attributes.lastModifiedTime() + " " + attributes.size() + " " + attributes.fileKey();
        } catch (IOException e) {
            return e.toString();
        }
    }
}
