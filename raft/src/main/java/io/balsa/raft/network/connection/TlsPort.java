package io.balsa.raft.network.connection;

/** The ports that take TLS. They differ in the certificates that they accept, and in the way out for a connection without TLS. */
public enum TlsPort {
    FOR_NODES(
            true,
            "this port takes only TLS: add the section tls to the configuration of the node that connects, and start it again"
                    + " (balsa: --tls-ca, --tls-cert and --tls-key)"),
    FOR_CLIENTS(
            false,
            "this port takes only TLS: give the client the certificate of the cluster's authority (balsa: --tls-authority)");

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
    String wayOut() {
        return wayOut;
    }
}
