package io.balsa.raft.internal.network.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.wire.FrameBatch;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A client's connection to a server, which shares its thread's batch of frames with others. */
class ServerConnectionTest {
    @Test
    void aClosedConnectionLeavesNoFramesForTheNextOne() {
        try (NetworkThreads threads = NetworkThreads.create("test", 1)) {
            ServerDialer dialer = new ServerDialer(
                    HostAndPort.parse("127.0.0.1:1"),
                    ClientCluster.named("test"),
                    Hello.getDefaultInstance(),
                    Optional.empty(),
                    ServiceConnectionLimits.DEFAULT,
                    ProtocolVersions.CURRENT,
                    Tls.NONE,
                    threads);
            // It never connects, and so has no events.
            ServerConnection connection = new ServerConnection(dialer, null, false);
            connection.ping(0);
            assertThat(FrameBatch.ofThread().size()).isPositive();

            connection.close();
            assertThat(FrameBatch.ofThread().size()).isZero();
        }
    }

    @Test
    void aHandshakeGetsTwiceTheTimeAfterOneHasTimedOut() throws IOException {
        long patientMillis = TestTimeouts.DEFAULT.toMillis();
        ServiceConnectionLimits limits =
                new ServiceConnectionLimits(1 << 20, patientMillis, patientMillis, 20, patientMillis, 0);
        try (ServerSocket mute = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                NettyRaftService client =
                        new NettyRaftService(new HostAndPort("127.0.0.1", mute.getLocalPort()), "", limits)) {
            for (int millis : new int[] {20, 40, 40}) {
                assertThat(client.submit(new ClientRequest.Status()).join())
                        .asString()
                        .contains("no answer to the handshake within " + millis + " ms");
            }
        }
    }
}
