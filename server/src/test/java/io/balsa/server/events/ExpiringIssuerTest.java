package io.balsa.server.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.network.tls.CertificateAuthority;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
        Path authority = Files.writeString(folder.resolve("ca.pem"), ca.own().certificate());
        Path caKey = Files.writeString(folder.resolve("ca-key.pem"), ca.own().key());
        Path certificate = folder.resolve("n1.pem");
        Path key = folder.resolve("key.pem");
        // Balsa issues nothing that outlives its CA, but other tools do.
        Host.requireCommand("openssl");
        List<String> command =
                new ArrayList<>(List.of(("openssl req -x509 -days 365 -subj /CN=n1 -newkey rsa:2048 -nodes"
                                + " -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:false")
                        .split(" ")));
        Map.of("-CA", authority, "-CAkey", caKey, "-out", certificate, "-keyout", key)
                .forEach((option, file) -> command.addAll(List.of(option, file.toString())));
        Host.Result issued = Host.run(command);
        assertThat(certificate).as("%s", issued).isNotEmptyFile();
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
