package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.Encryptions;
import io.balsa.raft.internal.storage.files.Syncer;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class EncryptedLogStorageTest extends LogStorageContract {
    private static final LogOptions SMALL = new LogOptions(16 << 10, 4096);

    @TempDir
    private Path directory;

    @Override
    protected LogStorage create() {
        SegmentedLogStorage.create(directory);
        return Encryptions.open(LogStorageKind.SEGMENT, directory, SMALL, Syncer.DISK);
    }

    @Override
    protected LogStorage reopen(LogStorage opened) {
        opened.close();
        return Encryptions.open(LogStorageKind.SEGMENT, directory, SMALL, Syncer.DISK);
    }
}
