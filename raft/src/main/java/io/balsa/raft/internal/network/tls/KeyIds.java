package io.balsa.raft.internal.network.tls;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The IDs of the cluster keys or CAs in a file. An ID has eight digits, and is no secret. It only tells an operator's
 * keys apart, and decides nothing.
 *
 * @param trusted sorted, so that two nodes with the same keys show the same list
 * @param signing the key that signs the certificate of the file's holder; empty if it gets none
 */
public record KeyIds(List<String> trusted, Optional<String> signing) {
    /** A node without TLS. */
    public static final KeyIds NONE = new KeyIds(List.of(), Optional.empty());

    /** The errors of TLS quote this name, so its digits are the ID. */
    private static final Pattern NAME_OF_KEY = Pattern.compile("CN=Balsa cluster key ([0-9a-f]{8})");

    private static final int ID_BYTES = 4;

    /**
     * Reads a cluster key, its public part, a client's file, or a file of CAs.
     *
     * @throws io.balsa.raft.tls.TlsFileException if the file is none of them
     */
    public static KeyIds read(Path file) {
        ClusterKey key = ClusterKey.read(file);
        return of(
                key.authorities(),
                key.isWhole()
                        ? key.authorities().subList(0, 1)
                        : key.client().map(OwnCertificate::chain).orElse(List.of()));
    }

    /** @param chain the holder's own certificate, and any of its CAs */
    static KeyIds of(List<X509Certificate> authorities, List<X509Certificate> chain) {
        return new KeyIds(
                authorities.stream().map(KeyIds::idOf).distinct().sorted().toList(), issuerOf(chain, authorities));
    }

    /** The ID of the trusted CA of a valid chain. Signatures are costly, so they only decide among CAs of one name. */
    static Optional<String> issuerOf(List<X509Certificate> chain, List<X509Certificate> authorities) {
        for (X509Certificate certificate : chain) {
            List<X509Certificate> named = authorities.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
                    .toList();
            for (X509Certificate authority : named) {
                if (named.size() == 1 || CertificateCheck.isSignedBy(certificate, authority)) {
                    return Optional.of(idOf(authority));
                }
            }
        }
        return Optional.empty();
    }

    /** Another CA gets the beginning of the hash of its public key. */
    private static String idOf(X509Certificate authority) {
        Matcher name = NAME_OF_KEY.matcher(authority.getSubjectX500Principal().getName());
        if (name.matches()) {
            return name.group(1);
        }
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256")
                    .digest(authority.getPublicKey().getEncoded());
            return HexFormat.of().formatHex(hash, 0, ID_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JVM has SHA-256", e);
        }
    }

    /** Says what differs from the earlier keys, for the log. */
    String changeSince(KeyIds before) {
        return (trusted.equals(before.trusted)
                        ? "the trusted keys are still " + String.join(",", trusted)
                        : "the trusted keys are now " + String.join(",", trusted) + " instead of "
                                + String.join(",", before.trusted))
                + signing.map(key -> signing.equals(before.signing)
                                ? ", and " + key + " still signs"
                                : ", and " + key + " now signs instead of " + before.signing.orElse("none"))
                        .orElse("");
    }
}
