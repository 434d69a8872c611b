package io.balsa.server.keyfiles;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Holds texts until they are read once: in memory, and beyond a limit in a temporary file that only its owner can read. */
final class Spool implements Closeable {
    private static final int MAX_MEMORY_BYTES = 8 << 20;

    private final ByteArrayOutputStream memory = new ByteArrayOutputStream();
    private final DataOutputStream writer = new DataOutputStream(memory);
    private Optional<FileChannel> file = Optional.empty();
    private Optional<DataInputStream> reader = Optional.empty();

    void add(String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        writer.writeInt(bytes.length);
        writer.write(bytes);
        if (memory.size() > MAX_MEMORY_BYTES) {
            if (file.isEmpty()) {
                // On POSIX systems this removes the name at once, so not even a killed process leaves values behind.
                file = Optional.of(FileChannel.open(
                        Files.createTempFile("balsa-export", ""),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE));
            }
            memory.writeTo(Channels.newOutputStream(file.get()));
            memory.reset();
        }
    }

    /** The next text, of which the caller knows that it exists. No text may be added afterwards. */
    String next() throws IOException {
        if (reader.isEmpty()) {
            InputStream older = file.isPresent()
                    ? new BufferedInputStream(Channels.newInputStream(file.get().position(0)))
                    : InputStream.nullInputStream();
            reader = Optional.of(new DataInputStream(
                    new SequenceInputStream(older, new ByteArrayInputStream(memory.toByteArray()))));
        }
        return new String(reader.get().readNBytes(reader.get().readInt()), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        if (file.isPresent()) {
            file.get().close();
        }
    }
}
