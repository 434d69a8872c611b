package io.balsa.raft.storage;

import io.balsa.raft.port.StorageException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts the data of one directory, or a backup, with AES-GCM of the JDK. Thread-safe.
 *
 * @param clusterId data of other clusters can't be decrypted
 * @param place the directory or the backup, for messages
 * @param isBackup whether the place is a backup
 *
 * @hidden It stays in this package for access to the secrets of keys.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
public record DataEncryption(EncryptionKeys keys, String clusterId, Path place, boolean isBackup) {
    public static final int NONCE_BYTES = 12;
    public static final int KEY_ID_BYTES = EncryptionKey.ID_BYTES;
    public static final int TAG_BYTES = 16;

    private static final SecureRandom RANDOM = new SecureRandom();

    /** For a data directory. */
    public DataEncryption(EncryptionKeys keys, String clusterId, Path directory) {
        this(keys, clusterId, directory, false);
    }

    /** For a backup. Any cluster can be made from it, so the keys do not depend on a cluster. */
    public static DataEncryption ofBackup(EncryptionKeys keys, Path file) {
        return new DataEncryption(keys, "", file, true);
    }

    /** Data that is not encrypted. */
    public static DataEncryption none(Path directory) {
        return new DataEncryption(EncryptionKeys.NONE, "", directory);
    }

    /** Whether new data is encrypted. */
    public boolean encrypts() {
        return keys.current().isPresent();
    }

    /** Whether the key with this id was given. */
    public boolean hasKey(String id) {
        return keys.find(id).isPresent();
    }

    /** The key that encrypts new data. */
    public Optional<EncryptionKey> current() {
        return keys.current();
    }

    /**
     * Derives the key of a run or of a file.
     *
     * @param id of the key from which it is derived
     * @throws StorageException if there is no key with this id
     */
    public SecretKeySpec derive(String id, String purpose, byte[] salt) {
        return keys.find(id)
                .orElseThrow(() -> new StorageException(
                        isBackup
                                ? "it is encrypted with the key with the id " + id + ", which was not given"
                                : keyIsMissing(place, id)))
                .derive(purpose, salt, clusterId);
    }

    public static byte[] random(int bytes) {
        byte[] random = new byte[bytes];
        RANDOM.nextBytes(random);
        return random;
    }

    public static Cipher newCipher() {
        try {
            return Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM, which encryption needs: " + e, e);
        }
    }

    /** Prepares a cipher for one message. The nonce must never repeat for a key. */
    public static void begin(Cipher cipher, int mode, SecretKeySpec key, byte[] nonce) throws GeneralSecurityException {
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    }

    public static String idOf(byte[] bytes, int offset) {
        return HexFormat.of().formatHex(bytes, offset, offset + EncryptionKey.ID_BYTES);
    }

    /** Says that files need a key that was not given. */
    public static String keyIsMissing(Path directory, String id) {
        return "data directory " + directory + " has data that is encrypted with the key with the id " + id
                + ", which was not given; nothing was changed";
    }
}
