package io.balsa.raft.tls;

import io.balsa.raft.internal.base.logging.SecretPaths;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files with which a node or a client uses TLS. They are read again after they have changed, so a certificate is renewed without a
 * restart. Most clusters need only {@link #clusterKey}; the other methods take the certificates of your own CA.
 * A file may be a pipe, which the process reads once. Immutable.
 *
 * @param certificate the certificate of this process, followed by those of intermediate authorities if there are any; empty for a
 *     client without one, and with a cluster key
 * @param key the private key of the certificate, without a password, in PKCS #8, PKCS #1 or SEC 1; empty without a
 *     certificate. With a cluster key, this and {@code authority} are its file
 * @param authority the certificates of the authorities that sign the certificates of the other side
 * @param clientsNeedCertificate whether a node refuses clients without a certificate; other nodes always need one. With
 *     a cluster key, the password or token of a user does as well
 */
public record TlsOptions(
        Optional<Path> certificate, Optional<Path> key, Path authority, boolean clientsNeedCertificate) {
    public TlsOptions {
        Objects.requireNonNull(authority, "authority");
        if (Stream.of(certificate, key, Optional.of(authority))
                .flatMap(Optional::stream)
                .anyMatch(file -> file.toString().contains("-----BEGIN"))) {
            // Other messages quote the path, which here may be a private key.
            throw new IllegalArgumentException("a setting of TLS has the content of a PEM file; set the file's path");
        }
        if (certificate.isPresent() != key.isPresent() && !key.equals(Optional.of(authority))) {
            throw new IllegalArgumentException("a certificate and its key belong together: set both, or none of them");
        }
    }

    /**
     * For a cluster with a key. Each node issues itself a certificate from it, so no host names are listed and no files
     * are renewed.
     *
     * @param file for a node, the key from {@code balsa key create}. For a client, its file from {@code balsa key
     *     client}, or the public part from {@code balsa key public}, which also needs a password or token. A client
     *     with the whole key has all the rights of a node
     */
    public static TlsOptions clusterKey(Path file) {
        return new TlsOptions(Optional.empty(), Optional.of(file), file, true);
    }

    /** Whether these options are those of {@link #clusterKey}. */
    public boolean isClusterKey() {
        return certificate.isEmpty() && key.isPresent();
    }

    /** For a node, and for a client of nodes that ask for a certificate, as they do by default. */
    public static TlsOptions of(Path certificate, Path key, Path authority) {
        return new TlsOptions(Optional.of(certificate), Optional.of(key), authority, true);
    }

    /** For a client without a certificate. Nodes refuse it unless {@link #withAnonymousClients} is set there. */
    public static TlsOptions trusting(Path authority) {
        return new TlsOptions(Optional.empty(), Optional.empty(), authority, true);
    }

    /**
     * The same options for a node that also accepts clients without a certificate. Their connections are encrypted too.
     * Beyond loopback, they must log in as users, unless the node is declared insecure.
     */
    public TlsOptions withAnonymousClients() {
        return new TlsOptions(certificate, key, authority, false);
    }

    /** Hides a path that names no file and may be a key itself. */
    @Override
    public String toString() {
        return "TlsOptions[certificate=" + certificate.map(TlsOptions::shown) + ", key=" + key.map(TlsOptions::shown)
                + ", authority=" + shown(authority) + ", clientsNeedCertificate=" + clientsNeedCertificate + "]";
    }

    private static String shown(Path file) {
        return SecretPaths.shown(file.toString());
    }
}
