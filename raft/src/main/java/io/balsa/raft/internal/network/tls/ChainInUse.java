package io.balsa.raft.internal.network.tls;

import io.balsa.raft.tls.TlsOptions;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the certificates that the identity of this process depends on: all that it presents, and their issuers up to the root. */
final class ChainInUse {
    /** A certificate, and the file that has it. */
    record Link(X509Certificate certificate, Path file) {
        String expiry() {
            return CertificateCheck.name(certificate) + " in " + file
                    + (CertificateDates.remaining(certificate).isNegative() ? " expired on " : " ends on ")
                    + CertificateDates.lastDay(certificate);
        }
    }

    private ChainInUse() {}

    /** The chain in the order of expiry. Peers check the dates of all {@code presented} certificates, even of those that they do not need. */
    static List<Link> of(TlsOptions options, List<X509Certificate> presented, List<X509Certificate> trusted) {
        Map<X509Certificate, Path> files = new LinkedHashMap<>();
        presented.forEach(
                certificate -> files.put(certificate, options.certificate().orElse(options.authority())));
        Set<X509Certificate> visited = new HashSet<>();
        Optional<X509Certificate> next = Optional.of(presented.get(0));
        // A root is its own issuer.
        while (next.isPresent() && visited.add(next.get())) {
            X509Certificate current = next.get();
            files.putIfAbsent(current, options.authority());
            next = issuerOf(current, trusted).or(() -> issuerOf(current, presented));
        }
        return files.keySet().stream()
                .sorted(Comparator.comparing(X509Certificate::getNotAfter))
                .map(certificate -> new Link(certificate, files.get(certificate)))
                .toList();
    }

    /** A CA that was renewed with the same key supersedes its earlier certificate. */
    private static Optional<X509Certificate> issuerOf(X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(issuer -> issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())
                        && CertificateCheck.isSignedBy(certificate, issuer))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }
}
