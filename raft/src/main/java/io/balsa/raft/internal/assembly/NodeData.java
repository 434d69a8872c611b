package io.balsa.raft.internal.assembly;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.adapter.LogStorageKind;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.heap.PrimitiveTables;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.NetworkLibraries;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.storage.HardStateStorage;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.DiscardedData;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/** The data of a node: in a data directory, or in the memory of this process. */
public final class NodeData {
    private static final Log LOG = Log.of(NodeData.class);

    private final String clusterId;
    private final NodeId id;
    private final Optional<DataDirectory> directory;
    private final NodeMemory memory;
    private final byte[] storeId;
    private final byte[] bootId = NodeIdentity.randomId();

    private NodeData(String clusterId, NodeId id, Optional<DataDirectory> directory, NodeMemory memory) {
        this.clusterId = clusterId;
        this.id = directory.map(DataDirectory::nodeId).orElse(id);
        this.directory = directory;
        this.memory = memory;
        this.storeId = directory
                .map(opened -> HexFormat.of().parseHex(opened.storeId()))
                .orElse(memory.storeId);
    }

    /**
     * Opens and locks a node's directory.
     *
     * @param path empty for a node whose data is in memory
     */
    public static NodeData open(OpenParts parts, NodeSettings settings, Optional<Path> path) {
        // Checked first, so that a node that can't run creates no directory.
        PrimitiveTables.requireAgrona();
        NetworkLibraries.requireProtobuf();
        if (path.isPresent() && settings.isSoleVoter()) {
            settings.dataDirectory()
                    .ifPresent(root -> DiscardedData.rejectEmptyStart(root, settings.clusterId, settings.id));
        }
        return new NodeData(
                settings.clusterId,
                settings.id,
                path.map(there -> parts.keep(
                                "data directory",
                                DataDirectory.openByName(
                                        there, settings.clusterId, settings.id, settings.isSoleVoter()))
                        .useKeys(settings.encryption)),
                settings.memory());
    }

    /** Gives the directory, which has no data, another id. */
    NodeData onNewDisk() {
        directory.orElseThrow().becomeNewDisk();
        return new NodeData(clusterId, id, directory, memory);
    }

    /** Renames the directory of a removed node, and opens an empty one under a new id. A crash in between looks like a lost disk. */
    NodeData setAside(OpenParts parts, NodeSettings settings) {
        DataDirectory old = directory.orElseThrow();
        old.close();
        parts.release(old::equals);
        Path real;
        try {
            // The new data belongs on the disk to which a link leads.
            real = old.path().toRealPath();
        } catch (IOException e) {
            throw new DataDirectoryException(
                    DataDirectoryException.Reason.NOT_WRITABLE, "can't resolve " + old.path() + ": " + e, e);
        }
        try (StoppedNode stopped = StoppedNode.open(real, settings.encryption)) {
            Path aside = stopped.discard();
            LOG.warn(
                    "node {} was removed, and is listed again, so it rejoins without its old data; delete {} once it is ready",
                    id,
                    aside);
        }
        try (DataDirectory empty = DataDirectory.openByName(real, clusterId, settings.id)) {
            empty.becomeNewDisk();
        }
        return open(parts, settings, settings.dataDirectory());
    }

    /** The id of the node. It is not the node's name if the node came back under that name without its earlier data. */
    public NodeId id() {
        return id;
    }

    public Optional<DataDirectory> directory() {
        return directory;
    }

    /**
     * The identity with which the node connects to others.
     *
     * @param clientAddress {@code host:port} where it accepts clients; empty if that is not known yet
     */
    public NodeIdentity identity(String clientAddress) {
        return new NodeIdentity(clusterId, id, storeId, bootId, clientAddress);
    }

    public KnownPeers openKnownPeers() {
        return directory.map(DataDirectory::openKnownPeers).orElse(memory.knownPeers);
    }

    /** The storages of a node. The node closes them. */
    public record Storage(LogStorage log, HardStateStorage hardState, SnapshotStorage snapshots) {
        public boolean owns(AutoCloseable part) {
            return part == log || part == hardState || part == snapshots;
        }
    }

    Storage openStorage(OpenParts parts, LogStorageKind log) {
        return directory
                .map(opened -> new Storage(
                        parts.keep("log", opened.openLog(log)),
                        parts.keep("hard state", opened.openHardState()),
                        parts.keep("snapshots", opened.openSnapshots())))
                .orElse(memory.storage);
    }
}
