package io.balsa.raft.internal.network.tls;

import io.balsa.raft.tls.TlsFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of one of the three files of a cluster key:
 *
 * <ul>
 *   <li>the whole key: the certificate of a private CA, and its private key;
 *   <li>the public part: only that certificate;
 *   <li>a client's file: a certificate that the CA has signed, its private key, and the public part.
 * </ul>
 *
 * <p>During a rotation, a file has several CAs. All are trusted, and the first one signs. Immutable.
 */
public final class ClusterKey {
    /**
     * Each node's certificate has this name, and only a holder of the key can issue one. The domain is reserved for
     * private use.
     */
    public static final String NODE_NAME = "node.balsa.internal";

    /** The names by which a node is reached on its own machine. */
    public static final List<String> THIS_MACHINE = List.of("localhost", "127.0.0.1", "::1");

    /** A key is replaced when it may have leaked, and never because of a date. */
    private static final Duration KEY_LIFE = Duration.ofDays(36_500);

    /** Browsers reject certificates that are valid for much longer. */
    private static final Duration NODE_LIFE = Duration.ofDays(365);

    /** The clocks of other machines may be behind. */
    private static final Duration SKEW = Duration.ofDays(1);

    private final Path file;
    private final List<X509Certificate> authorities;
    private final Optional<CertificateAuthority> signer;
    private final Optional<OwnCertificate> client;

    private ClusterKey(
            Path file,
            List<X509Certificate> authorities,
            Optional<CertificateAuthority> signer,
            Optional<OwnCertificate> client) {
        this.file = file;
        this.authorities = authorities;
        this.signer = signer;
        this.client = client;
    }

    /** The text of a new key. */
    public static String create() {
        // Messages about a foreign certificate name both keys, so each has another name.
        String name = "Balsa cluster key " + UUID.randomUUID().toString().substring(0, 8);
        Instant now = CertificateDates.wallTime();
        CertificateAuthority.Issued own = CertificateAuthority.create(name, now.minus(SKEW), now.plus(KEY_LIFE))
                .own();
        return own.certificate() + own.key();
    }

    /**
     * Reads a file.
     *
     * @throws TlsFileException if the file is none of the three
     */
    public static ClusterKey read(Path file) {
        String text = PemFiles.read(file);
        if (!text.contains("CERTIFICATE-----")) {
            throw notAKey(file);
        }
        List<X509Certificate> all = PemFiles.certificates(file, text);
        List<X509Certificate> authorities =
                all.stream().filter(each -> each.getBasicConstraints() >= 0).toList();
        if (authorities.isEmpty()) {
            throw notAKey(file);
        }
        Optional<OwnCertificate> client = all.stream()
                .filter(each -> !authorities.contains(each))
                .findFirst()
                .map(own -> new OwnCertificate(List.of(own), PemFiles.key(file, text, own.getPublicKey(), file)));
        if (client.isPresent() || !PemFiles.hasKey(text)) {
            return new ClusterKey(file, authorities, Optional.empty(), client);
        }
        // A public part among the keys would make the nodes of another cluster nodes of this one.
        List<PrivateKey> keys =
                authorities.stream().map(each -> privateKeyOf(each, file, text)).toList();
        return new ClusterKey(
                file,
                authorities,
                Optional.of(CertificateAuthority.of(authorities.get(0), file, keys.get(0), file)),
                Optional.empty());
    }

    private static TlsFileException notAKey(Path file) {
        return PemFiles.unusable(
                file,
                "is no cluster key; expected a file from balsa key create, balsa key public or balsa key client",
                null);
    }

    private static PrivateKey privateKeyOf(X509Certificate authority, Path file, String text) {
        try {
            return PemFiles.key(file, text, authority.getPublicKey(), file);
        } catch (TlsFileException e) {
            throw PemFiles.unusable(
                    file,
                    "has no usable private key for " + CertificateCheck.name(authority)
                            + "; a cluster key may hold only whole keys, as balsa key create writes them",
                    e);
        }
    }

    /** The text of the public part. */
    public String publicPart() {
        return authorities.stream().map(CertificateAuthority::pem).collect(Collectors.joining());
    }

    /**
     * The text of a new file for a client.
     *
     * @param life empty for that of the key
     * @throws TlsFileException if this is not the whole key
     */
    public String issueForClient(String name, Optional<Duration> life) {
        Instant now = CertificateDates.wallTime();
        CertificateAuthority.Issued issued =
                signer().issueForClient(name, now.minus(SKEW), now.plus(life.orElse(KEY_LIFE)));
        return issued.certificate() + issued.key() + publicPart();
    }

    /** @param hosts those that no certificate can hold are left out, since only other programs than Balsa check them */
    OwnCertificate issueForNode(String id, Collection<String> hosts, Instant now) {
        List<String> names = Stream.of(List.of(NODE_NAME), hosts, THIS_MACHINE)
                .flatMap(Collection::stream)
                .map(CertificateHosts::canonical)
                .filter(host -> CertificateHosts.encode(host).isPresent())
                .distinct()
                .toList();
        CertificateAuthority.Issued issued = signer().issueForNode(id, names, now.minus(SKEW), now.plus(NODE_LIFE));
        X509Certificate own = PemFiles.parse(issued.certificate());
        return new OwnCertificate(List.of(own), PemFiles.key(file, issued.key(), own.getPublicKey(), file));
    }

    private CertificateAuthority signer() {
        return signer.orElseThrow(() -> PemFiles.unusable(
                file,
                "is " + (client.isPresent() ? "a client's file" : "only the public part of a cluster key")
                        + "; this needs the whole key, as balsa key create writes it",
                null));
    }

    boolean isWhole() {
        return signer.isPresent();
    }

    List<X509Certificate> authorities() {
        return authorities;
    }

    /** Empty unless this is a client's file. */
    Optional<OwnCertificate> client() {
        return client;
    }
}
