package io.balsa.raft.internal.storage.log;

import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.files.Syncer;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The rules for all log storages, for a log in segments. */
abstract class SegmentedLogStorageContract extends LogStorageContract {
    /** Small, so that every test rolls from segment to segment. */
    private static final LogOptions SMALL = new LogOptions(16 << 10, 4096);

    private final LogStorageKind kind;

    @TempDir
    Path directory;

    SegmentedLogStorageContract(LogStorageKind kind) {
        this.kind = kind;
    }

    @Override
    protected LogStorage create() {
        SegmentedLogStorage.create(directory);
        return LogKinds.open(kind, directory, SMALL, Syncer.DISK);
    }

    @Override
    protected LogStorage reopen(LogStorage opened) {
        opened.close();
        return LogKinds.open(kind, directory, SMALL, Syncer.DISK);
    }
}
