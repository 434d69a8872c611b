package io.balsa.raft.internal.network.peer;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.client.FaultyProxy;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.port.MemberMessages;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(TestTimeouts.TEST_SECONDS)
class NettyMemberMessagesTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final HostAndPort ANY_PORT = new HostAndPort("127.0.0.1", 0);

    private static final class Heard implements MemberMessages.Receiver {
        private final List<byte[]> messages = new CopyOnWriteArrayList<>();
        private final List<String> connections = new CopyOnWriteArrayList<>();

        @Override
        public void received(NodeId from, byte[] bytes) {
            messages.add(bytes);
        }

        @Override
        public void connected(NodeId to) {
            connections.add("+" + to);
        }

        @Override
        public void disconnected(NodeId to) {
            connections.add("-" + to);
        }
    }

    private static NettyTransport transport(NodeId node) {
        return new NettyTransport(
                NodeIdentity.ofThisRun("test", node, NodeIdentity.randomId(), ""),
                ANY_PORT,
                Map.of(),
                TransportLimits.DEFAULT);
    }

    @Test
    void carriesMessagesOfEachTopicInTheirOrder() {
        Heard atA = new Heard();
        Heard atB = new Heard();
        try (NettyTransport a = transport(A)) {
            NettyTransport b = transport(B);
            a.memberMessages().receive("maps", atA);
            b.memberMessages().receive("maps", atB);
            a.start(new RecordingReceiver());
            b.start(new RecordingReceiver());
            a.setPeer(B, new HostAndPort("127.0.0.1", b.port()));
            await().until(() -> atA.connections.equals(List.of("+b")));
            for (int i = 0; i < 1_000; i++) {
                byte[] bytes = new byte[i % 10 == 0 ? MemberMessages.MAX_BYTES : 4];
                ByteBuffer.wrap(bytes).putInt(i);
                assertThat(a.memberMessages().send("maps", B, bytes)).isTrue();
                a.memberMessages().send("another", B, bytes);
            }
            await().until(() -> atB.messages.size() == 1_000);
            assertThat(atB.messages.stream().map(bytes -> ByteBuffer.wrap(bytes).getInt()))
                    .containsExactlyElementsOf(IntStream.range(0, 1_000).boxed().toList());
            assertThatThrownBy(() -> a.memberMessages().send("maps", B, new byte[MemberMessages.MAX_BYTES + 1]))
                    .hasMessageContaining("at most 65536 are allowed");
            b.close();
            await().until(() -> atA.connections.equals(List.of("+b", "-b")));
            assertThat(a.memberMessages().send("maps", B, new byte[1])).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void aBacklogOfEntriesDoesNotStarveThem() throws IOException {
        int backlog = 28;
        RecordingReceiver ofRaft = new RecordingReceiver();
        Heard atA = new Heard();
        Heard atB = new Heard();
        try (NettyTransport a = transport(A);
                NettyTransport b = transport(B)) {
            a.memberMessages().receive("maps", atA);
            b.memberMessages().receive("maps", atB);
            a.start(new RecordingReceiver());
            b.start(ofRaft);
            try (FaultyProxy link = new FaultyProxy(ANY_PORT, b.port())) {
                link.limitTo(2_000_000);
                a.setPeer(B, link.address());
                await().until(() -> atA.connections.equals(List.of("+b")));
                List<LogEntry> entries = List.of(new LogEntry(1, 1, EntryType.COMMAND, 0, new byte[1_000_000]));
                for (int i = 0; i < backlog; i++) {
                    a.send(new Message.AppendEntries(A, B, 1, 0, 0, entries, 0, 0, 0));
                }
                await().until(() -> !ofRaft.messages.isEmpty());

                a.memberMessages().send("maps", B, new byte[1]);

                await().until(() -> !atB.messages.isEmpty());
                assertThat(ofRaft.messages).hasSizeLessThan(backlog);
            }
        }
    }

    /** It closes a connection on which it meets a message that it does not know. */
    @Test
    void sendsNothingToAnOlderVersionAndNamesIt() throws Exception {
        Heard atA = new Heard();
        try (NettyTransport a = transport(A);
                ServerSocket older = new ServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            a.memberMessages().receive("maps", atA);
            a.start(new RecordingReceiver());
            a.setPeer(B, new HostAndPort("127.0.0.1", older.getLocalPort()));
            try (RawConnection connection = new RawConnection(older.accept())) {
                connection.readFrame(Hello.parser());
                connection.writeFrame(HelloReply.newBuilder()
                        .setVerdict(HelloReply.Verdict.WELCOME)
                        .setVersion(ProtocolVersions.CURRENT.max())
                        .setClusterId("test")
                        .setNodeId("b")
                        .setStoreId(ByteString.copyFrom(NodeIdentity.randomId()))
                        .build());
                await().until(() -> a.memberMessages().tooOld().contains(B));
                assertThat(a.memberMessages().send("maps", B, new byte[1])).isFalse();
                assertThat(atA.connections).isEmpty();
                for (int i = 0; i < 2; i++) {
                    assertThat(connection.readFrame(PeerFrame.parser()).hasKeepAlive())
                            .isTrue();
                }
            }
        }
    }
}
