package io.balsa.statemachine.internal.access;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.PasswordHash;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Hashes passwords and makes tokens. The cluster stores only hashes. */
public final class Secrets {
    /** What OWASP recommends for PBKDF2 with HMAC-SHA-512. One check takes some 100 ms. */
    private static final int ITERATIONS = 210_000;

    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 64;
    private static final int TOKEN_BYTES = 32;

    /** By this beginning, tools that look for leaked secrets can find tokens. */
    private static final String TOKEN_BEGINNING = "balsa_";

    private static final SecureRandom RANDOM = new SecureRandom();

    private Secrets() {}

    /**
     * Hashes a new password, slowly and with a new salt.
     *
     * @throws IllegalArgumentException if the JVM's security provider rejects the password
     */
    public static PasswordHash hash(String password) {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return PasswordHash.newBuilder()
                .setIterations(ITERATIONS)
                .setSalt(ByteString.copyFrom(salt))
                .setHash(ByteString.copyFrom(derive(password, salt, ITERATIONS, HASH_BYTES)))
                .build();
    }

    /** A hash that no password has. To check it takes the usual time. */
    public static PasswordHash hashOfNoPassword() {
        byte[] random = new byte[SALT_BYTES + HASH_BYTES];
        RANDOM.nextBytes(random);
        return PasswordHash.newBuilder()
                .setIterations(ITERATIONS)
                .setSalt(ByteString.copyFrom(random, 0, SALT_BYTES))
                .setHash(ByteString.copyFrom(random, SALT_BYTES, HASH_BYTES))
                .build();
    }

    /**
     * Whether a hash is that of this password. Slow, and equally slow for each password.
     *
     * @throws IllegalArgumentException if the JVM's security provider rejects the password
     */
    public static boolean matches(PasswordHash hash, String password) {
        byte[] expected = hash.getHash().toByteArray();
        return MessageDigest.isEqual(
                expected, derive(password, hash.getSalt().toByteArray(), hash.getIterations(), expected.length));
    }

    private static byte[] derive(String password, byte[] salt, int iterations, int bytes) {
        PBEKeySpec description = new PBEKeySpec(password.toCharArray(), salt, iterations, bytes * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
                    .generateSecret(description)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has PBKDF2 with HMAC-SHA-512", e);
        } catch (AssertionError unapproved) {
            // This is how Bouncy Castle rejects a short password in its approved-only mode.
            throw new IllegalArgumentException(
                    "the JVM's security provider rejects the password (" + unapproved.getMessage()
                            + "); use a longer one",
                    unapproved);
        } finally {
            description.clearPassword();
        }
    }

    /** A new random token. */
    public static String newToken() {
        byte[] random = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(random);
        return TOKEN_BEGINNING + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /** The hash by which the cluster knows a token. */
    public static ByteString hashOfToken(String token) {
        try {
            return ByteString.copyFrom(
                    MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
