package io.balsa.spring.internal.node;

import io.balsa.raft.tls.TlsOptions;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.internal.startup.StartFailure;
import java.util.Optional;

/** Reads the properties {@code balsa.tls.*}. */
final class TlsProperties {
    private TlsProperties() {}

    /**
     * Returns the options of all connections; empty for plain text.
     *
     * @throws StartFailure if only a part of them is set
     */
    static Optional<TlsOptions> of(BalsaProperties properties) {
        BalsaProperties.Tls tls = properties.tls();
        boolean isNode = properties.mode() == BalsaProperties.Mode.EMBEDDED;
        if (tls.authority() == null && tls.certificate() == null && tls.key() == null) {
            return Optional.empty();
        }
        boolean isHalf = (tls.certificate() == null) != (tls.key() == null);
        if (tls.authority() == null || isHalf || (isNode && tls.certificate() == null)) {
            throw new StartFailure(
                    "Only a part of balsa.tls is set.",
                    "Set balsa.tls.authority, balsa.tls.certificate and balsa.tls.key. A client needs only the first if the"
                            + " servers accept clients without a certificate.");
        }
        TlsOptions options = new TlsOptions(
                Optional.ofNullable(tls.certificate()), Optional.ofNullable(tls.key()), tls.authority(), true);
        return Optional.of(tls.clientsNeedCertificate() ? options : options.withAnonymousClients());
    }
}
