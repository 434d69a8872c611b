package io.balsa.cap.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.internal.gossip.EventualMapsAccess;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.MemberGossip;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.peer.NettyTransport;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.testrules.TestTimeouts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Maps over the connections that servers have for Raft. */
@Timeout(TestTimeouts.TEST_SECONDS)
class MemberGossipTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    private static NettyTransport transport(NodeId node) {
        NettyTransport transport = new NettyTransport(
                NodeIdentity.ofThisRun("test", node, NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", 0),
                Map.of(),
                TransportLimits.DEFAULT);
        transport.start(new Transport.Receiver() {
            @Override
            public boolean onMessage(Message message) {
                return true;
            }

            @Override
            public void onUnreachable(NodeId peer) {}
        });
        return transport;
    }

    private static EventualMaps maps(NettyTransport transport) {
        return EventualMapsAccess.over(new GossipDriver(
                new MemberGossip(transport.memberMessages(), "maps"),
                List.of(A, B),
                new Compression(Compression.Algorithm.LZ4, 0)));
    }

    @Test
    void aMapSpreadsOverTheConnectionsOfTheMembers() {
        try (NettyTransport a = transport(A);
                NettyTransport b = transport(B);
                EventualMaps atA = maps(a);
                EventualMaps atB = maps(b)) {
            EventualMap<String> one = atA.open("m", EventualMapOptions.of(ValueFormat.text()));
            for (int i = 0; i < 2_000; i++) {
                var unused = one.put("k" + i, "value ".repeat(100) + i);
            }
            one.put("last", "1").join();
            EventualMap<String> other = atB.open("m", EventualMapOptions.of(ValueFormat.text()));
            a.setPeer(B, new HostAndPort("127.0.0.1", b.port()));
            b.setPeer(A, new HostAndPort("127.0.0.1", a.port()));
            await().untilAsserted(() -> assertThat(other.local()).hasSize(2_001));
            other.put("back", "2", Copies.ALL).join();
            assertThat(one.local("back")).contains("2");
        }
    }
}
