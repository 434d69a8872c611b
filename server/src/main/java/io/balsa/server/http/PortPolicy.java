package io.balsa.server.http;

import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import java.util.Optional;

/**
 * Decides what a connection must have for each kind of page, so that the HTTP port is no way around the TLS of its
 * node. Probes are open to all connections.
 *
 * @param tls of the node; empty if its connections are in plain text
 * @param isHttpsOnly the setting {@code http.tls}
 * @param insecure what the node has declared
 */
record PortPolicy(Optional<TlsOptions> tls, boolean isHttpsOnly, Optional<InsecureMode> insecure) {
    /** A node without TLS. */
    static final PortPolicy PLAIN = new PortPolicy(Optional.empty(), false, Optional.empty());

    /** What a page reveals. */
    enum Content {
        /** Metrics without the names of locks. */
        NUMBERS,

        /** The console, and the lists of members, locks and services. */
        NAMES,

        /** Values of keys, watches, and all changes. */
        VALUES
    }

    boolean servesHttps() {
        return isHttpsOnly || hasClusterKey();
    }

    private boolean hasClusterKey() {
        return tls.filter(TlsOptions::isClusterKey).isPresent();
    }

    /** Whether the node's other ports still accept plain text, so that this one keeps its clients too. */
    private boolean isMovingToTls() {
        return insecure.filter(mode -> mode == InsecureMode.ACCEPT_TLS || mode == InsecureMode.DIAL_TLS)
                .isPresent();
    }

    boolean allows(Protection connection, Content content) {
        if (connection.isEncrypted() || tls.isEmpty()) {
            return true;
        }
        if (isHttpsOnly || isMovingToTls()) {
            return !isHttpsOnly;
        }
        return switch (content) {
            case NUMBERS -> true;
            case NAMES -> connection == Protection.LOOPBACK;
            case VALUES -> connection == Protection.LOOPBACK && hasClusterKey();
        };
    }

    /** Whether plain text gives the metrics without lock names to every client. HTTPS then serves no less. */
    boolean showsNumbersToAll() {
        return allows(Protection.NONE, Content.NUMBERS) && !allows(Protection.NONE, Content.NAMES);
    }

    /** Whether the client must be a user of the cluster, so that it is rejected while there are none. */
    boolean needsUser(Protection connection) {
        if (tls.isEmpty() || (isMovingToTls() && !isHttpsOnly)) {
            return false;
        }
        return switch (connection) {
            case CERTIFICATE -> false;
            case TLS -> tls.get().clientsNeedCertificate() || insecure.isEmpty();
            case LOOPBACK_TLS -> tls.get().clientsNeedCertificate();
            // A proxy on loopback passes on the requests of any host.
            case LOOPBACK, NONE -> hasClusterKey();
        };
    }

    /** The response to a request that is not {@linkplain #allows allowed}. */
    Page rejection() {
        return Page.error(
                403,
                "needs_tls",
                servesHttps()
                        ? "this node serves this request only with TLS: begin the address with https://"
                        : "this port has no TLS, unlike the other ports of the node, so it does not serve this request:"
                                + " set http.tls to true");
    }
}
