package io.balsa.raft.internal.storage.directory;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.DataDirectoryException.Reason;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.KeyUses;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.log.LogKinds;
import io.balsa.raft.internal.storage.log.LogOptions;
import io.balsa.raft.internal.storage.log.SegmentedLogStorage;
import io.balsa.raft.internal.storage.metadata.FileHardStateStorage;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotEncoder;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import io.balsa.raft.port.StorageException;
import io.balsa.raft.storage.EncryptionKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates the data directory of a node whose cluster does not begin empty, but with a given state. */
public final class DirectoryOfNewCluster {

    private DirectoryOfNewCluster() {}

    /**
     * Checks that a new directory can be made.
     *
     * @throws DataDirectoryException if it has any of Balsa's data. Other files may be there
     */
    public static void requireEmpty(Path directory) {
        requireEmpty(directory, "");
    }

    /** Like {@link #requireEmpty(Path)}, where the likely mistake is a program that imports at every start. */
    public static void requireEmptyForImport(Path directory) {
        requireEmpty(directory, "if the data was imported already, start without the import; otherwise ");
    }

    private static void requireEmpty(Path directory, String advice) {
        try {
            List<Path> data = OwnFileNames.dataIn(directory);
            if (!data.isEmpty()) {
                throw new DataDirectoryException(
                        Reason.NOT_WRITABLE,
                        "data directory " + directory + " is not empty; " + advice
                                + "stop its node and move its content away first" + explain(directory, data.get(0)));
            }
        } catch (IOException e) {
            throw DirectoryFailures.notWritable(directory, e);
        }
    }

    /** A host deletes the whole directory of a replica that leaves it. */
    private static void requireNoForeignFiles(Path replica) {
        requireEmpty(replica);
        String[] names = replica.toFile().list((parent, name) -> !name.equals("lost+found"));
        if (names != null && names.length > 0) {
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "data directory " + replica + " is not empty, and is deleted with its group; move '" + names[0]
                            + "' away first");
        }
    }

    private static String explain(Path directory, Path found) {
        boolean isMember = StoppedNode.ownerOf(directory).isPresent()
                && GroupLayout.groupOf(String.valueOf(directory.getFileName())).isEmpty();
        return isMember
                ? ". To replace the state of its cluster, do that on all members, or the others go on serving theirs"
                : ". Balsa takes '" + found.getFileName() + "' for its own data";
    }

    /**
     * Creates the directory of the only node of a new cluster. If this fails, it deletes what it has written.
     *
     * @param metadata the members of the new cluster, and the entry after which its log begins
     * @param keys encrypt the state, if they have a current one
     * @throws DataDirectoryException if the directory is not empty or can't be written
     */
    public static void create(
            Path directory,
            String clusterId,
            NodeId nodeId,
            SnapshotMetadata metadata,
            EncryptionKeys keys,
            SnapshotEncoder.State state) {
        create(
                directory,
                clusterId,
                nodeId,
                metadata,
                keys,
                state,
                Map.of(nodeId, DataEncryption.random(DirectoryIdentity.STORE_ID_BYTES)));
    }

    /**
     * Like the other method, for one of several nodes.
     *
     * @param storeIds the ids of all their directories, 16 bytes each. The node lets in no others, not even if they come first
     */
    public static void create(
            Path directory,
            String clusterId,
            NodeId nodeId,
            SnapshotMetadata metadata,
            EncryptionKeys keys,
            SnapshotEncoder.State state,
            Map<NodeId, byte[]> storeIds) {
        create(directory, clusterId, nodeId, metadata, keys, state, storeIds, true);
    }

    /** Like {@link #create}, for the only member of a group on a host of many. Its first start begins its part of the shared log. */
    public static void createOnHost(
            Path directory,
            String clusterId,
            NodeId nodeId,
            SnapshotMetadata metadata,
            EncryptionKeys keys,
            SnapshotEncoder.State state) {
        requireNoForeignFiles(directory);
        byte[] storeId = DataEncryption.random(DirectoryIdentity.STORE_ID_BYTES);
        create(directory, clusterId, nodeId, metadata, keys, state, Map.of(nodeId, storeId), false);
    }

    private static void create(
            Path directory,
            String clusterId,
            NodeId nodeId,
            SnapshotMetadata metadata,
            EncryptionKeys keys,
            SnapshotEncoder.State state,
            Map<NodeId, byte[]> storeIds,
            boolean hasOwnLog) {
        requireEmpty(directory);
        try {
            DurableFiles.createDirectories(directory);
            FileHardStateStorage.create(directory.resolve(DataDirectory.HARD_STATE));
            try (FileHardStateStorage hardState =
                    FileHardStateStorage.open(directory.resolve(DataDirectory.HARD_STATE))) {
                hardState.save(new HardState(metadata.term(), Optional.empty()));
            }
            SegmentedLogStorage.create(directory.resolve(DataDirectory.LOG));
            if (hasOwnLog) {
                beginLog(directory.resolve(DataDirectory.LOG), metadata.index() + 1);
            }
            try (FileSnapshotStorage snapshots = FileSnapshotStorage.open(
                            directory.resolve(DataDirectory.SNAPSHOTS),
                            Syncer.DISK,
                            new DataEncryption(keys, clusterId, directory),
                            () -> {});
                    SnapshotStorage.Writing writing = snapshots.write(metadata)) {
                state.writeTo(writing.output());
                writing.publish();
            }
            DurableFiles.forceDirectory(directory);
            acceptOnly(storeIds, directory, nodeId);
            // Last, because a directory that has a term but no node.properties is refused. So an interrupted attempt
            // can't be used.
            DirectoryIdentity.create(directory, clusterId, nodeId, KeyUses.of(keys), storeIds.get(nodeId));
            DurableFiles.forceDirectory(directory.toAbsolutePath().getParent());
        } catch (NewerDataException e) {
            empty(directory);
            throw e;
        } catch (IOException | StorageException e) {
            empty(directory);
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "data directory " + directory + " cannot be made: "
                            + (DurableFiles.isDiskFull(directory, e) ? "disk full" : e.getMessage()),
                    e);
        }
    }

    /** Makes a new directory reject all other directories under the IDs of these peers. */
    static void acceptOnly(Map<NodeId, byte[]> storeIds, Path directory, NodeId nodeId) {
        KnownPeers known = KnownPeers.open(directory.resolve(DataDirectory.KNOWN_PEERS));
        storeIds.forEach((peer, storeId) -> {
            if (!peer.equals(nodeId)) {
                known.reach(peer, new Introduction(storeId, Lineage.NONE, false), false, true);
            }
        });
        known.save();
    }

    /** The log begins after the state. So a node that can't read the state refuses to start, and never begins with an empty one. */
    private static void beginLog(Path directory, long firstIndex) {
        try (SegmentedLogStorage log =
                LogKinds.open(LogStorageKind.SEGMENT, directory, LogOptions.DEFAULT, Syncer.DISK)) {
            log.reset(firstIndex);
        }
    }

    /** None of Balsa's names was in the directory before, so this deletes only what the attempt has written. */
    private static void empty(Path directory) {
        try {
            for (Path written : OwnFileNames.in(directory)) {
                StoreDirectory.delete(written);
            }
        } catch (IOException e) {
            throw new DataDirectoryException(
                    Reason.NOT_WRITABLE,
                    "data directory " + directory + " could not be made, and can't be emptied again: " + e
                            + "; delete Balsa's files in it",
                    e);
        }
    }
}
