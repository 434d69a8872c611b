package io.balsa.raft.internal.network.tls;

import io.balsa.raft.tls.TlsFileException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * A small certificate authority for one cluster. It signs certificates for nodes and clients by ECDSA with the curve P-256. The JDK signs
 * certificates only by its command {@code keytool}, so this class encodes them itself (RFC 5280).
 */
public final class CertificateAuthority {
    private static final byte[] ECDSA_WITH_SHA_256 = Der.sequence(Der.identifier("1.2.840.10045.4.3.2"));
    private static final byte[] SERVERS = Der.identifier("1.3.6.1.5.5.7.3.1");
    private static final byte[] CLIENTS = Der.identifier("1.3.6.1.5.5.7.3.2");
    private static final int BYTES_IN_LINE = 48;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Bits of the extension for the usage of a key, and the number of unused bits behind them. */
    private static final byte[] SIGNS_CERTIFICATES = Der.bits(1, new byte[] {0x06});

    private static final byte[] SIGNS_HANDSHAKES = Der.bits(7, new byte[] {(byte) 0x80});

    private static final String SUBJECT_KEY_IDENTIFIER = "2.5.29.14";

    private final X509Certificate certificate;
    private final PrivateKey key;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key) {
        this.certificate = certificate;
        this.key = key;
    }

    /** A certificate and its private key, both as the text of a PEM file. */
    public record Issued(String certificate, String key) {}

    /**
     * Makes a new authority with a key of its own.
     *
     * @param name is shown in messages; each authority should have another one
     */
    public static CertificateAuthority create(String name, Instant notBefore, Instant notAfter) {
        KeyPair pair = newKey();
        byte[] subject = commonName(name);
        byte[] extensions = Der.sequence(
                extension("2.5.29.19", true, Der.sequence(Der.yes(), Der.integer(BigInteger.ZERO))),
                extension("2.5.29.15", true, SIGNS_CERTIFICATES),
                extension(SUBJECT_KEY_IDENTIFIER, false, Der.octets(keyId(pair.getPublic()))));
        byte[] certificate =
                sign(pair.getPrivate(), subject, subject, pair.getPublic(), extensions, notBefore, notAfter);
        return new CertificateAuthority(PemFiles.parse(pem("CERTIFICATE", certificate)), pair.getPrivate());
    }

    /**
     * Reads an earlier authority from its files.
     *
     * @throws TlsFileException if they can't be used
     */
    public static CertificateAuthority open(Path certificateFile, Path keyFile) {
        X509Certificate certificate = PemFiles.certificates(certificateFile).get(0);
        PrivateKey key = PemFiles.key(keyFile, certificate.getPublicKey(), certificateFile);
        return of(certificate, certificateFile, key, keyFile);
    }

    /** @throws TlsFileException if the certificate and its key can't sign */
    static CertificateAuthority of(X509Certificate certificate, Path certificateFile, PrivateKey key, Path keyFile) {
        if (!key.getAlgorithm().equals("EC")) {
            throw PemFiles.unusable(keyFile, "is not a key for ECDSA, which Balsa signs with", null);
        }
        if (certificate.getBasicConstraints() < 0) {
            throw PemFiles.unusable(certificateFile, "is not the certificate of an authority", null);
        }
        if (CertificateDates.remaining(certificate).isNegative()) {
            throw PemFiles.unusable(
                    certificateFile,
                    "expired on " + CertificateDates.lastDay(certificate) + "; create a new one",
                    null);
        }
        return new CertificateAuthority(certificate, key);
    }

    /** The certificate and the private key of the authority. */
    public Issued own() {
        return new Issued(pem(certificate), pem("PRIVATE KEY", key.getEncoded()));
    }

    /** When the authority expires. No certificate that it issues is valid for longer. */
    public Instant notAfter() {
        return CertificateDates.notAfter(certificate);
    }

    /**
     * Makes the certificate of a node, which it uses as a server and as a client.
     *
     * @param hosts the host names and IP addresses by which other nodes and clients reach it
     */
    public Issued issueForNode(String id, List<String> hosts, Instant notBefore, Instant notAfter) {
        byte[][] names = hosts.stream().map(CertificateAuthority::host).toArray(byte[][]::new);
        List<byte[]> extensions = new ArrayList<>(List.of(
                extension("2.5.29.37", false, Der.sequence(SERVERS, CLIENTS)),
                extension("2.5.29.17", false, Der.sequence(names))));
        return issue(id, extensions, notBefore, notAfter);
    }

    /** Makes the certificate of a client, which nodes do not accept as one of a node. */
    public Issued issueForClient(String clientName, Instant notBefore, Instant notAfter) {
        List<byte[]> extensions = new ArrayList<>(List.of(extension("2.5.29.37", false, Der.sequence(CLIENTS))));
        return issue(clientName, extensions, notBefore, notAfter);
    }

    private Issued issue(String subject, List<byte[]> extensions, Instant notBefore, Instant notAfter) {
        KeyPair pair = newKey();
        extensions.add(extension("2.5.29.15", true, SIGNS_HANDSHAKES));
        // Verifiers find the issuer by the identifier in its certificate, which each tool computes in its own way.
        byte[] wrappedId = certificate.getExtensionValue(SUBJECT_KEY_IDENTIFIER);
        byte[] issuerId = wrappedId == null ? keyId(certificate.getPublicKey()) : Der.content(Der.content(wrappedId));
        extensions.add(extension("2.5.29.35", false, Der.sequence(Der.tagged(0, false, issuerId))));
        byte[] signed = sign(
                key,
                certificate.getSubjectX500Principal().getEncoded(),
                commonName(subject),
                pair.getPublic(),
                Der.sequence(extensions.toArray(byte[][]::new)),
                notBefore,
                notAfter.isAfter(notAfter()) ? notAfter() : notAfter);
        return new Issued(
                pem("CERTIFICATE", signed), pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
    }

    static byte[] sign(
            PrivateKey signer,
            byte[] issuer,
            byte[] subject,
            PublicKey subjectKey,
            byte[] extensions,
            Instant notBefore,
            Instant notAfter) {
        byte[] content = Der.sequence(
                Der.tagged(0, true, Der.integer(BigInteger.TWO)), // Version 3.
                Der.integer(new BigInteger(127, RANDOM).add(BigInteger.ONE)), // The serial number.
                ECDSA_WITH_SHA_256,
                issuer,
                Der.sequence(Der.time(notBefore), Der.time(notAfter)),
                subject,
                subjectKey.getEncoded(),
                Der.tagged(3, true, extensions));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(signer);
            signature.update(content);
            return Der.sequence(content, ECDSA_WITH_SHA_256, Der.bits(0, signature.sign()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK can't sign by ECDSA", e);
        }
    }

    static KeyPair newKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK has no keys with the curve P-256", e);
        }
    }

    private static byte[] keyId(PublicKey key) {
        try {
            // Any unique value may be used; 20 bytes are usual.
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
            return Arrays.copyOf(hash, 20);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK has no SHA-256", e);
        }
    }

    static byte[] commonName(String name) {
        return Der.sequence(Der.set(Der.sequence(Der.identifier("2.5.4.3"), Der.text(name))));
    }

    private static byte[] extension(String identifier, boolean isCritical, byte[] value) {
        return isCritical
                ? Der.sequence(Der.identifier(identifier), Der.yes(), Der.octets(value))
                : Der.sequence(Der.identifier(identifier), Der.octets(value));
    }

    /** One name of the extension with the hosts of a server. */
    static byte[] host(String host) {
        return CertificateHosts.encode(host)
                .orElseThrow(() -> new IllegalArgumentException("'" + host + "' is not a host name or IP address"));
    }

    static String pem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was parsed can't be encoded", e);
        }
    }

    static String pem(String type, byte[] content) {
        String lines =
                Base64.getMimeEncoder(BYTES_IN_LINE * 4 / 3, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
    }
}
