package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EncryptedFile;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Reads the bytes of {@link SnapshotFormat} from a file, which may be encrypted. Used by one thread. */
public final class SnapshotBytes implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;

    private final FileChannel channel;
    /** Null if the file is not encrypted. */
    private final EncryptedFile encrypted;

    private final byte[] block;
    private int blockLength;
    private long blockNumber = -1;

    private SnapshotBytes(FileChannel channel, EncryptedFile encrypted) {
        this.channel = channel;
        this.encrypted = encrypted;
        this.block = encrypted == null ? null : new byte[EncryptedFile.BLOCK_BYTES];
    }

    /**
     * Opens a file.
     *
     * @throws SnapshotDamagedException if its encryption is damaged
     * @throws StorageException if its key is missing
     */
    static SnapshotBytes open(Path file, DataEncryption encryption) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            return new SnapshotBytes(
                    channel, EncryptedFile.open(channel, encryption).orElse(null));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** Opens a file, and reads it from its beginning. */
    public static InputStream stream(Path file, DataEncryption encryption) throws IOException {
        return open(file, encryption).stream();
    }

    /** The number of bytes without the encryption. */
    long size() throws IOException {
        return encrypted == null ? channel.size() : EncryptedFile.plainBytes(channel.size());
    }

    /**
     * Reads some bytes at a position.
     *
     * @return their number; -1 at the end
     */
    int read(ByteBuffer target, long position) throws IOException {
        if (encrypted == null) {
            return channel.read(target, position);
        }
        if (position >= size()) {
            return -1;
        }
        long number = position / EncryptedFile.BLOCK_BYTES;
        if (number != blockNumber) {
            blockNumber = -1;
            blockLength = encrypted.read(channel, number, block);
            blockNumber = number;
        }
        int offset = (int) (position % EncryptedFile.BLOCK_BYTES);
        int length = Math.min(target.remaining(), blockLength - offset);
        target.put(block, offset, length);
        return length;
    }

    /** Reads from the beginning. Closing the stream closes this. */
    InputStream stream() {
        return new BufferedInputStream(new FromBeginning(), BUFFER_BYTES);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private final class FromBeginning extends InputStream {
        private long position;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, target.length);
            if (length == 0) {
                return 0;
            }
            int count = SnapshotBytes.this.read(ByteBuffer.wrap(target, offset, length), position);
            position += Math.max(count, 0);
            return count;
        }

        @Override
        public void close() throws IOException {
            SnapshotBytes.this.close();
        }
    }
}
