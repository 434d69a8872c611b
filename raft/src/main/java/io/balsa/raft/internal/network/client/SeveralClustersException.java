package io.balsa.raft.internal.network.client;

/**
 * A new client without a cluster ID has found several clusters with a leader at its addresses, and has sent nothing to
 * any of them.
 */
public final class SeveralClustersException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SeveralClustersException(String message) {
        super(message);
    }
}
