package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.RefusalLog;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.port.MemberMessages;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
            new RefusalLog(Log.of(OutboundPeerTest.class)),
            System::nanoTime);

    /** An earlier version ignores the probe's field, and the kernel of a dead or frozen process responds to nothing. */
    @ParameterizedTest
    @CsvSource({"true, true, 1", "true, false, 0", "false, true, 0"})
    void onlyAResponseAboutSlowFramesIsASignOfLife(boolean hasProbed, boolean isAboutSlowFrames, int expectedSigns) {
        NodeId peer = NodeId.of("b");
        List<NodeId> signs = new ArrayList<>();
        all.memberMessages().receive("test", new MemberMessages.Receiver() {
            @Override
            public void received(NodeId from, byte[] bytes) {}

            @Override
            public void connected(NodeId to) {}

            @Override
            public void disconnected(NodeId to) {}

            @Override
            public void signOfLife(NodeId from) {
                signs.add(from);
            }
        });
        OutboundPeer handler = new OutboundPeer(all, new PeerConnection(all, peer));
        EmbeddedChannel channel = new EmbeddedChannel(handler);
        if (hasProbed) {
            handler.probe(channel);
        }
        assertThat(signs).isEmpty();

        PeerFrame response = PeerFrame.newBuilder()
                .setKeepAlive(PeerFrame.KeepAlive.newBuilder().setSlowFrames(isAboutSlowFrames))
                .build();
        for (int i = 0; i < 2; i++) {
            channel.writeInbound(Frames.encode(channel.alloc(), response).skipBytes(FrameDecoder.LENGTH_BYTES));
        }

        assertThat(signs).isEqualTo(Collections.nCopies(expectedSigns, peer));
        channel.finishAndReleaseAll();
    }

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
