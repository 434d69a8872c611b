package io.balsa.raft.internal.storage.encryption;

import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;

/** Appends to an {@link EncryptedFile}. Used by one thread. */
public final class EncryptedOutput extends OutputStream {
    private final FileChannel channel;
    private final EncryptedFile file;
    private final byte[] block = new byte[EncryptedFile.BLOCK_BYTES];
    private long number;
    /** The bytes of the last block, which is incomplete. */
    private int length;

    private boolean isWritten = true;

    /**
     * Creates a file, or continues one that was created with the current key.
     *
     * @param channel open for writing; to continue a file, also for reading
     * @param position where to continue; the rest of the file is deleted
     */
    public EncryptedOutput(FileChannel channel, long position, DataEncryption encryption) throws IOException {
        this.channel = channel;
        if (position == 0) {
            channel.truncate(0);
            file = EncryptedFile.create(channel, encryption);
            return;
        }
        file = EncryptedFile.open(channel, encryption)
                .orElseThrow(() -> new SnapshotDamagedException("the header of the encryption is missing"));
        number = position / EncryptedFile.BLOCK_BYTES;
        length = (int) (position % EncryptedFile.BLOCK_BYTES);
        if (length > 0 && file.read(channel, number, block) < length) {
            throw new SnapshotDamagedException("encrypted block " + number + " is incomplete");
        }
        isWritten = length == 0;
        channel.truncate(EncryptedFile.positionOf(number));
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        int done = 0;
        while (done < count) {
            int piece = Math.min(count - done, block.length - length);
            System.arraycopy(bytes, offset + done, block, length, piece);
            done += piece;
            length += piece;
            isWritten = false;
            if (length == block.length) {
                flush();
                number++;
                length = 0;
            }
        }
    }

    /** Writes the last block. If more bytes follow, it is written again. */
    @Override
    public void flush() throws IOException {
        if (!isWritten) {
            file.write(channel, number, block, length);
            isWritten = true;
        }
    }
}
