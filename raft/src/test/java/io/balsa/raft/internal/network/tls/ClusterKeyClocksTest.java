package io.balsa.raft.internal.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster key needs no synchronized clocks. {@code SecurityProvidersTest} demands the same of other providers. */
class ClusterKeyClocksTest {
    @TempDir
    private Path folder;

    private Path key;

    @BeforeEach
    void createKey() throws IOException {
        key = file(ClusterKey.create());
    }

    private Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "key", ".pem"), text);
    }

    private static Instant inHours(int hours) {
        return Instant.now().plus(Duration.ofHours(hours));
    }

    private static TlsContext node(Path ofKey, int hoursAhead) {
        return new TlsContext(
                TlsOptions.clusterKey(ofKey),
                Optional.of(new LoadedFiles.Subject("n1", List.of())),
                () -> inHours(hoursAhead));
    }

    private TlsContext client(int fromHours, int untilHours) throws IOException {
        CertificateAuthority.Issued issued =
                CertificateAuthority.open(key, key).issueForClient("shop", inHours(fromHours), inHours(untilHours));
        return TlsContext.open(TlsOptions.clusterKey(
                file(issued.certificate() + issued.key() + ClusterKey.read(key).publicPart())));
    }

    private static PeerCertificate connect(TlsContext from, TlsContext to, boolean onlyNodes) throws SSLException {
        SSLEngine accepted = to.accepting(onlyNodes);
        HandshakeInMemory.between(from.dialing("any.example"), accepted);
        return to.certificateOf(accepted.getSession()).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {25, -25, 20_000, -20_000})
    void aNodeWithAWrongClockServesNodesAndClients(int hoursAhead) throws IOException {
        TlsContext wrong = node(key, hoursAhead);
        TlsContext right = node(key, 0);
        assertThat(connect(wrong, right, true).isOfNode(Set.of())).isTrue();
        assertThat(connect(right, wrong, true).isOfNode(Set.of())).isTrue();
        assertThat(connect(client(-1, 1), wrong, false).commonName()).contains("shop");
    }

    @Test
    void aKeyAndAClientsFileMayBeNewerThanTheNodesClock() throws IOException {
        CertificateAuthority.Issued future = CertificateAuthority.create("future", inHours(25), inHours(100_000))
                .own();
        key = file(future.certificate() + future.key());
        assertThat(connect(node(key, 0), node(key, 0), true).isOfNode(Set.of())).isTrue();
        assertThat(connect(client(25, 50), node(key, 0), false).isOfNode(Set.of("shop")))
                .isFalse();
    }

    @Test
    void aClientsFileExpiresAndMakesNoNode() {
        assertThatThrownBy(() -> connect(client(-2, -1), node(key, 0), false))
                .hasStackTraceContaining("'CN=shop' expired on");
        assertThatThrownBy(() -> connect(client(-1, 1), node(key, 0), true))
                .hasStackTraceContaining("is one for clients");
    }

    @Test
    void anotherKeyIsNamedWhateverTheClocksSay() throws IOException {
        TlsContext foreign = node(file(ClusterKey.create()), 25);
        assertThatThrownBy(() -> connect(node(key, 0), foreign, true)).hasStackTraceContaining("no authority in");
    }

    @Test
    void theNodesNameSkipsNoDatesWithYourOwnCa() {
        TestCertificates certificates = TestCertificates.create(folder, "ca");
        TlsContext node = TlsContext.open(certificates.node("n1", "any.example", inHours(-1), inHours(1)));
        TlsContext early = TlsContext.open(certificates.node("n2", ClusterKey.NODE_NAME, inHours(1), inHours(2)));
        assertThatThrownBy(() -> connect(early, node, true))
                .hasStackTraceContaining("the clock of the machine that issued the certificate");
    }
}
