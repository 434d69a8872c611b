package io.balsa.raft.internal.network.tls;

import io.balsa.raft.tls.TlsOptions;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Checks the certificate of the other side by the JDK's rules (PKIX). A failure names the certificate and the reason, which the messages of
 * the JDK do not.
 *
 * <p>A cluster key needs no synchronized clocks, so what it has issued is checked by its signature instead. The holder
 * of a node's certificate has the key, and could issue one with any dates. Of a client's file, only the expiry counts.
 */
final class CertificateCheck extends X509ExtendedTrustManager {
    /** The extended key usage of servers, and the one that allows all. */
    private static final List<String> OF_SERVERS = List.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

    private static final List<String> ONLY_OF_CLIENTS = List.of("1.3.6.1.5.5.7.3.2");

    private final X509ExtendedTrustManager rules;
    private final TlsOptions options;
    private final Clients clients;

    /** What the certificate of a client must be valid for. */
    enum Clients {
        /** For servers too, as those of nodes are. */
        NODES,
        /** For clients. */
        TRUSTED,
        /** For nothing: a client with an invalid certificate is served like one without. See {@link #isTrusted}. */
        ALL
    }

    /** @param rules knows the authorities */
    CertificateCheck(X509ExtendedTrustManager rules, TlsOptions options, Clients clients) {
        this.rules = rules;
        this.options = options;
        this.clients = clients;
    }

    /** Whether the certificate of a client, which was shown in a handshake that is done, is valid now. */
    boolean isTrusted(X509Certificate[] chain) {
        try {
            checkAgain(chain);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /**
     * Checks the certificate of a client after a handshake, which may have resumed an old session without any check.
     */
    void checkAgain(X509Certificate[] chain) throws CertificateException {
        if (isOfKeyHolder(chain[0]) || isUnexpiredClientFile(chain[0])) {
            return;
        }
        checkDates(chain);
        try {
            rules.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        } catch (CertificateException e) {
            throw untrusted(chain, e);
        }
    }

    /** A certificate as messages name it. */
    static String name(X509Certificate certificate) {
        return "the certificate '" + certificate.getSubjectX500Principal().getName() + "'";
    }

    /** Whether the certificate is valid for servers, as those of nodes are. One without an extended key usage is valid for everything. */
    static boolean mayBeOfNode(X509Certificate certificate) throws CertificateParsingException {
        List<String> usage = certificate.getExtendedKeyUsage();
        return usage == null || usage.stream().anyMatch(OF_SERVERS::contains);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (clients == Clients.ALL
                || isOfKeyHolder(chain[0])
                || (clients == Clients.TRUSTED && isUnexpiredClientFile(chain[0]))) {
            return;
        }
        checkDates(chain);
        try {
            rules.checkClientTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            throw untrusted(chain, e);
        }
        if (clients == Clients.NODES && !mayBeOfNode(chain[0])) {
            throw new CertificateException(
                    name(chain[0])
                            + " is one for clients, and this port takes only certificates that are valid for servers, as those of nodes are");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        // With a cluster key, the dialed name is always the one that this checks.
        if (isOfKeyHolder(chain[0])) {
            return;
        }
        checkDates(chain);
        try {
            // Also compares the name of the host.
            rules.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            throw isOnlyForOtherHosts(chain, authType, e)
                    ? new CertificateException(
                            name(chain[0]) + " is for " + hosts(chain[0]) + ", and not for " + engine.getPeerHost(), e)
                    : untrusted(chain, e);
        }
    }

    private boolean isOfKeyHolder(X509Certificate certificate) throws CertificateParsingException {
        return options.isClusterKey()
                && mayBeOfNode(certificate)
                && CertificateHosts.of(certificate).contains(ClusterKey.NODE_NAME)
                && isSignedByAuthority(certificate);
    }

    private boolean isUnexpiredClientFile(X509Certificate certificate) throws CertificateParsingException {
        return options.isClusterKey()
                && ONLY_OF_CLIENTS.equals(certificate.getExtendedKeyUsage())
                && !CertificateDates.remaining(certificate).isNegative()
                && isSignedByAuthority(certificate);
    }

    private boolean isSignedByAuthority(X509Certificate certificate) {
        return Stream.of(rules.getAcceptedIssuers()).anyMatch(authority -> isSignedBy(certificate, authority));
    }

    private boolean isOnlyForOtherHosts(X509Certificate[] chain, String authType, CertificateException failure) {
        try {
            rules.checkServerTrusted(chain, authType);
            // So begin all messages of the JDK about names that do not match.
            return String.valueOf(failure.getMessage()).startsWith("No ");
        } catch (CertificateException e) {
            return false;
        }
    }

    /** The JDK does not check the dates of a certificate that is itself in the file of the authorities. */
    private void checkDates(X509Certificate[] chain) throws CertificateException {
        if (options.isClusterKey() && !isSignedByAuthority(chain[chain.length - 1])) {
            // The cause is the other key, whatever the clocks say.
            return;
        }
        for (X509Certificate certificate : chain) {
            Optional<String> problem = CertificateDates.problem(certificate);
            if (problem.isPresent()) {
                throw new CertificateException(name(certificate) + " " + problem.get());
            }
        }
    }

    private CertificateException untrusted(X509Certificate[] chain, CertificateException cause) {
        X509Certificate last = chain[chain.length - 1];
        String reason = isSignedByAuthority(last)
                ? " is not valid here: " + cause.getMessage()
                : " is signed by '" + last.getIssuerX500Principal().getName() + "', which is no authority in "
                        + options.authority() + " (it has "
                        + Stream.of(rules.getAcceptedIssuers())
                                .map(authority -> "'"
                                        + authority.getSubjectX500Principal().getName() + "'")
                                .collect(Collectors.joining(", "))
                        + ")";
        return new CertificateException(name(chain[0]) + reason, cause);
    }

    static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** The host names and addresses in a certificate. */
    private static String hosts(X509Certificate certificate) throws CertificateException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? "no host"
                : names.stream().map(name -> String.valueOf(name.get(1))).collect(Collectors.joining(", "));
    }

    // The JDK calls these methods for sockets only.

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {
        throw new UnsupportedOperationException("only for engines");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {
        throw new UnsupportedOperationException("only for engines");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {
        throw new UnsupportedOperationException("only for engines");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {
        throw new UnsupportedOperationException("only for engines");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return rules.getAcceptedIssuers();
    }
}
