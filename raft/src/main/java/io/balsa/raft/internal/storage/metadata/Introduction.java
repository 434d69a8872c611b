package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.internal.peers.Lineage;
import java.util.Arrays;

/**
 * What a server tells about its data directory when a connection begins.
 *
 * @param storeId the 16 random bytes of the directory
 * @param lineage its latest marks
 * @param joining whether it is empty and waits to be added to a group
 */
public record Introduction(byte[] storeId, Lineage lineage, boolean joining) {
    /** Whether a reported mark belongs to another copy of this directory. */
    public boolean lacks(byte[] reportedStoreId, Lineage mark) {
        return Arrays.equals(storeId, reportedStoreId) && !lineage.continues(mark);
    }
}
