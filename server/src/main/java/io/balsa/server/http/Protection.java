package io.balsa.server.http;

/** What protects a connection of the port. */
enum Protection {
    /** TLS, with a valid client certificate. That need not have a common name. */
    CERTIFICATE,

    /** TLS, without a valid client certificate. */
    TLS,

    /** Plain text from a loopback address, as from a proxy on the node's host. */
    LOOPBACK,

    /** Plain text over the network. */
    NONE;

    boolean isEncrypted() {
        return this == CERTIFICATE || this == TLS;
    }
}
