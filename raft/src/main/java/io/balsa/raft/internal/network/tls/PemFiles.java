package io.balsa.raft.internal.network.tls;

import io.balsa.raft.internal.base.logging.SecretPaths;
import io.balsa.raft.tls.TlsFileException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads certificates and private keys from PEM files. Each failure says how to mend the file.
 */
public final class PemFiles {
    private static final int MAX_BYTES = 1 << 20;
    private static final String CERTIFICATE = "-----BEGIN CERTIFICATE-----";
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN ([A-Z ]*)PRIVATE KEY-----(.*?)-----END \\1PRIVATE KEY-----", Pattern.DOTALL);

    /** Kinds of keys that {@link #general} wraps. */
    private static final Set<String> OF_ONE_ALGORITHM = Set.of("RSA ", "EC ");

    private PemFiles() {}

    /** The failure for a file that was read, but can't serve its purpose. The cause may be null. */
    public static TlsFileException unusable(Path file, String problem, Throwable cause) {
        return new TlsFileException(file, problem, cause);
    }

    /** All certificates of a file, in its order. There is at least one. */
    public static List<X509Certificate> certificates(Path file) {
        return certificates(file, read(file));
    }

    /** Ignores keys and other text between the certificates (RFC 7468, section 2). */
    public static List<X509Certificate> certificates(Path file, String text) {
        List<X509Certificate> certificates = new ArrayList<>();
        for (int begin = text.indexOf(CERTIFICATE); begin >= 0; begin = text.indexOf(CERTIFICATE, begin + 1)) {
            try {
                certificates.add(parse(text.substring(begin)));
            } catch (IllegalArgumentException e) {
                throw unusable(file, "has a damaged certificate: " + e.getMessage(), e);
            }
        }
        if (certificates.isEmpty()) {
            throw unusable(file, "has no certificate; expected a PEM file with a line '" + CERTIFICATE + "'", null);
        }
        return List.copyOf(certificates);
    }

    /**
     * Parses the first certificate of a text.
     *
     * @throws IllegalArgumentException if the text does not begin with one
     */
    public static X509Certificate parse(String text) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1)));
        } catch (CertificateException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** The private key of a file, which must belong to a certificate. */
    public static PrivateKey key(Path file, PublicKey publicKey, Path certificateFile) {
        return key(file, read(file), publicKey, certificateFile);
    }

    /** Also true of a key that was cut off. */
    public static boolean hasKey(String text) {
        return text.contains("PRIVATE KEY-----");
    }

    /** The one of the private keys in a file's text that belongs to a certificate. */
    public static PrivateKey key(Path file, String text, PublicKey publicKey, Path certificateFile) {
        TlsFileException failure = unusable(
                file, "has no private key; expected a PEM file with a line '-----BEGIN PRIVATE KEY-----'", null);
        for (Matcher matcher = KEY.matcher(text); matcher.find(); ) {
            try {
                return key(file, matcher, publicKey, certificateFile);
            } catch (TlsFileException other) {
                failure = other;
            }
        }
        throw failure;
    }

    private static PrivateKey key(Path file, Matcher matcher, PublicKey publicKey, Path certificateFile) {
        // Keys with a form of their own have headers for the password.
        if (matcher.group(1).equals("ENCRYPTED ") || matcher.group(2).contains("ENCRYPTED")) {
            throw unusable(
                    file,
                    "its key has a password, which Balsa can't ask for; remove it with openssl pkey -in " + file
                            + " -out NEW_FILE, and let only the user of this process read the new file",
                    null);
        }
        boolean isGeneral = matcher.group(1).isEmpty();
        if (!isGeneral && !OF_ONE_ALGORITHM.contains(matcher.group(1))) {
            throw unusable(
                    file,
                    "its key has the format of " + matcher.group(1).strip() + "; convert it with "
                            + (matcher.group(1).equals("OPENSSH ")
                                    ? "ssh-keygen -p -m PKCS8 -f " + file
                                    : "openssl pkcs8 -topk8 -nocrypt -in " + file + " -out NEW_FILE"),
                    null);
        }
        try {
            byte[] bytes = Base64.getMimeDecoder().decode(matcher.group(2));
            if (!isGeneral) {
                bytes = general(bytes, publicKey);
            }
            PrivateKey key =
                    KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(bytes));
            if (belongTogether(key, publicKey)) {
                return key;
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(file, notTheKeyOf(certificateFile) + ": " + e.getMessage(), e);
        }
        throw unusable(file, notTheKeyOf(certificateFile), null);
    }

    /**
     * Wraps the key of one algorithm (PKCS #1 for RSA, SEC 1 for elliptic curves) into the form for all of them (PKCS #8). This form also
     * names the algorithm and its curve, as the public key does.
     */
    private static byte[] general(byte[] key, PublicKey publicKey) {
        return Der.sequence(Der.integer(BigInteger.ZERO), Der.first(publicKey.getEncoded()), Der.octets(key));
    }

    private static String notTheKeyOf(Path certificateFile) {
        return "is not the private key of the certificate in " + certificateFile;
    }

    private static boolean belongTogether(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        String algorithm =
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> publicKey.getAlgorithm();
                };
        byte[] sample = {1, 2, 3};
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(sample);
        return signature.verify(signed);
    }

    public static String read(Path file) {
        byte[] content;
        try {
            content = TlsFileContent.read(file, MAX_BYTES);
        } catch (IOException e) {
            // The cause would quote the path too.
            throw SecretPaths.mayBeKey(file.toString())
                    ? new TlsFileException(SecretPaths.namesNoFile("the setting for the cluster key or a TLS file"))
                    : unusable(file, whyUnreadable(file, e), e);
        }
        if (content.length > MAX_BYTES) {
            throw unusable(file, "is larger than 1 MiB; is this the right file?", null);
        } else if (content.length == 0 && !Files.isRegularFile(file)) {
            throw unusable(file, "is empty; if it is a pipe, check the command that writes to it", null);
        }
        return normalized(content);
    }

    private static String whyUnreadable(Path file, IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file";
        } else if (failure instanceof AccessDeniedException) {
            return "may not be read by the user of this process" + owner(file);
        }
        return Files.isDirectory(file) ? "is a directory" : "can't be read: " + failure;
    }

    /**
     * The text without what editors add, and the JDK's parser rejects: blank lines, spaces around lines, and byte-order marks, of which a chain has
     * several if its files were concatenated. Windows PowerShell writes UTF-16.
     */
    private static String normalized(byte[] content) {
        String bytes = new String(content, StandardCharsets.ISO_8859_1);
        boolean isUtf16 = bytes.startsWith("\u00FF\u00FE") || bytes.startsWith("\u00FE\u00FF");
        return new String(content, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .replace("\uFEFF", "")
                .replace("----------BEGIN ", "-----\n-----BEGIN ")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String owner(Path file) {
        try {
            return ", because it belongs to '" + Files.getOwner(file) + "'; change its owner by chown";
        } catch (IOException | UnsupportedOperationException unknown) {
            return "";
        }
    }
}
