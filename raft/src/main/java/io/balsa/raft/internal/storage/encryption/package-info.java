/**
 * Encryption at rest. Begin with {@code DataEncryption}, which stands beside the keys in {@link io.balsa.raft.storage},
 * since it derives other keys from their secrets.
 *
 * <p>With keys, {@code EncryptedLogStorage} encrypts each command ({@link EntryCipher}) before any kind of log stores
 * it. So records, checksums and recovery are the same, and need no key. {@link EncryptedFile} is the format of
 * encrypted snapshots. {@code KeyRegister} knows which keys the files need. Other nodes get entries and snapshots
 * without this encryption, so each node has its own keys.
 */
package io.balsa.raft.internal.storage.encryption;
