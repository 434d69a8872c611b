package io.balsa.raft.internal.network.peer;

import static io.balsa.raft.internal.network.Patience.await;
import static io.balsa.raft.internal.network.tls.TestCertificates.NEXT_YEAR;
import static io.balsa.raft.internal.network.tls.TestCertificates.YESTERDAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.WarningGrace;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Which nodes connect to each other by TLS, and what the log says about the others. */
@Timeout(TestTimeouts.TEST_SECONDS)
class TlsNodesTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    @TempDir
    private Path folder;

    private final List<NettyTransport> open = new ArrayList<>();
    private final NetworkThreads threads = NetworkThreads.ofNode("tls-test");
    private final CapturedWarnings warnings = new CapturedWarnings();
    private final RecordingReceiver received = new RecordingReceiver();
    private final AtomicLong logNanos = new AtomicLong();
    private TestCertificates certificates;

    @BeforeEach
    void makeCertificates() {
        certificates = TestCertificates.create(folder, "authority of the cluster");
    }

    @AfterEach
    void endAll() {
        open.forEach(NettyTransport::close);
        threads.close();
        warnings.close();
    }

    /** Starts nodes A and B, and lets A connect to B. */
    private void connect(String clusterOfB, Optional<TlsOptions> optionsOfA, Optional<TlsOptions> optionsOfB) {
        NettyTransport b = start(clusterOfB, B, optionsOfB);
        NettyTransport a = start("test", A, optionsOfA);
        a.setPeer(B, new HostAndPort("127.0.0.1", b.port()));
    }

    private NettyTransport start(String cluster, NodeId id, Optional<TlsOptions> options) {
        NettyTransport transport = new NettyTransport(
                NodeIdentity.ofThisRun(cluster, id, NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", 0),
                Map.of(id, new HostAndPort("127.0.0.1", 0)),
                TransportLimits.DEFAULT,
                KnownPeers.inMemory(),
                ProtocolVersions.CURRENT,
                Tls.open(options),
                threads,
                false,
                logNanos::get);
        open.add(transport);
        transport.start(received);
        return transport;
    }

    private void awaitWarning(String... parts) {
        await().untilAsserted(() -> assertThat(warnings.messages())
                .anySatisfy(message -> assertThat(message).contains(parts)));
        assertThat(received.messages).isEmpty();
    }

    @Test
    void nodesOfOneAuthorityExchangeMessages() {
        connect("test", Optional.of(certificates.node("a")), Optional.of(certificates.node("b")));
        Message message = new Message.RequestVoteResponse(A, B, 3, true);
        await().until(() -> {
            open.get(1).send(message);
            open.get(1).flush();
            return received.messages.contains(message);
        });
    }

    @Test
    @Tag("case-90")
    void theHandshakeStillRefusesAnotherCluster() {
        connect("elsewhere", Optional.of(certificates.node("a")), Optional.of(certificates.node("b")));
        awaitWarning("can't connect to node b", "this is cluster 'elsewhere', not 'test'");
    }

    @Test
    @Tag("case-89")
    void aNodeWithoutTlsLearnsTheWayOut() {
        connect("test", Optional.empty(), Optional.of(certificates.node("b")));
        awaitWarning("can't connect to node b", "this port takes only TLS: add the section tls");
    }

    @Test
    @Tag("case-89")
    void aNodeWithTlsDoesNotFallBackToPlainText() {
        connect("test", Optional.of(certificates.node("a")), Optional.empty());
        awaitWarning("TLS, which this port does not take");
        // To the side with TLS, it first looks like a node that stops.
        await().until(() ->
                open.get(1).obstacle(B).filter(why -> why.attempts() > 1).isPresent());
        logNanos.addAndGet(WarningGrace.NANOS);
        awaitWarning("can't connect to node b", "does its configuration have the section tls?");
    }

    @Test
    @Tag("case-89")
    void theCertificateMustBeForTheAddressOfTheNode() {
        connect(
                "test",
                Optional.of(certificates.node("a")),
                Optional.of(certificates.node("b", "b.example", YESTERDAY, NEXT_YEAR)));
        awaitWarning("can't connect to node b", "'CN=b' is for b.example, and not for 127.0.0.1");
    }

    @Test
    void aClientsCertificateDoesNotMakeANode() {
        connect(
                "test",
                Optional.of(certificates.client("a")),
                Optional.of(certificates.node("b").withAnonymousClients()));
        awaitWarning("closed a connection of 127.0.0.1 to the peer port", "'CN=a' is one for clients");
    }

    @Test
    @Tag("case-89")
    void aNodeOfAnotherAuthorityIsNamed() throws Exception {
        TestCertificates others =
                TestCertificates.create(Files.createDirectory(folder.resolve("o")), "foreign authority");
        connect("test", Optional.of(certificates.node("a")), Optional.of(others.node("b")));
        awaitWarning("can't connect to node b", "'CN=b' is signed by 'CN=foreign authority'");
    }
}
