package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.testrules.TestTimeouts;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Apart from {@link TlsClientsTest}, which also runs with security providers that delegate no work. */
@Timeout(TestTimeouts.TEST_SECONDS)
class TlsThreadTest {
    /** Far more than an idle thread allocates. */
    private static final long HANDSHAKE_BYTES = 20_000;

    private final ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void aHandshakeIsComputedOnItsOwnThreadWhichEndsWithThePort(@TempDir Path folder) {
        TestCertificates certificates = TestCertificates.create(folder, "CA");
        Thread forTls;
        try (NetworkThreads threads = NetworkThreads.create("client", 1);
                NettyServiceServer server = new NettyServiceServer(
                        NodeIdentity.ofThisRun("test", NodeId.of("watched"), NodeIdentity.randomId(), ""),
                        new HostAndPort("127.0.0.1", 0),
                        FakeService.echo(),
                        Patience.SERVER_LIMITS,
                        Tls.open(Optional.of(certificates.node("watched"))));
                NettyRaftService client = new NettyRaftService(
                        new HostAndPort("127.0.0.1", server.port()),
                        "",
                        Patience.CLIENT_LIMITS,
                        Tls.open(Optional.of(certificates.client("app"))),
                        threads)) {
            forTls = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith("balsa-network-watched-tls"))
                    .findAny()
                    .orElseThrow();
            long idleBytes = memory.getThreadAllocatedBytes(forTls.threadId());

            assertThat(client.submit(new ClientRequest.Propose(new byte[] {7})).join())
                    .isInstanceOf(ClientResponse.Applied.class);

            assertThat(memory.getThreadAllocatedBytes(forTls.threadId()) - idleBytes)
                    .isGreaterThan(HANDSHAKE_BYTES);
        }
        assertThat(forTls.isAlive()).isFalse();
    }
}
