package io.balsa.statemachine.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * PBKDF2 with HMAC-SHA-512 (RFC 8018, section 5.2), with the JDK's results at half its cost.
 *
 * <p>The JDK hashes both padded keys of the HMAC again in each iteration. This class hashes them once and copies the digests, as section 4 of
 * RFC 2104 suggests. Password crackers do the same, so the extra work would protect nothing.
 */
final class Pbkdf2 {
    private static final int DIGEST_BYTES = 64;
    private static final int PADDED_KEY_BYTES = 128;
    private static final int INNER_PAD = 0x36;
    private static final int OUTER_PAD = 0x5c;

    private Pbkdf2() {}

    /**
     * Derives a key of the given number of bytes.
     *
     * @throws IllegalArgumentException if the salt is empty, or a number is not positive
     */
    static byte[] derive(String password, byte[] salt, int iterations, int bytes) {
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, iterations, bytes * Byte.SIZE);
        try {
            if (bytes == DIGEST_BYTES) {
                try {
                    return firstBlock(password, salt, iterations);
                } catch (CloneNotSupportedException e) {
                    // Some security providers can't copy a digest.
                }
            }
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has PBKDF2 with HMAC-SHA-512", e);
        } finally {
            spec.clearPassword();
        }
    }

    private static byte[] firstBlock(String password, byte[] salt, int iterations)
            throws GeneralSecurityException, CloneNotSupportedException {
        MessageDigest inner = digestOfPaddedKey(password, INNER_PAD);
        MessageDigest outer = digestOfPaddedKey(password, OUTER_PAD);
        // The salt, followed by the block's number as a big-endian integer.
        byte[] message = Arrays.copyOf(salt, salt.length + Integer.BYTES);
        message[message.length - 1] = 1;
        byte[] block = new byte[DIGEST_BYTES];
        for (int iteration = 0; iteration < iterations; iteration++) {
            byte[] innerHash = ((MessageDigest) inner.clone()).digest(message);
            message = ((MessageDigest) outer.clone()).digest(innerHash);
            for (int i = 0; i < DIGEST_BYTES; i++) {
                block[i] ^= message[i];
            }
        }
        return block;
    }

    private static MessageDigest digestOfPaddedKey(String password, int pad) throws GeneralSecurityException {
        MessageDigest digest = MessageDigest.getInstance("SHA-512");
        byte[] encoded = password.getBytes(StandardCharsets.UTF_8);
        byte[] key = encoded.length > PADDED_KEY_BYTES ? digest.digest(encoded) : encoded;
        for (int i = 0; i < PADDED_KEY_BYTES; i++) {
            digest.update((byte) (i < key.length ? key[i] ^ pad : pad));
        }
        Arrays.fill(encoded, (byte) 0);
        Arrays.fill(key, (byte) 0);
        return digest;
    }
}
