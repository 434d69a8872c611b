package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.Encryptions;
import io.balsa.raft.internal.storage.files.Syncer;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import org.junit.jupiter.api.io.TempDir;

class EncryptedSnapshotStorageTest extends SnapshotStorageContract {
    @TempDir
    private Path temporary;

    private final IdentityHashMap<SnapshotStorage, Path> directories = new IdentityHashMap<>();

    @Override
    protected SnapshotStorage create() {
        return open(temporary.resolve("snapshots-" + directories.size()));
    }

    private SnapshotStorage open(Path directory) {
        SnapshotStorage opened = FileSnapshotStorage.open(directory, Syncer.DISK, Encryptions.ENCRYPTION, () -> {});
        directories.put(opened, directory);
        return opened;
    }

    @Override
    protected SnapshotStorage reopen(SnapshotStorage opened) {
        opened.close();
        return open(directories.get(opened));
    }
}
