package io.balsa.raft.internal.hosts.backup;

import io.balsa.raft.core.NodeId;

/** A node encrypts its data, but the backup would be in plaintext, and the caller has not asked for that. */
public final class PlaintextBackupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PlaintextBackupException(NodeId node) {
        super("node " + node + " encrypts its data, but the backup would be in plaintext");
    }
}
