package io.balsa.raft.internal.network.connection;

import io.balsa.raft.tls.TlsOptions;

/** The ports that take TLS. They differ in the certificates that they accept, and in the way out for a connection without TLS. */
public enum TlsPort {
    FOR_NODES(
            true,
            "this port takes only TLS: add the section tls to the configuration of the node that connects, and start it again"
                    + " (balsa: --tls-ca, --tls-cert and --tls-key)"),
    FOR_CLIENTS(
            false,
            "this port takes only TLS: give the client the certificate of the cluster's authority (balsa: --tls-authority)");

    private static final String NEEDS_KEY =
            "this port takes only TLS with the cluster's key: give a node that key, and a client a file from"
                    + " balsa key client or balsa key public (balsa: --cluster-key; Java:"
                    + " TlsOptions.clusterKey; Spring: balsa.cluster.key)";

    /** For a node that has its files, and has skipped a step of the move to TLS. */
    static final String NEEDS_DIAL_TLS =
            "this port takes only TLS, and the node that connects still dials in plaintext: change its setting insecure"
                    + " from accept_tls to dial_tls (Java: InsecureMode.DIAL_TLS), and restart it";

    private final boolean onlyNodes;
    private final String wayOut;

    TlsPort(boolean onlyNodes, String wayOut) {
        this.onlyNodes = onlyNodes;
        this.wayOut = wayOut;
    }

    /** Whether the other side must have the certificate of a node. */
    public boolean onlyNodes() {
        return onlyNodes;
    }

    /** Tells the other side why its connection without TLS is refused. */
    String wayOut(TlsOptions options) {
        return options.isClusterKey() ? NEEDS_KEY : wayOut;
    }
}
