package io.balsa.raft.internal.storage.encryption;

import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts the data of one directory, or a backup, with AES-GCM of the JDK. Thread-safe.
 *
 * @param clusterId data of other clusters can't be decrypted
 * @param place the directory or the backup, for messages
 * @param isBackup whether the place is a backup
 */
public record DataEncryption(EncryptionKeys keys, String clusterId, Path place, boolean isBackup) {
    public static final int NONCE_BYTES = 12;
    public static final int KEY_ID_BYTES = 4;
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
        return find(keys, id).isPresent();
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
        EncryptionKey key = find(keys, id)
                .orElseThrow(() -> new StorageException(
                        isBackup
                                ? "it is encrypted with the key with the id " + id + ", which was not given"
                                : keyIsMissing(place, id)));
        return EncryptionKeyAccess.derive(key, purpose, salt, clusterId);
    }

    /** The key with an id. Empty if it is not one of these. */
    static Optional<EncryptionKey> find(EncryptionKeys keys, String id) {
        return all(keys).filter(key -> key.id().equals(id)).findFirst();
    }

    /** The same keys, of which another one encrypts new data; none if there is no key with this id. */
    static EncryptionKeys withCurrent(EncryptionKeys keys, String id) {
        return new EncryptionKeys(
                find(keys, id), all(keys).filter(key -> !key.id().equals(id)).toList());
    }

    private static Stream<EncryptionKey> all(EncryptionKeys keys) {
        return Stream.concat(keys.current().stream(), keys.earlier().stream());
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
        return HexFormat.of().formatHex(bytes, offset, offset + KEY_ID_BYTES);
    }

    /** Says that files need a key that was not given. */
    public static String keyIsMissing(Path directory, String id) {
        return "data directory " + directory + " has data that is encrypted with the key with the id " + id
                + ", which was not given; nothing was changed";
    }
}
