package io.balsa.raft.internal.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which certificate of a node's files decides the expiry. Each is written SUBJECT/ISSUER/DAYS, and a star marks another key under the same name. */
class ChainExpiryTest {
    private final Map<String, KeyPair> keys = new HashMap<>();

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            nothing is due        | n1/mid/365 mid/root/100           | root/root/900              | 100 |      |
            the own one           | n1/mid/5 mid/root/9               | root/root/900              |   5 |      |
            an intermediate       | n1/mid/365 mid/root/5             | root/root/900              |   5 | mid  | own.pem ends
            the root              | n1/mid/365 mid/root/9             | root/root/5                |   5 | root | ca.pem ends
            an expired root       | n1/root/365                       | root/root/-3               |  -2 | root | ca.pem expired
            a trusted issuer      | n1/mid/365                        | mid/root/5                 |   5 | mid  | ca.pem ends
            its root              | n1/mid/365                        | mid/root/900 root/root/5   |   5 | root | ca.pem ends
            a needless extra      | n1/root/365 old/old/5             | root/root/900              |   5 | old  | own.pem ends
            out of order          | n1/b/365 a/root/900 b/a/900       | root/root/5                |   5 | root | ca.pem ends
            an unused CA          | n1/root/365                       | old/old/5 root/root/900    | 365 |      |
            an unused namesake    | n1/root/365                       | ca*/ca*/5 root/ca/900      | 365 |      |
            a namesake is no help | n1/ca/365                         | ca*/ca*/900 ca/ca/5        |   5 | ca   | ca.pem ends
            a renewed root        | n1/root/365                       | root/root/5 root/root/900  | 365 |      |
            a cross-signed root   | n1/root/365 root/old/900          | old/old/5 root/root/900    | 365 |      |
            a cycle               | n1/a/365                          | a/b/900 b/a/900            | 365 |      |
            self-signed           | n1/n1/5                           | n1/n1/900                  |   5 |      |
            """)
    void theEarliestExpiryInUseCounts(
            String name, String presented, String trusted, long days, String issuer, String where) throws IOException {
        TlsContext context = TlsContext.open(TlsOptions.of(
                write("own.pem", presented),
                Files.writeString(
                        folder.resolve("key.pem"),
                        CertificateAuthority.pem(
                                "PRIVATE KEY", key("n1").getPrivate().getEncoded())),
                write("ca.pem", trusted)));

        assertThat(context.ownCertificateRemains().map(Duration::toDays)).contains(days);
        assertThat(context.endsSoon()).isEqualTo(days < 30);
        Optional<String> named = context.expiringIssuer();
        if (issuer == null) {
            assertThat(named).isEmpty();
        } else {
            assertThat(named.orElseThrow()).contains("'CN=" + issuer + "'", where);
        }
    }

    private Path write(String file, String certificates) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String certificate : certificates.split(" ", -1)) {
            String[] fields = certificate.split("/", -1);
            text.append(CertificateAuthority.pem(
                    "CERTIFICATE",
                    CertificateAuthority.sign(
                            key(fields[1]).getPrivate(),
                            CertificateAuthority.commonName(fields[1].replace("*", "")),
                            CertificateAuthority.commonName(fields[0].replace("*", "")),
                            key(fields[0]).getPublic(),
                            Der.sequence(
                                    Der.sequence(Der.identifier("2.5.29.19"), Der.octets(Der.sequence(Der.yes())))),
                            Instant.now().minus(Duration.ofDays(365)),
                            Instant.now()
                                    .plus(Duration.ofDays(Long.parseLong(fields[2]))
                                            .plusHours(12)))));
        }
        return Files.writeString(folder.resolve(file), text);
    }

    private KeyPair key(String name) {
        return keys.computeIfAbsent(name, any -> CertificateAuthority.newKey());
    }
}
