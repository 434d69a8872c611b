package io.balsa.raft.storage;

import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EncryptionKeyAccess;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A key of 256 bits for the data of a node. It encrypts nothing itself: each run and each file has a key that is derived from it. Its id
 * is stored beside the data and shown in messages, and tells nothing about the key. Immutable.
 */
public final class EncryptionKey {

    private static final Pattern DIGITS = Pattern.compile("[0-9A-Fa-f]{64}");
    private static final String DERIVATION = "HmacSHA256";
    private static final String CIPHER = "AES";

    static {
        EncryptionKeyAccess.install(EncryptionKey::derive);
    }

    private final byte[] secret;
    private final String id;

    private EncryptionKey(byte[] secret) {
        this.secret = secret;
        this.id = HexFormat.of()
                .formatHex(Arrays.copyOf(hmac("balsa key id", new byte[0], ""), DataEncryption.KEY_ID_BYTES));
    }

    /**
     * Reads a key.
     *
     * @param text 64 hexadecimal digits, as {@code openssl rand -hex 32} prints them
     * @throws IllegalArgumentException if it is not; the message does not have the text
     */
    public static EncryptionKey parse(String text) {
        if (!DIGITS.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "a key has 64 hexadecimal digits, as openssl rand -hex 32 prints them; this text has "
                            + text.length() + " characters"
                            + (text.length() == 64 ? ", and not all are such digits" : ""));
        }
        return new EncryptionKey(HexFormat.of().parseHex(text));
    }

    /** The id of this key, 8 hexadecimal digits. */
    public String id() {
        return id;
    }

    /**
     * Derives a key for AES.
     *
     * @param purpose separates the keys of logs from those of snapshots
     * @param salt random, so that each derived key is new; always of the same length for one purpose
     * @param clusterId the data of another cluster can't be decrypted
     */
    private SecretKeySpec derive(String purpose, byte[] salt, String clusterId) {
        return new SecretKeySpec(hmac(purpose, salt, clusterId), CIPHER);
    }

    private byte[] hmac(String purpose, byte[] salt, String clusterId) {
        try {
            Mac mac = Mac.getInstance(DERIVATION);
            mac.init(new SecretKeySpec(secret, DERIVATION));
            mac.update(purpose.getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0);
            mac.update(salt);
            return mac.doFinal(clusterId.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no " + DERIVATION + ", which encryption needs: " + e, e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EncryptionKey that && MessageDigest.isEqual(secret, that.secret);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    /** Only the id. */
    @Override
    public String toString() {
        return "key " + id;
    }
}
