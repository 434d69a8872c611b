package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.tls.CertificateAuthority;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A CA expires long before the certificate that it has issued. */
@Tag("slow")
class ExpiringIssuerTest {
    @Test
    void healthNamesTheCaAndNotTheCertificateOfTheNode(@TempDir Path folder) throws IOException {
        Instant now = Instant.now();
        Duration year = Duration.ofDays(365);
        CertificateAuthority ca = CertificateAuthority.create("old", now.minus(year), now.plus(Duration.ofDays(5)));
        CertificateAuthority.Issued issued =
                ca.issueForNode("n1", List.of("127.0.0.1"), now.minus(year), now.plus(year));
        Path shortLived = Files.writeString(folder.resolve("short.pem"), issued.certificate());
        Path certificate = folder.resolve("n1.pem");
        Path key = Files.writeString(folder.resolve("key.pem"), issued.key());
        Path authority = Files.writeString(folder.resolve("ca.pem"), ca.own().certificate());
        // Balsa issues nothing that outlives its CA, but other tools do.
        Host.requireCommand("openssl");
        Host.Result extended = Host.run(List.of(
                "openssl",
                "x509",
                "-days",
                "365",
                "-set_serial",
                "2",
                "-in",
                shortLived.toString(),
                "-out",
                certificate.toString(),
                "-CA",
                authority.toString(),
                "-CAkey",
                Files.writeString(folder.resolve("ca-key.pem"), ca.own().key()).toString()));
        assertThat(certificate).as("%s", extended).isNotEmptyFile();
        try (CoordinationNode node = OneNode.builder()
                .tls(TlsOptions.of(certificate, key, authority))
                .start()) {
            assertThat(node.status().certificate().orElseThrow().remaining().toDays())
                    .isEqualTo(4);
            await().untilAsserted(() -> assertThat(Cli.runAt(
                                    node.clientAddress(),
                                    "health",
                                    "--tls-ca=" + authority,
                                    "--tls-cert=" + certificate,
                                    "--tls-key=" + key)
                            .succeeded())
                    .containsOnlyOnce("the certificate 'CN=old' in " + authority + " ends on")
                    .doesNotContain("the certificate of node"));
        }
    }
}
