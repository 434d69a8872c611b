package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.metadata.FileHardStateStorage;
import io.balsa.raft.internal.storage.metadata.MembersFile;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Makes a data directory from a copy of another. Log and snapshots are copied. The new directory gets a store id of its own, and a later
 * term without a vote.
 */
final class DirectoryRestore {
    private DirectoryRestore() {}

    static void restore(Path backup, Path target, String clusterId, NodeId nodeId) {
        checkIsOfOneNode(backup, clusterId);
        DirectoryOfNewCluster.requireEmpty(target);
        try {
            DurableFiles.createDirectories(target);
            // First, so that an interrupted copy is not taken for a recreated directory. It has no promise: all servers
            // of the former cluster are gone, so no leader's lease relies on one.
            saveTerm(
                    FileHardStateStorage.open(backup.resolve(DataDirectory.HARD_STATE))
                            .load(),
                    target);
            for (String name :
                    List.of(MembersFile.FOUNDERS, StateKind.FILE, DataDirectory.LOG, DataDirectory.SNAPSHOTS)) {
                if (Files.exists(backup.resolve(name))) {
                    DurableFiles.copy(backup.resolve(name), target.resolve(name));
                }
            }
            DurableFiles.forceDirectory(target);
            // Last, because a directory that has a log but no node.properties is refused. So an interrupted copy can't
            // be
            // used.
            DirectoryIdentity.create(
                    target,
                    clusterId,
                    nodeId,
                    DirectoryIdentity.peekKeyUses(backup),
                    DataEncryption.random(DirectoryIdentity.STORE_ID_BYTES));
            DurableFiles.forceDirectory(target.toAbsolutePath().getParent());
        } catch (IOException | StorageException e) {
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "data directory " + target + " cannot be made from " + backup + ": " + e
                            + "; delete the files of the incomplete copy before the next attempt",
                    e);
        }
    }

    private static void saveTerm(HardState former, Path target) {
        Path file = target.resolve(DataDirectory.HARD_STATE);
        FileHardStateStorage.create(file);
        try (FileHardStateStorage hardState = FileHardStateStorage.open(file)) {
            hardState.save(new HardState(former.term() + 1, Optional.empty()));
        }
    }

    private static void checkIsOfOneNode(Path backup, String clusterId) {
        String cluster = DirectoryIdentity.peekOwner(backup)
                .map(DataDirectory.Identity::clusterId)
                .orElseThrow(() -> new DataDirectoryException(
                        Reason.DAMAGED,
                        backup + " is not the data directory of a node: it has no readable node.properties"));
        if (!cluster.equals(clusterId)) {
            throw new DataDirectoryException(
                    Reason.OTHER_CLUSTER,
                    "data directory " + backup + " belongs to cluster '" + cluster + "', not to '" + clusterId + "'");
        }
        if (DirectoryIdentity.peekIsOfGroups(backup)
                || DirectoryIdentity.peekSharedLog(backup).isPresent()) {
            throw new DataDirectoryException(
                    Reason.OTHER_LOG,
                    "data directory " + backup + " shares its log with other groups, and can't be restored alone");
        }
    }
}
