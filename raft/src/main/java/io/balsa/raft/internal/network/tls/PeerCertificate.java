package io.balsa.raft.internal.network.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * The valid certificate that a client has shown. An authority of this process has signed it.
 *
 * @param commonName the common name of its subject; empty if it has none, or several
 * @param mayBeOfNode whether it is valid for servers. That alone makes no node, since many CAs issue all certificates
 *     so
 * @param isOfCluster whether the cluster key has signed it, or its subject is that of this node's own certificate, and
 *     not empty
 * @param names its common name, host names and IP addresses
 * @param ownNames those of this node's own certificate
 */
public record PeerCertificate(
        Optional<String> commonName,
        boolean mayBeOfNode,
        boolean isOfCluster,
        Set<String> names,
        Set<String> ownNames) {
    static PeerCertificate of(X509Certificate certificate, boolean isOfCluster, Optional<X509Certificate> own) {
        try {
            return new PeerCertificate(
                    commonName(certificate.getSubjectX500Principal()),
                    CertificateCheck.mayBeOfNode(certificate),
                    isOfCluster,
                    namesOf(certificate),
                    own.isPresent() ? namesOf(own.get()) : Set.of());
        } catch (CertificateParsingException e) {
            throw new IllegalStateException("the certificate was checked before, and can't be read now", e);
        }
    }

    private static Set<String> namesOf(X509Certificate certificate) throws CertificateParsingException {
        return Stream.concat(
                        commonName(certificate.getSubjectX500Principal()).stream(),
                        CertificateHosts.of(certificate).stream())
                .map(CertificateHosts::canonical)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Whether it is the certificate of a node: it is valid for servers, and has a node's name.
     *
     * @param nodeNames the IDs and hosts of the members, and the configured names
     */
    public boolean isOfNode(Collection<String> nodeNames) {
        return mayBeOfNode && (isOfCluster || nodeNames.stream().anyMatch(this::isFor));
    }

    /**
     * A wildcard stands for the first label of a host name only if this node's own certificate has it too, since a
     * company's CA also issues wildcards to web servers. Otherwise it must be among the names itself.
     */
    private boolean isFor(String nodeName) {
        String name = CertificateHosts.canonical(nodeName);
        int dot = name.indexOf('.');
        String wildcard = dot > 0 ? "*" + name.substring(dot) : name;
        return names.contains(name) || (names.contains(wildcard) && ownNames.contains(wildcard));
    }

    /** A text with control characters could forge lines of a log, so it is no name. */
    static Optional<String> commonName(X500Principal subject) {
        List<String> names;
        try {
            names = new LdapName(subject.getName(X500Principal.RFC2253))
                    .getRdns().stream()
                            .filter(part -> part.size() == 1 && part.getType().equalsIgnoreCase("CN"))
                            .map(Rdn::getValue)
                            .filter(String.class::isInstance)
                            .map(String.class::cast)
                            .toList();
        } catch (InvalidNameException e) {
            return Optional.empty();
        }
        return names.size() == 1
                        && !names.get(0).isBlank()
                        && names.get(0).chars().noneMatch(Character::isISOControl)
                ? Optional.of(names.get(0))
                : Optional.empty();
    }
}
