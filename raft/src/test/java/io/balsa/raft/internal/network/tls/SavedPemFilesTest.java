package io.balsa.raft.internal.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates and keys as editors save them, and as {@code cat} joins them. */
class SavedPemFilesTest {
    private static String saved(String pem) {
        return "\ufeff\r\n" + pem.replace("\n", " \r\n\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aChainAndItsKeyAreReadWhole(String charsetName, @TempDir Path directory) throws IOException {
        Charset charset = Charset.forName(charsetName);
        Instant end = Instant.parse("2040-01-01T00:00:00Z");
        CertificateAuthority authority = CertificateAuthority.create("ca", Instant.EPOCH, end);
        CertificateAuthority.Issued client = authority.issueForClient("shop", Instant.EPOCH, end);
        String root = authority.own().certificate();
        Path chain = Files.writeString(
                directory.resolve("chain.pem"), saved(client.certificate()) + "\ufeff" + root.strip() + root, charset);
        Path key = Files.writeString(directory.resolve("key.pem"), saved(client.key()), charset);

        List<X509Certificate> certificates = PemFiles.certificates(chain);

        assertThat(certificates).hasSize(3);
        assertThat(PemFiles.key(key, certificates.get(0).getPublicKey(), chain).getAlgorithm())
                .isEqualTo(certificates.get(0).getPublicKey().getAlgorithm());
    }
}
