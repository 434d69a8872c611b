package io.balsa.raft.internal.storage.encryption;

import io.balsa.raft.storage.EncryptionKey;
import javax.crypto.spec.SecretKeySpec;

/** Lets this package, and no other, derive keys from an {@link EncryptionKey}. The secret never leaves that class. */
public final class EncryptionKeyAccess {
    /** Set when {@link EncryptionKey} is initialized, and so before any key exists. */
    private static volatile Derivation derivation;

    /** See {@link DataEncryption#derive}. */
    public interface Derivation {
        SecretKeySpec derive(EncryptionKey key, String purpose, byte[] salt, String clusterId);
    }

    private EncryptionKeyAccess() {}

    public static void install(Derivation ofKeys) {
        derivation = ofKeys;
    }

    static SecretKeySpec derive(EncryptionKey key, String purpose, byte[] salt, String clusterId) {
        return derivation.derive(key, purpose, salt, clusterId);
    }
}
