package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.network.tls.CertificateAuthority;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.config.LoggingConfig;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.server.support.PemTls;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The port of a node whose other ports need client certificates. */
class HttpTlsTest {
    private static final Api API = new Api(List.of(
            new Api.Shown("/v1/page", Inputs.NONE, (shown, client, request) -> Page.json(Map.of())),
            new Api.Served("GET", "/v1/value", false, Inputs.NONE, (client, request) -> client.keyValues()
                    .putAsync("k", new byte[0])
                    .thenApply(revision -> Page.json(Map.of())))));

    private static final BlockingQueue<ClientIdentity> SEEN = new LinkedBlockingQueue<>();

    private static Path certificates;
    private static TlsOptions tls;
    private static CoordinationNode node;
    private static Monitoring encrypted;
    private static Monitoring plain;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        certificates = directory.resolve("certificates");
        Cli.run("certificates", "create", "--directory", certificates.toString(), "n1")
                .succeeded();
        tls = TlsOptions.of(
                certificates.resolve("n1.pem"),
                certificates.resolve("n1-key.pem"),
                certificates.resolve("authority.pem"));
        node = OneNode.builder().tls(tls).start();
        node.awaitReady(JarProcess.PATIENCE);
        encrypted = open(directory, true, tls);
        plain = open(directory, false, tls);
    }

    private static Monitoring open(Path directory, boolean usesTls, TlsOptions tls) {
        Monitoring port = Monitoring.open(
                new MonitoringConfig(
                        List.of(new HostAndPort("127.0.0.1", 0)),
                        Duration.ofSeconds(1),
                        usesTls,
                        LoggingConfig.defaults(),
                        Optional.empty()),
                directory,
                API,
                Optional.of(tls));
        port.show(node, new Users(client -> {
            SEEN.add(client);
            return CoordinationNodeAccess.running(node).user(client);
        }));
        return port;
    }

    @AfterAll
    static void stopTheNode() {
        encrypted.close();
        plain.close();
        node.close();
    }

    private static HttpResponse<String> get(String certificate, String path) {
        return get(encrypted, certificate, path);
    }

    private static HttpResponse<String> get(Monitoring port, String certificate, String path) {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(PemTls.of(certificates, certificate))
                .build();
        HttpApiClient api =
                new HttpApiClient(client, "https://" + port.addresses().get(0));
        return api.exchange(api.request("GET", path, ""), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aClientIsTheUserOfItsCertificate() throws InterruptedException {
        SEEN.clear();
        assertThat(get("client", "/v1/value").statusCode()).isEqualTo(200);
        assertThat(SEEN.take().certificateName()).contains("client");
    }

    /** In this mode the handshake accepts each certificate. */
    @Test
    void aCertificateOfAnotherAuthorityIsNoUserWhereClientsNeedNone(@TempDir Path directory) throws Exception {
        // A client sends a certificate only if its authority has the right name.
        String name = PemTls.certificate(certificates.resolve("authority.pem"))
                .getSubjectX500Principal()
                .getName()
                .substring("CN=".length());
        Instant now = Instant.now();
        CertificateAuthority.Issued foreign = CertificateAuthority.create(name, now, now.plusSeconds(3600))
                .issueForClient("foreign", now, now.plusSeconds(3600));
        Files.writeString(certificates.resolve("foreign.pem"), foreign.certificate());
        Files.writeString(certificates.resolve("foreign-key.pem"), foreign.key());
        try (Monitoring port = open(directory, true, tls.withAnonymousClients())) {
            SEEN.clear();
            assertThat(get(port, "foreign", "/v1/value").statusCode()).isEqualTo(200);
            assertThat(SEEN.take().certificateName()).isEmpty();
            assertThat(get(port, "client", "/v1/value").statusCode()).isEqualTo(200);
            assertThat(SEEN.take().certificateName()).contains("client");
        }
    }

    @Test
    void onlyProbesNeedNoCertificate() {
        assertThat(get("", "/livez").statusCode()).isEqualTo(200);
        // A busy node is not always ready within the time of a probe.
        await().atMost(JarProcess.PATIENCE).until(() -> get("", "/readyz").statusCode() == 200);
        assertThat(get("", "/metrics").body()).contains("this port needs a client certificate");
        assertThat(get("", "/v1/value").statusCode()).isEqualTo(401);
    }

    @Test
    void plainTextGetsOnlyProbesFromAPortForHttps() {
        HttpApiClient client = HttpApiClient.of(encrypted.addresses().get(0));
        assertThat(client.exchange(client.request("GET", "/livez", ""), HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
        assertThat(List.of("/metrics", "/", "/v1/page", "/v1/value"))
                .allSatisfy(path ->
                        assertThat((String) client.get(path).get("error")).endsWith("begin the address with https://"));
    }

    @Test
    void aCertificateNeedsNoCommonName() throws Exception {
        Instant now = Instant.now();
        // A blank common name counts as none.
        CertificateAuthority.Issued nameless = CertificateAuthority.open(
                        certificates.resolve("authority.pem"), certificates.resolve("authority-key.pem"))
                .issueForClient(" ", now, now.plusSeconds(3600));
        Files.writeString(certificates.resolve("nameless.pem"), nameless.certificate());
        Files.writeString(certificates.resolve("nameless-key.pem"), nameless.key());
        try (Monitoring port = open(certificates, true, tls)) {
            SEEN.clear();
            assertThat(get(port, "nameless", "/v1/value").statusCode()).isEqualTo(200);
            assertThat(SEEN.take().certificateName()).isEmpty();
        }
    }

    @Test
    void aProxyOnLoopbackGetsListsButNoValuesInPlainText() {
        HttpApiClient client = HttpApiClient.of(plain.addresses().get(0));
        assertThat(client.get("/v1/page").status()).isEqualTo(200);
        assertThat(client.get("/v1/value").json()).containsEntry("code", "needs_tls");
    }
}
