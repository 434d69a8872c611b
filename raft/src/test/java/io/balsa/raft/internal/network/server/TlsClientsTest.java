package io.balsa.raft.internal.network.server;

import static io.balsa.raft.internal.network.Patience.await;
import static io.balsa.raft.internal.network.tls.TestCertificates.NEXT_YEAR;
import static io.balsa.raft.internal.network.tls.TestCertificates.YESTERDAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.testrules.TestSeeds;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which clients a port with TLS serves, and what the others are told. */
@Timeout(TestTimeouts.TEST_SECONDS)
class TlsClientsTest {
    private static final ClientRequest REQUEST = new ClientRequest.Propose(new byte[] {7});
    private static final Optional<TlsOptions> PLAIN = Optional.empty();

    @TempDir
    private Path folder;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final NetworkThreads threads = NetworkThreads.ofNode("tls-test");
    private final CapturedWarnings warnings = new CapturedWarnings();
    private TestCertificates certificates;

    @BeforeEach
    void makeCertificates() {
        certificates = TestCertificates.create(folder, "authority of the cluster");
    }

    @AfterEach
    void endAll() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
        threads.close();
        warnings.close();
    }

    private int serve(Optional<TlsOptions> options) {
        NettyServiceServer server = new NettyServiceServer(
                NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", 0),
                FakeService.echo(),
                Patience.SERVER_LIMITS,
                Tls.open(options));
        open.add(server);
        return server.port();
    }

    private ClientResponse ask(int port, Optional<TlsOptions> options) throws Exception {
        try (NettyRaftService client = new NettyRaftService(
                new HostAndPort("127.0.0.1", port), "", Patience.CLIENT_LIMITS, Tls.open(options), threads)) {
            return client.submit(REQUEST).get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** The reason for which a request was certainly not applied. */
    private String refusal(int port, Optional<TlsOptions> options) throws Exception {
        ClientResponse response = ask(port, options);
        assertThat(response).isInstanceOf(ClientResponse.Unavailable.class);
        return ((ClientResponse.Unavailable) response).reason();
    }

    private void awaitWarning(String... parts) {
        await().untilAsserted(() -> assertThat(warnings.messages())
                .anySatisfy(message -> assertThat(message).contains(parts)));
    }

    @Test
    void aClientWithACertificateIsServed() throws Exception {
        int port = serve(Optional.of(certificates.node("n1")));
        assertThat(ask(port, Optional.of(certificates.client("app")))).isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    void aClientWithoutACertificateIsServedOnlyIfTheNodeAllowsIt() throws Exception {
        Optional<TlsOptions> client = Optional.of(TlsOptions.trusting(certificates.authorityFile()));
        TlsOptions node = certificates.node("n1");
        assertThat(ask(serve(Optional.of(node.withAnonymousClients())), client))
                .isInstanceOf(ClientResponse.Applied.class);
        assertThat(refusal(serve(Optional.of(node)), client))
                .contains("takes only clients with a certificate", "--tls-certificate");
        awaitWarning("to the client port", "has no certificate");
    }

    @Test
    @Tag("case-89")
    void neitherSideFallsBackToPlainText() throws Exception {
        Optional<TlsOptions> client = Optional.of(certificates.client("app"));
        assertThat(refusal(serve(Optional.of(certificates.node("n1"))), PLAIN))
                .contains("takes only TLS", "--tls-authority");
        assertThat(refusal(serve(PLAIN), client)).contains("does its configuration have the section tls?");
        awaitWarning("TLS, which this port does not take");
    }

    @Test
    @Tag("case-89")
    void aServerOfAnotherAuthorityIsNamed() throws Exception {
        TestCertificates others =
                TestCertificates.create(Files.createDirectory(folder.resolve("o")), "foreign authority");
        int port = serve(Optional.of(others.node("n9")));
        assertThat(refusal(port, Optional.of(certificates.client("app"))))
                .contains("the certificate 'CN=n9'", "'CN=foreign authority'", "'CN=authority of the cluster'");
    }

    @Test
    @Tag("case-89")
    void aClientOfAnotherAuthorityIsNamedInTheLogOfTheServer() throws Exception {
        TestCertificates others =
                TestCertificates.create(Files.createDirectory(folder.resolve("o")), "foreign authority");
        TlsOptions foreign = others.client("guest");
        int port = serve(Optional.of(certificates.node("n1")));
        TlsOptions client =
                TlsOptions.of(foreign.certificate().get(), foreign.key().get(), certificates.authorityFile());
        assertThat(refusal(port, Optional.of(client)))
                .contains("it refuses the certificate 'CN=guest'", "'CN=foreign authority'");
        awaitWarning("the certificate 'CN=guest' is signed by 'CN=foreign authority'");
    }

    @Test
    @Tag("case-89")
    void aServerWhoseCertificateIsForAnotherHostIsRefused() throws Exception {
        int port = serve(Optional.of(certificates.node("n1", "n1.example", YESTERDAY, NEXT_YEAR)));
        assertThat(refusal(port, Optional.of(certificates.client("app"))))
                .contains("'CN=n1' is for n1.example, and not for 127.0.0.1");
    }

    @Test
    @Tag("case-89")
    void anExpiredCertificateIsNamedAndItsSuccessorIsUsedWithoutARestart() throws Exception {
        int port = serve(
                Optional.of(certificates.node("n1", "127.0.0.1", YESTERDAY.minus(Duration.ofDays(9)), YESTERDAY)));
        Optional<TlsOptions> client = Optional.of(certificates.client("app"));
        assertThat(refusal(port, client))
                .contains("'CN=n1' expired on " + YESTERDAY.toString().substring(0, 10));
        certificates.node("n1");
        await().until(() -> ask(port, client) instanceof ClientResponse.Applied);
    }

    @Test
    void filesThatDoNotFitTogetherLeaveTheEarlierOnesInUse() throws Exception {
        TlsOptions node = certificates.node("n1");
        Optional<TlsOptions> client = Optional.of(certificates.client("app"));
        int port = serve(Optional.of(node));
        Files.copy(client.get().key().get(), node.key().get(), StandardCopyOption.REPLACE_EXISTING);
        await().untilAsserted(() -> {
            assertThat(ask(port, client)).isInstanceOf(ClientResponse.Applied.class);
            assertThat(warnings.messages()).anySatisfy(message -> assertThat(message)
                    .contains("new connections use the earlier ones", "is not the private key of"));
        });
    }

    @Test
    void aNodeWhoseCertificateOthersWillRefuseIsWarnedWhenItStarts() throws IOException {
        TlsContext.open(certificates.node("n1")).checkOwn("127.0.0.1");
        assertThat(warnings.messages()).isEmpty();
        TlsContext.open(certificates.node("n1")).checkOwn("n1.example");
        TlsContext.open(certificates.client("n2")).checkOwn("127.0.0.1");
        TlsOptions expired = certificates.node("n3", "127.0.0.1", YESTERDAY.minus(Duration.ofDays(9)), YESTERDAY);
        TlsContext.open(expired).checkOwn("127.0.0.1");
        assertThat(warnings.messages())
                .filteredOn(message -> message.startsWith("other nodes will refuse this one: "))
                .satisfiesExactly(
                        host -> assertThat(host).contains("is for 127.0.0.1, and not for n1.example"),
                        client -> assertThat(client).contains("'CN=n2'"),
                        date -> assertThat(date).contains("'CN=n3' expired on "));
    }

    @Test
    @Tag("case-85")
    @Tag("random")
    void randomBytesInsteadOfTlsEndOnlyTheirConnection() throws Exception {
        long seed = TestSeeds.seed();
        System.out.println("randomBytesInsteadOfTlsEndOnlyTheirConnection: seed " + seed);
        Random random = new Random(seed);
        int port = serve(Optional.of(certificates.node("n1")));
        for (int i = 0; i < 200; i++) {
            byte[] bytes = new byte[1 + random.nextInt(2_000)];
            random.nextBytes(bytes);
            if (i % 2 == 0) {
                // The type of a record of TLS.
                bytes[0] = 0x16;
            }
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(bytes);
            }
        }
        assertThat(ask(port, Optional.of(certificates.client("app")))).isInstanceOf(ClientResponse.Applied.class);
        awaitWarning("it sent bytes that are not TLS");
        assertThat(warnings.messages())
                .allSatisfy(message -> assertThat(message).hasSizeLessThan(400));
    }

    @Test
    void aWrongFileIsNamed() throws IOException {
        Path missing = folder.resolve("missing.pem");
        Path empty = Files.createFile(folder.resolve("empty.pem"));
        TlsOptions right = certificates.client("app");
        assertThat(failure(TlsOptions.trusting(missing))).isEqualTo(missing + ": no such file");
        assertThat(failure(TlsOptions.trusting(empty))).startsWith(empty + ": has no certificate");
        assertThat(failure(TlsOptions.of(right.certificate().get(), empty, right.authority())))
                .startsWith(empty + ": has no private key");
        assertThat(failure(TlsOptions.of(
                        right.certificate().get(), certificates.node("n1").key().get(), right.authority())))
                .contains("n1-key.pem: is not the private key of the certificate in ");
    }

    private static String failure(TlsOptions options) {
        return catchThrowable(() -> Tls.open(Optional.of(options))).getMessage();
    }
}
