package io.balsa.raft.internal.network.tls;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.tls.TlsFileException;
import io.balsa.raft.tls.TlsOptions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Makes the TLS engine of each connection, from files that may change meanwhile. A new connection looks for changes if the last look is
 * two seconds old. If the new files can't be used, the log says so, and the earlier content stays in use. Open connections keep the
 * certificates with which they began. Thread-safe.
 */
public final class TlsContext {
    private static final Log LOG = Log.of(TlsContext.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WARN_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final TlsOptions options;
    private final Optional<LoadedFiles.Subject> node;
    private final Supplier<Instant> wallTime;
    // Guarded by this.
    private List<String> versions;
    private LoadedFiles files;
    private KeyIds keyIds;
    private long lookedNanos = System.nanoTime();
    private long warnedNanos = lookedNanos;
    private volatile String lastFailure = "";

    /** @param wallTime dates the certificates that this process issues itself */
    TlsContext(TlsOptions options, Optional<LoadedFiles.Subject> node, Supplier<Instant> wallTime) {
        this.wallTime = wallTime;
        this.options = options;
        this.node = node;
        this.versions = versions();
        this.files = LoadedFiles.read(options, node, wallTime.get());
        this.keyIds = keyIdsOf(files);
        warnBeforeTheEnd();
    }

    /**
     * Reads the files.
     *
     * @throws TlsFileException if one of them can't be used
     */
    public static TlsContext open(TlsOptions options) {
        return new TlsContext(options, Optional.empty(), CertificateDates::wallTime);
    }

    /**
     * Reads the files of a node.
     *
     * @param hosts with a cluster key, the node's certificate is valid for these and for localhost, so that curl and
     *     browsers accept it
     * @throws TlsFileException if a file can't be used, or is only a part of a cluster key
     */
    public static TlsContext ofNode(TlsOptions options, String nodeId, List<String> hosts) {
        return new TlsContext(
                options, Optional.of(new LoadedFiles.Subject(nodeId, List.copyOf(hosts))), CertificateDates::wallTime);
    }

    public TlsOptions options() {
        return options;
    }

    /**
     * The engine of a connection that this process opens. It checks that the certificate of the server is for this
     * host, or with a cluster key that it is a node's.
     */
    public SSLEngine dialing(String host) {
        String name = options.isClusterKey() ? ClusterKey.NODE_NAME : CertificateHosts.withoutRoot(host);
        SSLEngine engine = current().general().createSSLEngine(name, -1);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        parameters.setProtocols(PROTOCOLS);
        engine.setSSLParameters(parameters);
        return engine;
    }

    /**
     * The engine of a connection that this process accepts.
     *
     * @param onlyNodes whether the other side must have the certificate of a node. Otherwise the options decide whether it needs one
     */
    public SSLEngine accepting(boolean onlyNodes) {
        LoadedFiles loaded = current();
        SSLContext context = onlyNodes ? loaded.ofNodes() : loaded.general();
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(PROTOCOLS);
        if (onlyNodes || (options.clientsNeedCertificate() && !options.isClusterKey())) {
            parameters.setNeedClientAuth(true);
        } else {
            // The certificate still says which user the client is.
            parameters.setWantClientAuth(true);
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** The valid certificate that a client has shown; empty if there is none. Call it after the handshake of TLS. */
    public Optional<PeerCertificate> certificateOf(SSLSession client) {
        LoadedFiles loaded = current();
        return chainOf(client)
                .filter(loaded.clients()::isTrusted)
                .map(chain -> PeerCertificate.of(
                        chain[0], options.isClusterKey() || hasOwnSubject(chain[0], loaded), loaded.own()));
    }

    /**
     * Repeats the check of a client's certificate after the handshake, which skips it if it resumes a session.
     *
     * @throws SSLException if a full handshake would have failed
     */
    public void checkResumed(SSLSession client, boolean onlyNodes) throws SSLException {
        Optional<X509Certificate[]> chain = chainOf(client);
        try {
            if (chain.isPresent() && (onlyNodes || options.clientsNeedCertificate())) {
                current().clients().checkAgain(chain.get());
            }
        } catch (CertificateException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    /** The keys that new connections trust, and the one that has signed the certificate of this process. */
    public synchronized KeyIds keyIds() {
        LoadedFiles unused = current();
        return keyIds;
    }

    /** The ID of the key that has signed a client's certificate, which {@link #certificateOf} has found valid. */
    public Optional<String> keyOf(SSLSession client) {
        List<X509Certificate> authorities = List.of(current().clients().getAcceptedIssuers());
        return chainOf(client).flatMap(chain -> KeyIds.issuerOf(List.of(chain), authorities));
    }

    private static KeyIds keyIdsOf(LoadedFiles loaded) {
        return KeyIds.of(
                List.of(loaded.clients().getAcceptedIssuers()),
                Stream.concat(loaded.own().stream(), loaded.chain().stream().map(ChainInUse.Link::certificate))
                        .toList());
    }

    private static Optional<X509Certificate[]> chainOf(SSLSession session) {
        try {
            return Optional.of(Stream.of(session.getPeerCertificates()).toArray(X509Certificate[]::new));
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }

    private static boolean hasOwnSubject(X509Certificate certificate, LoadedFiles loaded) {
        return loaded.own()
                .map(X509Certificate::getSubjectX500Principal)
                .filter(own -> !own.getName().isEmpty() && own.equals(certificate.getSubjectX500Principal()))
                .isPresent();
    }

    /**
     * Warns if other nodes will refuse the certificate of this node. Call it before the first connection: it also loads the classes of TLS,
     * which takes some 0.2 s that the thread of the connections should not spend.
     *
     * @param host the address by which other nodes reach this one
     */
    public void checkOwn(String host) {
        try {
            HandshakeInMemory.between(dialing(host), accepting(true));
        } catch (SSLException e) {
            LOG.warn("other nodes will refuse this one: {}", reasonOf(e));
        }
    }

    private static String reasonOf(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return cause.getMessage();
            }
        }
        return failure.getMessage();
    }

    /** The certificate of this process for messages, with its authority and its end; empty if it has none. */
    public Optional<String> ownCertificate() {
        return current()
                .own()
                .map(own -> CertificateCheck.name(own) + " signed by '"
                        + own.getIssuerX500Principal().getName() + "' and valid until "
                        + CertificateDates.lastDay(own));
    }

    /** For how long the certificate of this process and all its CAs are still valid; empty if it has none. */
    public Optional<Duration> ownCertificateRemains() {
        return current().chain().stream().findFirst().map(link -> CertificateDates.remaining(link.certificate()));
    }

    /** Whether the certificate of this process, or one of its CAs, should be replaced now. */
    public boolean endsSoon() {
        return current().expiring().findAny().isPresent();
    }

    /**
     * For a node's warning, if the remedy for the most urgent expiry lies with the issuer: a CA expires, or the cluster
     * key is not there to renew the node's certificate. Empty otherwise.
     */
    public Optional<String> expiringIssuer() {
        LoadedFiles loaded = current();
        return loaded.expiring().findFirst().flatMap(link -> {
            if (!loaded.isOwn(link)) {
                return Optional.of("depends on a CA that must be renewed: " + link.expiry()
                        + ". Replace it, and reissue the node's certificate if the CA's key changes;"
                        + " no restart is needed");
            }
            return loaded.isSelfIssued() ? Optional.of(notRenewed(link)) : Optional.empty();
        });
    }

    private static String notRenewed(ChainInUse.Link own) {
        return "can't renew its certificate, which is valid until " + CertificateDates.lastDay(own.certificate())
                + ": restore the cluster key in " + own.file() + " from another node; no restart is needed";
    }

    /** Loads changed files and renews the certificate if that is due, as a new connection would. */
    public void refresh() {
        LoadedFiles unused = current();
    }

    /** Why changed files can't be used, for a node's warning. Never blocks. */
    public Optional<String> failure() {
        return Optional.of(lastFailure)
                .filter(cause -> !cause.isEmpty())
                .map(cause -> "can't load its changed TLS files, and uses the earlier ones: " + cause);
    }

    private synchronized LoadedFiles current() {
        long now = System.nanoTime();
        if (now - lookedNanos >= LOOK_NANOS) {
            lookedNanos = now;
            reload();
            if (now - warnedNanos >= WARN_NANOS) {
                warnedNanos = now;
                warnBeforeTheEnd();
            }
        }
        return files;
    }

    private void reload() {
        // Before the files are read, so that a change while they are read is seen next time.
        List<String> present = versions();
        boolean hasChanged = !present.equals(versions);
        if (!hasChanged && !files.needsRenewal(wallTime.get())) {
            lastFailure = "";
            return;
        }
        try {
            files = LoadedFiles.read(options, node, wallTime.get());
            versions = present;
            lastFailure = "";
            KeyIds before = keyIds;
            keyIds = keyIdsOf(files);
            if (hasChanged) {
                LOG.info(
                        "TLS files have changed: {}; new connections use {}",
                        keyIds.changeSince(before),
                        ownCertificate(files));
                warnBeforeTheEnd();
            }
        } catch (TlsFileException e) {
            // Most often the key is still to be replaced. The next look tries again.
            if (!lastFailure.equals(e.getMessage())) {
                lastFailure = e.getMessage();
                LOG.warn("changed TLS files can't be used, so new connections use the earlier ones: {}", lastFailure);
            }
        }
    }

    private static String ownCertificate(LoadedFiles files) {
        return files.own()
                .map(own -> CertificateCheck.name(own) + ", valid until " + CertificateDates.lastDay(own))
                .orElse("the new authorities");
    }

    private void warnBeforeTheEnd() {
        for (ChainInUse.Link link : files.expiring().toList()) {
            if (files.isSelfIssued() && files.isOwn(link)) {
                LOG.warn("this process {}", notRenewed(link));
            } else {
                LOG.warn("{}: replace the file; no restart is needed", link.expiry());
            }
        }
    }

    private List<String> versions() {
        return Stream.of(options.certificate(), options.key(), Optional.of(options.authority()))
                .flatMap(Optional::stream)
                .map(TlsFileContent::version)
                .toList();
    }
}
