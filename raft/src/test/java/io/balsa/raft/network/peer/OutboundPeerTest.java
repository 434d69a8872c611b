package io.balsa.raft.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.adapter.NodeIdentity;
import io.balsa.raft.adapter.TransportLimits;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.logging.Log;
import io.balsa.raft.network.connection.NetworkThreads;
import io.balsa.raft.network.connection.RefusalLog;
import io.balsa.raft.network.connection.Tls;
import io.balsa.raft.network.wire.FrameDecoder;
import io.balsa.raft.network.wire.Frames;
import io.balsa.raft.network.wire.ProtocolVersions;
import io.balsa.raft.proto.PeerFrame;
import io.balsa.raft.storage.metadata.KnownPeers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OutboundPeerTest {
    private static final NodeId SELF = NodeId.of("a");

    @AutoClose
    private final NetworkThreads threads = NetworkThreads.create("outbound-test", 1);

    private final PeerConnections all = new PeerConnections(
            NodeIdentity.ofThisRun("test", SELF, NodeIdentity.randomId(), ""),
            new HostAndPort("127.0.0.1", 0),
            Map.of(),
            TransportLimits.DEFAULT,
            KnownPeers.inMemory(),
            ProtocolVersions.CURRENT,
            threads,
            new GroupTable(SELF),
            Tls.NONE,
            new RefusalLog(Log.of(OutboundPeerTest.class)));

    /** Otherwise a connection that is in full use for longer than the idle timeout would be closed as silent. */
    @Test
    void keepAlivesAreSentWhileManyBytesWait() throws Exception {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        assertThat(channel.isWritable()).isFalse();
        channel.pipeline().addLast(new OutboundPeer(all, new PeerConnection(all, NodeId.of("b"))));
        channel.runScheduledPendingTasks();
        ByteBuf frame = channel.readOutbound();
        assertThat(Frames.decode(PeerFrame.parser(), frame.skipBytes(FrameDecoder.LENGTH_BYTES))
                        .hasKeepAlive())
                .isTrue();
        frame.release();
        channel.finishAndReleaseAll();
    }
}
