package io.balsa.raft.internal.peers;

import io.balsa.raft.adapter.DataDirectoryException;

/** A data directory that other servers can tell from its copies. */
public interface MarkedDirectory {
    /** The id of this directory: 32 random hexadecimal digits, chosen when the directory was formatted. */
    String storeId();

    /**
     * Adds a mark to the directory, durably. Other servers refuse a copy that lacks the last mark they know. Call it at each
     * start, before this server speaks to any other, and about once a minute while it writes. Not thread-safe.
     *
     * @throws DataDirectoryException if the mark can't be written, or the present one is damaged
     */
    Lineage addMark();
}
