package io.balsa.raft.internal.network.tls;

import io.balsa.raft.tls.TlsFileException;
import io.balsa.raft.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The content of the files of {@link TlsOptions} at one time.
 *
 * @param own the certificate of this process; empty if it has none
 * @param isSelfIssued whether this process has issued that certificate from a cluster key, and renews it
 * @param chain that certificate and its CAs, in the order of expiry
 * @param general for connections that this process opens, and those of its clients
 * @param ofNodes for connections that only nodes may open
 * @param clients checks the certificates of clients
 */
record LoadedFiles(
        Optional<X509Certificate> own,
        boolean isSelfIssued,
        List<ChainInUse.Link> chain,
        SSLContext general,
        SSLContext ofNodes,
        CertificateCheck clients) {
    /** What a node writes into the certificate that it issues itself from a cluster key. */
    record Subject(String id, List<String> hosts) {}

    /**
     * @param node empty for a client
     * @throws TlsFileException if a file can't be used
     */
    static LoadedFiles read(TlsOptions options, Optional<Subject> node, Instant now) {
        if (!options.isClusterKey()) {
            List<X509Certificate> authorities = PemFiles.certificates(options.authority());
            return of(
                    options,
                    authorities,
                    options.certificate().map(file -> own(options, PemFiles.certificates(file))),
                    false);
        }
        ClusterKey key = ClusterKey.read(options.authority());
        if (node.isEmpty() && !key.isWhole()) {
            return of(options, key.authorities(), key.client(), false);
        }
        Subject subject = node.orElseGet(() -> new Subject(ClusterKey.NODE_NAME, List.of()));
        return of(options, key.authorities(), Optional.of(key.issueForNode(subject.id(), subject.hosts(), now)), true);
    }

    private static LoadedFiles of(
            TlsOptions options, List<X509Certificate> authorities, Optional<OwnCertificate> own, boolean isSelfIssued) {
        Optional<List<X509Certificate>> chain = own.map(OwnCertificate::chain);
        // A self-issued certificate never outlives its CA. If it was cut short for that, only the CA needs a remedy.
        boolean endsWithIssuer = isSelfIssued
                && CertificateDates.notAfter(chain.orElseThrow().get(0))
                        .equals(CertificateDates.notAfter(authorities.get(0)));
        KeyManager[] keys = own.stream().toArray(KeyManager[]::new);
        try {
            X509ExtendedTrustManager rules = rules(authorities);
            CertificateCheck clients = new CertificateCheck(
                    rules,
                    options,
                    options.clientsNeedCertificate() ? CertificateCheck.Clients.TRUSTED : CertificateCheck.Clients.ALL);
            return new LoadedFiles(
                    chain.map(certificates -> certificates.get(0)),
                    isSelfIssued,
                    chain.map(presented -> ChainInUse.of(
                                    options, endsWithIssuer ? authorities.subList(0, 1) : presented, authorities))
                            .orElse(List.of()),
                    context(keys, clients),
                    context(keys, new CertificateCheck(rules, options, CertificateCheck.Clients.NODES)),
                    clients);
        } catch (GeneralSecurityException e) {
            throw PemFiles.unusable(options.authority(), "can't be used: " + e, e);
        }
    }

    /** Whether the self-issued certificate is past a third of its life, or the clock was set back before its start. */
    boolean needsRenewal(Instant now) {
        if (!isSelfIssued) {
            return false;
        }
        Instant begin = CertificateDates.notBefore(own.orElseThrow());
        Duration life = Duration.between(begin, CertificateDates.notAfter(own.orElseThrow()));
        return now.isBefore(begin) || now.isAfter(begin.plus(life.dividedBy(3)));
    }

    boolean isOwn(ChainInUse.Link link) {
        return own.equals(Optional.of(link.certificate()));
    }

    /** The certificates of the chain that should be replaced now, the most urgent first. */
    Stream<ChainInUse.Link> expiring() {
        return chain.stream().filter(link -> CertificateDates.endsSoon(link.certificate()));
    }

    private static OwnCertificate own(TlsOptions options, List<X509Certificate> chain) {
        Path certificateFile = options.certificate().orElseThrow();
        return new OwnCertificate(
                chain, PemFiles.key(options.key().orElseThrow(), chain.get(0).getPublicKey(), certificateFile));
    }

    private static X509ExtendedTrustManager rules(List<X509Certificate> authorities) throws GeneralSecurityException {
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(
                authorities.stream()
                        .map(authority -> new TrustAnchor(authority, null))
                        .collect(Collectors.toSet()),
                null);
        // A certificate is withdrawn by a new authority; there is no server to ask.
        parameters.setRevocationEnabled(false);
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        try {
            factory.init(new CertPathTrustManagerParameters(parameters));
        } catch (InvalidAlgorithmParameterException unsupported) {
            // Conscrypt takes only a key store. With one, other providers would follow the JVM's revocation settings.
            factory.init(storeOf(authorities));
        }
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore storeOf(List<X509Certificate> authorities) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new KeyStoreException(e);
        }
        for (X509Certificate authority : authorities) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        return store;
    }

    private static SSLContext context(KeyManager[] keys, CertificateCheck check) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {check}, null);
        // A resumed session skips the check of certificates, so TlsContext checks those of clients after the handshake.
        // One second is the shortest time that the JDK knows.
        context.getClientSessionContext().setSessionTimeout(1);
        context.getServerSessionContext().setSessionTimeout(1);
        return context;
    }
}
