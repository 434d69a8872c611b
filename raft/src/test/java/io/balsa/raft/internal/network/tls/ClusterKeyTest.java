package io.balsa.raft.internal.network.tls;

import static io.balsa.raft.internal.network.tls.TestCertificates.NEXT_YEAR;
import static io.balsa.raft.internal.network.tls.TestCertificates.YESTERDAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.tls.TlsFileException;
import io.balsa.raft.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of a cluster key, and the certificates that Balsa issues. */
class ClusterKeyTest {
    @TempDir
    private Path folder;

    private final String key = ClusterKey.create();

    private Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "key", ".pem"), text);
    }

    private TlsContext node(String text) throws IOException {
        return TlsContext.ofNode(TlsOptions.clusterKey(file(text)), "n1", List.of("balsa_1", "10.0.0.7", ""));
    }

    private TlsContext client(String text) throws IOException {
        return TlsContext.open(TlsOptions.clusterKey(file(text)));
    }

    private String clientFile(String ofKey) throws IOException {
        return ClusterKey.read(file(ofKey)).issueForClient("shop", Optional.empty());
    }

    private static Optional<PeerCertificate> connect(TlsContext client, TlsContext node) throws SSLException {
        SSLEngine accepted = node.accepting(false);
        HandshakeInMemory.between(client.dialing("any.example"), accepted);
        return node.certificateOf(accepted.getSession());
    }

    @Test
    void onlyTheWholeKeyMakesANode() throws IOException {
        String publicPart = ClusterKey.read(file(key)).publicPart();
        assertThat(publicPart).doesNotContain("PRIVATE");
        assertThat(connect(client(key), node(key)).orElseThrow().isOfNode(Set.of()))
                .isTrue();
        PeerCertificate shop = connect(client(clientFile(key)), node(key)).orElseThrow();
        assertThat(shop.commonName()).contains("shop");
        assertThat(shop.isOfNode(Set.of("shop"))).isFalse();
        assertThat(connect(client(publicPart), node(key))).isEmpty();
        assertThatThrownBy(() -> node(publicPart)).hasMessageContaining("only the public part");
        assertThatThrownBy(() -> node(clientFile(key))).hasMessageContaining("a client's file");
        assertThatThrownBy(() -> connect(client(key), client(clientFile(key)))).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> node(ClusterKey.create() + publicPart)).hasMessageContaining("only whole keys");
    }

    @Test
    void otherProgramsFindTheNodesAddresses() throws IOException {
        assertThat(connect(node(key), node(key)).orElseThrow().names())
                .contains("n1", ClusterKey.NODE_NAME, "balsa_1", "10.0.0.7", "localhost", "127.0.0.1");
    }

    @Test
    void neighboringStepsOfARotationConnect() throws IOException {
        String next = ClusterKey.create();
        List<String> steps = List.of(key, key + next, next + key, next);
        for (int i = 1; i < steps.size(); i++) {
            assertThat(connect(node(steps.get(i - 1)), node(steps.get(i)))).isPresent();
            assertThat(connect(node(steps.get(i)), node(steps.get(i - 1)))).isPresent();
            assertThat(connect(client(clientFile(next + key)), node(steps.get(i))))
                    .isPresent();
        }
        assertThatThrownBy(() -> connect(node(key + next), node(next))).isInstanceOf(SSLException.class);
    }

    @Test
    void aNodeRenewsItsCertificateLongBeforeItExpires() throws IOException {
        Instant now = Instant.now();
        LoadedFiles loaded = LoadedFiles.read(TlsOptions.clusterKey(file(key)), Optional.empty(), now);
        assertThat(loaded.needsRenewal(now.plus(Duration.ofDays(100)))).isFalse();
        assertThat(loaded.needsRenewal(now.plus(Duration.ofDays(130)))).isTrue();
        assertThat(loaded.needsRenewal(now.minus(Duration.ofDays(2)))).isTrue();
        assertThat(node(key).ownCertificateRemains().map(Duration::toDays)).contains(364L);
    }

    @Test
    @Tag("slow")
    void theExpiryFollowsACertificateThatCannotBeRenewed() throws IOException {
        Path file = file(key);
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now().minus(Duration.ofDays(350)));
        TlsContext node = new TlsContext(TlsOptions.clusterKey(file), Optional.empty(), now::get);
        Files.delete(file);
        now.set(Instant.now());

        await().until(() -> node.endsSoon() && node.failure().isPresent());
        assertThat(node.ownCertificateRemains().map(Duration::toDays)).contains(14L);
        assertThat(node.expiringIssuer().orElseThrow())
                .contains("can't renew its certificate", "restore the cluster key in " + file);

        Files.writeString(file, key);
        await().until(() -> !node.endsSoon());
        assertThat(node.ownCertificateRemains().map(Duration::toDays)).contains(364L);
        assertThat(node.expiringIssuer()).isEmpty();
    }

    @Test
    void aDamagedKeyIsReadOrRejectedWithoutBeingQuoted() throws IOException {
        Random random = new Random(1);
        String secret =
                key.substring(key.indexOf("PRIVATE KEY")).lines().toList().get(1);
        for (int i = 0; i < 100; i++) {
            int at = random.nextInt(key.length());
            String damaged = key.substring(0, at) + (i % 2 == 0 ? "" : "A" + key.substring(at + 1));
            try {
                assertThat(ClusterKey.read(file(damaged)).publicPart()).startsWith("-----BEGIN CERTIFICATE");
            } catch (TlsFileException e) {
                assertThat(e).hasMessageNotContaining(secret);
            }
        }
        assertThatThrownBy(() -> TlsOptions.clusterKey(Path.of("-----BEGIN secret")))
                .hasMessageNotContaining("secret");
    }

    @Test
    void aKeyMayFollowItsCertificate() throws IOException {
        Path both = file("Bag Attributes\n" + key + "subject=next\n" + ClusterKey.create());
        assertThat(PemFiles.certificates(both)).hasSize(2);
        assertThat(CertificateAuthority.open(both, both).own().certificate())
                .isEqualTo(ClusterKey.read(file(key)).publicPart());
    }

    @Test
    void aCertificateNamesItsIssuersIdentifierAndDoesNotOutliveIt() throws IOException {
        KeyPair pair = CertificateAuthority.newKey();
        byte[] name = CertificateAuthority.commonName("of another tool");
        byte[] id = {1, 2, 3, 4};
        byte[] extensions = Der.sequence(
                Der.sequence(Der.identifier("2.5.29.19"), Der.octets(Der.sequence(Der.yes()))),
                Der.sequence(Der.identifier("2.5.29.14"), Der.octets(Der.octets(id))));
        Path both = file(CertificateAuthority.pem(
                        "CERTIFICATE",
                        CertificateAuthority.sign(
                                pair.getPrivate(), name, name, pair.getPublic(), extensions, YESTERDAY, NEXT_YEAR))
                + CertificateAuthority.pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        CertificateAuthority authority = CertificateAuthority.open(both, both);
        CertificateAuthority.Issued issued =
                authority.issueForNode("n1", List.of("Host.example."), YESTERDAY, NEXT_YEAR.plus(Duration.ofDays(9)));
        X509Certificate certificate = PemFiles.parse(issued.certificate());
        assertThat(certificate.getExtensionValue("2.5.29.35")).endsWith(id);
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(authority.notAfter());
        TlsContext node = TlsContext.open(TlsOptions.of(file(issued.certificate()), file(issued.key()), both));
        HandshakeInMemory.between(node.dialing("host.example."), node.accepting(true));
    }

    @ParameterizedTest
    @CsvSource({
        "host.example., true",
        "10.0.0.7, true",
        "fd00::7, true",
        "balsa_1, false",
        "999.1.1.1," + " false",
        "1.2.3, false",
        "a..b, false",
        "host:7201, false",
        "fd00:::7, false",
        "'', false"
    })
    void onlyHostsThatCanMatchGetACertificate(String host, boolean matches) {
        assertThat(CertificateHosts.problem(host).isEmpty()).isEqualTo(matches);
    }

    @Test
    void aSessionThatSkippedTheCheckIsCheckedAfterItsHandshake() throws IOException {
        TestCertificates certificates = TestCertificates.create(folder, "ca");
        TlsOptions own = certificates.node("n1");
        TlsOptions expired = certificates.node("app", "app.example", YESTERDAY, YESTERDAY.plusSeconds(60));
        // This handshake checks as little as one that resumes a session.
        SSLEngine unchecked = TlsContext.open(own.withAnonymousClients()).accepting(false);
        HandshakeInMemory.between(TlsContext.open(expired).dialing("127.0.0.1"), unchecked);
        TlsContext node = TlsContext.open(own);
        assertThat(node.certificateOf(unchecked.getSession())).isEmpty();
        assertThatThrownBy(() -> node.checkResumed(unchecked.getSession(), false))
                .hasMessageContaining("expired on");
    }
}
