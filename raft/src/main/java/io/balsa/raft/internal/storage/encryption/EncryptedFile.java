package io.balsa.raft.internal.storage.encryption;

import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.storage.files.Crc32c;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * The format of an encrypted snapshot or backup: a header, and the bytes of {@code SnapshotFormat} or
 * {@code BackupFile} in encrypted blocks.
 *
 * <pre>
 * header  magic 4 | version 2 | content 2: 0 snapshot, 1 backup | key id 4 | salt 16 | CRC32C 4
 * block   nonce 12 | ciphertext | tag 16 | CRC32C 4 of all before
 * </pre>
 *
 * <p>Every block but the last has 64 KiB of plaintext. The key is derived from the salt, which is random for each file, and the tag covers
 * the number of the block. So blocks can't be exchanged. A block that is written again gets a new random nonce. The CRC32C tells damage
 * from a wrong key. Used by one thread.
 */
public final class EncryptedFile {
    static final int HEADER_BYTES = 32;
    public static final int BLOCK_BYTES = 64 << 10;
    static final int BLOCK_OVERHEAD_BYTES = DataEncryption.NONCE_BYTES + DataEncryption.TAG_BYTES + 4;

    private static final int MAGIC = 0x4253_4E45; // "BSNE"
    private static final short VERSION = 1;
    private static final int SALT_BYTES = 16;
    private static final int CONTENT_OFFSET = 6;
    private static final int KEY_OFFSET = 8;
    private static final int CRC_BYTES = 4;
    private static final String PURPOSE = "balsa snapshot 1";

    private final SecretKeySpec key;
    private final Cipher cipher = DataEncryption.newCipher();
    private final byte[] stored = new byte[BLOCK_BYTES + BLOCK_OVERHEAD_BYTES];

    private EncryptedFile(SecretKeySpec key) {
        this.key = key;
    }

    /** Writes the header of a new file, which needs the current key. */
    static EncryptedFile create(FileChannel channel, DataEncryption encryption) throws IOException {
        String id = encryption.current().orElseThrow().id();
        byte[] salt = DataEncryption.random(SALT_BYTES);
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .putInt(MAGIC)
                .putShort(VERSION)
                .putShort(contentOf(encryption))
                .put(HexFormat.of().parseHex(id))
                .put(salt);
        header.putInt(Crc32c.of(header.array(), 0, header.position()));
        DurableFiles.writeFully(channel, header.rewind(), 0);
        return new EncryptedFile(encryption.derive(id, PURPOSE, salt));
    }

    /**
     * Reads the header of a file.
     *
     * @return empty if the file is not encrypted
     * @throws SnapshotDamagedException if the header is damaged or of a newer version
     * @throws StorageException if its key is missing
     */
    public static Optional<EncryptedFile> open(FileChannel channel, DataEncryption encryption) throws IOException {
        Optional<byte[]> header = header(channel);
        if (header.isPresent() && ByteBuffer.wrap(header.get()).getShort(CONTENT_OFFSET) != contentOf(encryption)) {
            throw new SnapshotDamagedException(encryption.isBackup() ? "it is not a backup" : "it is not a snapshot");
        }
        return header.map(bytes -> new EncryptedFile(encryption.derive(
                DataEncryption.idOf(bytes, KEY_OFFSET),
                PURPOSE,
                Arrays.copyOfRange(
                        bytes,
                        KEY_OFFSET + DataEncryption.KEY_ID_BYTES,
                        KEY_OFFSET + DataEncryption.KEY_ID_BYTES + SALT_BYTES))));
    }

    private static short contentOf(DataEncryption encryption) {
        return (short) (encryption.isBackup() ? 1 : 0);
    }

    /** Whether a file is an encrypted backup. */
    public static boolean isBackup(FileChannel channel) throws IOException {
        return header(channel)
                .filter(bytes -> ByteBuffer.wrap(bytes).getShort(CONTENT_OFFSET) == 1)
                .isPresent();
    }

    /** The id of the key that a file needs. Empty if the file is not encrypted. */
    public static Optional<String> keyOf(FileChannel channel) throws IOException {
        return header(channel).map(bytes -> DataEncryption.idOf(bytes, KEY_OFFSET));
    }

    private static Optional<byte[]> header(FileChannel channel) throws IOException {
        byte[] bytes = new byte[HEADER_BYTES];
        int length = read(channel, bytes, HEADER_BYTES, 0);
        ByteBuffer header = ByteBuffer.wrap(bytes);
        if (length < 4 || header.getInt() != MAGIC) {
            return Optional.empty();
        }
        if (length < HEADER_BYTES
                || header.getInt(HEADER_BYTES - CRC_BYTES) != Crc32c.of(bytes, 0, HEADER_BYTES - CRC_BYTES)) {
            throw new SnapshotDamagedException("the checksum of the encryption's header does not match");
        }
        short version = header.getShort();
        NewerDataException.check("the encrypted file", version, VERSION);
        if (version != VERSION) {
            throw new SnapshotDamagedException(
                    "its encryption has format version " + version + ", but this version of Balsa reads " + VERSION);
        }
        return Optional.of(bytes);
    }

    /** The length of the plaintext in a file of this length. */
    public static long plainBytes(long fileBytes) {
        long blocks = Math.max(0, fileBytes - HEADER_BYTES);
        long whole = blocks / (BLOCK_BYTES + BLOCK_OVERHEAD_BYTES);
        long rest = blocks % (BLOCK_BYTES + BLOCK_OVERHEAD_BYTES);
        return whole * BLOCK_BYTES + Math.max(0, rest - BLOCK_OVERHEAD_BYTES);
    }

    static long positionOf(long block) {
        return HEADER_BYTES + block * (BLOCK_BYTES + BLOCK_OVERHEAD_BYTES);
    }

    /** Encrypts a block and writes it to its place. */
    void write(FileChannel channel, long block, byte[] plain, int length) throws IOException {
        byte[] nonce = DataEncryption.random(DataEncryption.NONCE_BYTES);
        System.arraycopy(nonce, 0, stored, 0, nonce.length);
        try {
            DataEncryption.begin(cipher, Cipher.ENCRYPT_MODE, key, nonce);
            cipher.updateAAD(ByteBuffer.allocate(Long.BYTES).putLong(0, block));
            cipher.doFinal(plain, 0, length, stored, nonce.length);
        } catch (GeneralSecurityException e) {
            throw new StorageException("a snapshot can't be encrypted: " + e, e);
        }
        int end = length + BLOCK_OVERHEAD_BYTES;
        ByteBuffer.wrap(stored).putInt(end - CRC_BYTES, Crc32c.of(stored, 0, end - CRC_BYTES));
        DurableFiles.writeFully(channel, ByteBuffer.wrap(stored, 0, end), positionOf(block));
    }

    /**
     * Reads and decrypts a block.
     *
     * @param plain has room for a whole block
     * @return the length of the block
     * @throws SnapshotDamagedException if it is damaged
     */
    public int read(FileChannel channel, long block, byte[] plain) throws IOException {
        int end = readStored(channel, block, stored);
        try {
            byte[] nonce = Arrays.copyOf(stored, DataEncryption.NONCE_BYTES);
            DataEncryption.begin(cipher, Cipher.DECRYPT_MODE, key, nonce);
            cipher.updateAAD(ByteBuffer.allocate(Long.BYTES).putLong(0, block));
            return cipher.doFinal(stored, nonce.length, end - nonce.length, plain, 0);
        } catch (GeneralSecurityException e) {
            throw new SnapshotDamagedException("encrypted block " + block + " was changed, or comes from another file");
        }
    }

    /**
     * Checks all blocks of an encrypted file without its key.
     *
     * @throws SnapshotDamagedException if one is damaged; the message has its position
     */
    public static void check(FileChannel channel) throws IOException {
        byte[] block = new byte[BLOCK_BYTES + BLOCK_OVERHEAD_BYTES];
        for (long number = 0; positionOf(number) < channel.size(); number++) {
            readStored(channel, number, block);
        }
    }

    /** Reads a block as it is stored, and checks it. Returns its length without the checksum. */
    private static int readStored(FileChannel channel, long block, byte[] target) throws IOException {
        int length = read(channel, target, target.length, positionOf(block));
        int end = length - CRC_BYTES;
        if (length <= BLOCK_OVERHEAD_BYTES || ByteBuffer.wrap(target).getInt(end) != Crc32c.of(target, 0, end)) {
            throw new SnapshotDamagedException("the checksum of encrypted block " + block + " at position "
                    + positionOf(block) + " of the file does not match");
        }
        return end;
    }

    /** Reads up to a length, or to the end of the file. */
    private static int read(FileChannel channel, byte[] target, int length, long position) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(target, 0, length);
        int count = 0;
        while (count >= 0 && bytes.hasRemaining()) {
            count = channel.read(bytes, position + bytes.position());
        }
        return bytes.position();
    }
}
