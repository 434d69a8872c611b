package io.balsa.raft.internal.peers;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.NodeId;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;

/**
 * The identity of a server, which it sends when a connection begins.
 *
 * @param clusterId the cluster that it belongs to; connections of other clusters are refused
 * @param nodeId its name in the group
 * @param storeId the 16 random bytes of its data directory; another directory under the same name is refused
 * @param bootId 16 random bytes of this process; a second process with the same directory is refused
 * @param clientAddress {@code host:port} where clients can reach it; empty if it accepts none
 * @param lineage the marks of its data directory, so that an old copy is refused; {@link Lineage#NONE} if they are unknown
 */
public record NodeIdentity(
        String clusterId, NodeId nodeId, byte[] storeId, byte[] bootId, String clientAddress, Lineage lineage) {
    /** The length of {@code storeId} and {@code bootId}. */
    public static final int ID_BYTES = 16;

    /** The longest {@code clusterId}. */
    public static final int MAX_CLUSTER_ID_LENGTH = 256;

    private static final SecureRandom RANDOM = new SecureRandom();

    public NodeIdentity {
        Objects.requireNonNull(clusterId, "clusterId");
        if (clusterId.isEmpty() || clusterId.length() > MAX_CLUSTER_ID_LENGTH) {
            throw new IllegalArgumentException(
                    "a cluster id has 1 to " + MAX_CLUSTER_ID_LENGTH + " characters, not " + clusterId.length());
        }
        Objects.requireNonNull(nodeId, "nodeId");
        Objects.requireNonNull(clientAddress, "clientAddress");
        Objects.requireNonNull(lineage, "lineage");
        if (storeId.length != ID_BYTES || bootId.length != ID_BYTES) {
            throw new IllegalArgumentException("store id and boot id have " + ID_BYTES + " bytes");
        }
        storeId = storeId.clone();
        bootId = bootId.clone();
    }

    /** An identity without marks of the data directory. */
    public NodeIdentity(String clusterId, NodeId nodeId, byte[] storeId, byte[] bootId, String clientAddress) {
        this(clusterId, nodeId, storeId, bootId, clientAddress, Lineage.NONE);
    }

    /** An identity with a new boot id, for this process. */
    public static NodeIdentity ofThisRun(String clusterId, NodeId nodeId, byte[] storeId, String clientAddress) {
        return new NodeIdentity(clusterId, nodeId, storeId, randomId(), clientAddress);
    }

    /**
     * The same for a data directory, which gets another mark so that the peers can tell it from its copies. Call it once in
     * each process.
     *
     * @throws DataDirectoryException if the mark can't be written
     */
    public static NodeIdentity ofThisRun(
            String clusterId, NodeId nodeId, MarkedDirectory directory, String clientAddress) {
        return new NodeIdentity(
                clusterId,
                nodeId,
                HexFormat.of().parseHex(directory.storeId()),
                randomId(),
                clientAddress,
                directory.addMark());
    }

    /** 16 unpredictable bytes: a new store id or boot id. */
    public static byte[] randomId() {
        byte[] id = new byte[ID_BYTES];
        RANDOM.nextBytes(id);
        return id;
    }
}
