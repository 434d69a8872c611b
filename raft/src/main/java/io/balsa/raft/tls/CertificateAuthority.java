package io.balsa.raft.tls;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A small certificate authority for one cluster. It signs certificates for nodes and clients by ECDSA with the curve P-256. The JDK signs
 * certificates only by its command {@code keytool}, so this class encodes them itself (RFC 5280).
 */
public final class CertificateAuthority {
    private static final byte[] ECDSA_WITH_SHA_256 = Der.sequence(Der.identifier("1.2.840.10045.4.3.2"));
    private static final byte[] SERVERS = Der.identifier("1.3.6.1.5.5.7.3.1");
    private static final byte[] CLIENTS = Der.identifier("1.3.6.1.5.5.7.3.2");
    private static final Pattern IPV4_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final int BYTES_IN_LINE = 48;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Bits of the extension for the usage of a key, and the number of unused bits behind them. */
    private static final byte[] SIGNS_CERTIFICATES = Der.bits(1, new byte[] {0x06});

    private static final byte[] SIGNS_HANDSHAKES = Der.bits(7, new byte[] {(byte) 0x80});

    private final byte[] name;
    private final PublicKey publicKey;
    private final PrivateKey key;
    private final byte[] certificate;

    private CertificateAuthority(byte[] name, PublicKey publicKey, PrivateKey key, byte[] certificate) {
        this.name = name;
        this.publicKey = publicKey;
        this.key = key;
        this.certificate = certificate;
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
                extension("2.5.29.14", false, Der.octets(keyId(pair.getPublic()))));
        byte[] certificate =
                sign(pair.getPrivate(), subject, subject, pair.getPublic(), extensions, notBefore, notAfter);
        return new CertificateAuthority(subject, pair.getPublic(), pair.getPrivate(), certificate);
    }

    /**
     * Reads an earlier authority from its files.
     *
     * @throws TlsFileException if they can't be used
     */
    public static CertificateAuthority open(Path certificateFile, Path keyFile) {
        X509Certificate certificate = PemFiles.certificates(certificateFile).get(0);
        PrivateKey key = PemFiles.key(keyFile, certificate.getPublicKey(), certificateFile);
        if (!key.getAlgorithm().equals("EC")) {
            throw new TlsFileException(keyFile, "is not a key for ECDSA, which this command signs with", null);
        }
        if (certificate.getBasicConstraints() < 0) {
            throw new TlsFileException(certificateFile, "is not the certificate of an authority", null);
        }
        try {
            return new CertificateAuthority(
                    certificate.getSubjectX500Principal().getEncoded(),
                    certificate.getPublicKey(),
                    key,
                    certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(certificateFile, "can't be used: " + e, e);
        }
    }

    /** The certificate and the private key of the authority. */
    public Issued own() {
        return new Issued(pem("CERTIFICATE", certificate), pem("PRIVATE KEY", key.getEncoded()));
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
        extensions.add(extension("2.5.29.35", false, Der.sequence(Der.tagged(0, false, keyId(publicKey)))));
        byte[] signed = sign(
                key,
                name,
                commonName(subject),
                pair.getPublic(),
                Der.sequence(extensions.toArray(byte[][]::new)),
                notBefore,
                notAfter);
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
        if (host.contains(":") || IPV4_ADDRESS.matcher(host).matches()) {
            return Der.tagged(7, false, address(host));
        }
        return Der.tagged(2, false, host.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] address(String literal) {
        try {
            // Literals are not looked up.
            return InetAddress.getByName(literal).getAddress();
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("'" + literal + "' is not an IP address", e);
        }
    }

    static String pem(String type, byte[] content) {
        String lines =
                Base64.getMimeEncoder(BYTES_IN_LINE * 4 / 3, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + type + "-----\n" + lines + "\n-----END " + type + "-----\n";
    }
}
