package io.balsa.raft.internal.assembly;

import io.balsa.raft.internal.memory.MemoryHardStateStorage;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.memory.MemorySnapshotStorage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.metadata.KnownPeers;

/**
 * Replaces the data directory of a node that keeps everything in memory. A node that is started again with the same
 * object still has its vote and its log. Only one node at a time may use it.
 */
public final class NodeMemory {
    final KnownPeers knownPeers = KnownPeers.inMemory();
    /** Identifies this memory, like the id of a data directory. */
    final byte[] storeId = NodeIdentity.randomId();

    final NodeData.Storage storage =
            new NodeData.Storage(new MemoryLogStorage(), new MemoryHardStateStorage(), new MemorySnapshotStorage());

    /** The storages. They are not closed with the node, because a restart needs them. */
    public NodeData.Storage storage() {
        return storage;
    }
}
