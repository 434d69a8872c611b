package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.BadInputContract;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import java.io.IOException;
import java.util.Map;

class PeerPortBadInputTest extends BadInputContract {
    private final Map<String, byte[]> storeIds =
            Map.of("bystander", NodeIdentity.randomId(), "intruder", NodeIdentity.randomId());
    private NetworkThreads threads;
    private NettyTransport transport;

    @Override
    protected void startPort() {
        TransportLimits limits = new TransportLimits(
                MAX_FRAME_BYTES, 100, 1 << 20, 100, 1_000, HANDSHAKE_TIMEOUT_MILLIS, 60_000, 60_000, 60_000);
        NodeIdentity self = NodeIdentity.ofThisRun(CLUSTER, NodeId.of("self"), NodeIdentity.randomId(), "");
        threads = NetworkThreads.ofNode("self");
        // The peers have an address without a server, since this test only uses connections that they open.
        HostAndPort nowhere = new HostAndPort("127.0.0.1", 1);
        transport = new NettyTransport(
                self,
                new HostAndPort("127.0.0.1", 0),
                Map.of(NodeId.of("bystander"), nowhere, NodeId.of("intruder"), nowhere),
                limits,
                KnownPeers.inMemory(),
                ProtocolVersions.CURRENT,
                Tls.NONE,
                threads,
                true,
                System::nanoTime);
        transport.start(new RecordingReceiver());
    }

    @Override
    protected void stopPort() {
        transport.close();
    }

    @Override
    protected int port() {
        return transport.port();
    }

    @Override
    protected Hello.Builder goodHello(String who) {
        // The boot id stays, as after a broken connection.
        return RawConnection.peerHello(CLUSTER, who, storeIds.get(who), storeIds.get(who));
    }

    @Override
    protected Hello.Builder helloOfTheWrongKind() {
        return RawConnection.clientHello(CLUSTER);
    }

    @Override
    protected void exchange(RawConnection connection) throws IOException {
        connection.writeFrame(PeerFrame.newBuilder()
                .setKeepAlive(PeerFrame.KeepAlive.getDefaultInstance())
                .build());
        assertThat(connection.readFrame(PeerFrame.parser()).hasKeepAlive()).isTrue();
    }
}
