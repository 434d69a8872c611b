package io.balsa.raft.internal.storage.backup;

import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.storage.directory.FormerGroup;
import io.balsa.raft.internal.storage.directory.GroupLayout;
import io.balsa.raft.internal.storage.snapshot.FormerLog;
import io.balsa.raft.internal.storage.snapshot.SnapshotFormat;
import io.balsa.raft.internal.storage.store.CheckpointBackup;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.OptionalLong;

/** The backup of an application's group. Its state is the application's snapshot, or a {@link CheckpointBackup}. */
public final class GroupBackup implements FormerGroup {
    private final BackupFile backup;

    public GroupBackup(BackupFile backup) {
        this.backup = backup;
    }

    /** The number of files of a state on disk; empty for a state in memory. */
    public OptionalLong countFiles() throws IOException {
        try (BufferedInputStream state = new BufferedInputStream(backup.state())) {
            return SnapshotFormat.isCheckpoint(state)
                    ? OptionalLong.of(CheckpointBackup.countFiles(state))
                    : OptionalLong.empty();
        }
    }

    @Override
    public SnapshotMetadata last() {
        return backup.metadata();
    }

    @Override
    public Optional<byte[]> catalogEntry() {
        return Optional.of(backup.origin().catalogEntry())
                .filter(text -> !text.isEmpty())
                .map(Base64.getDecoder()::decode);
    }

    @Override
    public void seed(Path directory, SnapshotMetadata first, OutputStream snapshot) throws IOException {
        try (BufferedInputStream state = new BufferedInputStream(backup.state())) {
            String storeOwner = "";
            if (SnapshotFormat.isCheckpoint(state)) {
                storeOwner = GroupLayout.storeOwner(
                        backup.origin().clusterId(), backup.origin().group());
                CheckpointBackup.unpack(state, GroupLayout.storeOf(directory), first);
            }
            new FormerLog.Writer(snapshot, storeOwner, last().index(), last().index(), state).finish(first);
        }
    }
}
