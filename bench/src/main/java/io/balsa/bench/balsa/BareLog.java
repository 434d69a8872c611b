package io.balsa.bench.balsa;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file of a {@link BareNode}. Its blocks exist before they are used, and it is written in a circle. Not thread-safe. */
final class BareLog implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(BareLog.class);
    private static final int BLOCK_BYTES = 4096;
    static final int BUFFER_BYTES = 1 << 20;
    private static final int FILE_BYTES = 32 << 20;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES + BLOCK_BYTES)
            .alignedSlice(BLOCK_BYTES)
            .slice(0, BUFFER_BYTES);
    private final FileChannel channel;
    private long position;

    BareLog(Path file) throws IOException {
        channel = open(Files.createFile(file));
        while (channel.size() < FILE_BYTES) {
            channel.write(buffer.clear());
        }
        channel.force(true);
    }

    /** Writes past the kernel's cache where that is possible, as the log of Balsa does. */
    private static FileChannel open(Path file) throws IOException {
        try {
            OpenOption direct = (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(file, StandardOpenOption.WRITE, direct);
        } catch (ReflectiveOperationException | IOException | UnsupportedOperationException notHere) {
            LOG.warn("{} is written through the kernel's cache: {}", file, notHere.toString());
            return FileChannel.open(file, StandardOpenOption.WRITE);
        }
    }

    void sync(byte[] bytes, int length) throws IOException {
        buffer.clear().put(0, bytes, 0, length).limit((length + BLOCK_BYTES - 1) & -BLOCK_BYTES);
        if (position + buffer.limit() > FILE_BYTES) {
            position = 0;
        }
        while (buffer.hasRemaining()) {
            position += channel.write(buffer, position);
        }
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
