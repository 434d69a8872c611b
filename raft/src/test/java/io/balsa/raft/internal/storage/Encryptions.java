package io.balsa.raft.internal.storage;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EntryCipher;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.log.EncryptedLogStorage;
import io.balsa.raft.internal.storage.log.LogKinds;
import io.balsa.raft.internal.storage.log.LogOptions;
import io.balsa.raft.storage.EncryptionKey;
import io.balsa.raft.storage.EncryptionKeys;
import java.nio.file.Path;
import java.util.List;

/** Keys for tests, and logs that are encrypted with them. */
public final class Encryptions {
    public static final EncryptionKey KEY = key(1);
    public static final EncryptionKey OTHER_KEY = key(2);
    public static final DataEncryption ENCRYPTION =
            new DataEncryption(EncryptionKeys.of(KEY), "orders", Path.of("data"));

    private Encryptions() {}

    private static EncryptionKey key(int number) {
        return EncryptionKey.parse("%064x".formatted(number));
    }

    public static LogStorage open(LogStorageKind kind, Path directory, LogOptions options, Syncer syncer) {
        LogStorage log = LogKinds.open(kind, directory, options.ofEncrypted(true), syncer);
        return new EncryptedLogStorage(log, ENCRYPTION, options, () -> {});
    }

    public static List<LogEntry> decrypt(List<LogEntry> stored) {
        return new EntryCipher(ENCRYPTION)
                .decrypt(
                        stored, index -> stored.get((int) (index - stored.get(0).index())));
    }
}
