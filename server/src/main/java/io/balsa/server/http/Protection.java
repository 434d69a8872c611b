package io.balsa.server.http;

/** What protects a connection of the port. */
enum Protection {
    /** TLS, with a valid client certificate. That need not have a common name. */
    CERTIFICATE,

    /** TLS, without a valid client certificate. */
    TLS,

    /** The same from a loopback address. */
    LOOPBACK_TLS,

    /** Plain text from a loopback address, as from a proxy on the node's host. */
    LOOPBACK,

    /** Plain text over the network. */
    NONE;

    boolean isEncrypted() {
        return this == CERTIFICATE || this == TLS || this == LOOPBACK_TLS;
    }

    /** The protection of a plain connection after its TLS handshake. */
    Protection withTls(boolean hasCertificate) {
        if (hasCertificate) {
            return CERTIFICATE;
        }
        return this == LOOPBACK || this == LOOPBACK_TLS ? LOOPBACK_TLS : TLS;
    }
}
