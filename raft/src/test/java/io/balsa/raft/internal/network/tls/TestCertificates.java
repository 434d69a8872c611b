package io.balsa.raft.internal.network.tls;

import io.balsa.raft.tls.TlsOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** An authority with a folder of PEM files, for tests. */
@SuppressWarnings("TimeInStaticInitializer") // Tests take less than a day.
public final class TestCertificates {
    public static final Instant YESTERDAY = Instant.now().minus(Duration.ofDays(1));
    public static final Instant NEXT_YEAR = Instant.now().plus(Duration.ofDays(365));

    private final Path folder;
    private final CertificateAuthority authority;

    private TestCertificates(Path folder, CertificateAuthority authority) {
        this.folder = folder;
        this.authority = authority;
    }

    /**
     * Creates an authority.
     *
     * @param name of the authority, and of its file
     */
    public static TestCertificates create(Path folder, String name) {
        CertificateAuthority authority = CertificateAuthority.create(name, YESTERDAY, NEXT_YEAR);
        replace(folder.resolve("authority.pem"), authority.own().certificate());
        return new TestCertificates(folder, authority);
    }

    public Path authorityFile() {
        return folder.resolve("authority.pem");
    }

    /** A certificate of a node for 127.0.0.1, which is valid today. */
    public TlsOptions node(String id) {
        return node(id, "127.0.0.1", YESTERDAY, NEXT_YEAR);
    }

    /** Writes the certificate of a node, also over an earlier one. */
    public TlsOptions node(String id, String host, Instant notBefore, Instant notAfter) {
        return write(id, authority.issueForNode(id, List.of(host), notBefore, notAfter));
    }

    public TlsOptions client(String name) {
        return write(name, authority.issueForClient(name, YESTERDAY, NEXT_YEAR));
    }

    private TlsOptions write(String name, CertificateAuthority.Issued issued) {
        Path certificate = folder.resolve(name + ".pem");
        Path key = folder.resolve(name + "-key.pem");
        replace(key, issued.key());
        replace(certificate, issued.certificate());
        return TlsOptions.of(certificate, key, authorityFile());
    }

    /** Replaces a file in one step, as tools for certificates do. */
    private static void replace(Path file, String text) {
        try {
            Path next = Files.createTempFile(file.getParent(), "next", ".pem");
            Files.writeString(next, text);
            Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
