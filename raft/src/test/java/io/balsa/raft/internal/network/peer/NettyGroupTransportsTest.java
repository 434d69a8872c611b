package io.balsa.raft.internal.network.peer;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.proto.HelloReply.Verdict;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.transport.GroupTransports;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NettyGroupTransportsTest extends GroupTransportsContract {
    private static final TransportLimits LIMITS =
            new TransportLimits(4 << 20, 4096, 8L << 20, 100, 1_000, 1_000, 2_000, 1, 20);

    private final Map<NodeId, HostAndPort> addresses = new TreeMap<>(Map.of(
            A, new HostAndPort("127.0.0.1", LocalPorts.free()), B, new HostAndPort("127.0.0.1", LocalPorts.free())));
    private final Map<NodeId, byte[]> storeIds = Map.of(A, NodeIdentity.randomId(), B, NodeIdentity.randomId());

    @AutoClose
    final CapturedWarnings warnings = new CapturedWarnings();

    @Override
    protected NettyGroupTransports make(NodeId host) {
        return new NettyGroupTransports(
                NodeIdentity.ofThisRun("test", host, storeIds.get(host), host + ".example:1"),
                addresses.get(host),
                addresses,
                LIMITS,
                KnownPeers.inMemory());
    }

    @Override
    protected Optional<String> threadNameOf(NodeId host) {
        return Optional.of("balsa-network-" + host + "-");
    }

    private static Configuration without(NodeId removed, NodeId remaining) {
        return new Configuration(List.of(remaining), List.of(), List.of(), List.of(removed), Map.of());
    }

    @Test
    @Tag("slow")
    void aPeerIsRefusedWhenAllGroupsHaveRemovedIt() throws IOException {
        try (GroupTransports a = make(A)) {
            Transport one = a.of("one");
            Transport two = a.of("two");
            RecordingReceiver atOne = new RecordingReceiver();
            RecordingReceiver atTwo = new RecordingReceiver();
            one.start(atOne);
            two.start(atTwo);
            one.updateMembers(Configuration.of(List.of(A, B)));
            two.updateMembers(Configuration.of(List.of(A, B)));
            one.updateMembers(without(B, A));
            Message vote = new Message.RequestVoteResponse(B, A, 3, true);
            try (RawConnection connection = greetAs(B, Verdict.WELCOME)) {
                // After the idle timeout, one group ignores it and the other still receives its messages.
                await().until(() -> {
                    atOne.messages.clear();
                    atTwo.messages.clear();
                    connection.writeMessage("one", vote);
                    connection.writeMessage("two", vote);
                    await().until(() -> atTwo.messages.contains(vote));
                    return atOne.messages.isEmpty();
                });
                two.updateMembers(without(B, A));
                connection.awaitClosed();
            }
            greetAs(B, Verdict.REMOVED).close();
            // The removal is undone.
            one.updateMembers(Configuration.of(List.of(A, B)));
            atOne.messages.clear();
            try (RawConnection connection = greetAs(B, Verdict.WELCOME)) {
                connection.writeMessage("one", vote);
                await().until(() -> atOne.messages.contains(vote));
            }
        }
    }

    private RawConnection greetAs(NodeId peer, Verdict expected) throws IOException {
        byte[] storeId = storeIds.get(peer);
        RawConnection connection = new RawConnection(addresses.get(A).port());
        assertThat(connection
                        .greet(RawConnection.peerHello("test", peer.value(), storeId, storeId))
                        .getVerdict())
                .isEqualTo(expected);
        return connection;
    }

    /** A group that founds a cluster would otherwise wait for this event for ever. */
    @Test
    @Tag("case-38")
    void aGroupThatStartsWhileAPeerConnectsIsToldOfIt() {
        try (NettyGroupTransports a = make(A);
                NettyGroupTransports b = make(B)) {
            RecordingReceiver late = new RecordingReceiver();
            // In the order in which the groups are told, "a" comes before "b".
            Transport starting = a.of("a");
            AtomicBoolean started = new AtomicBoolean();
            a.of("b").start(new Transport.Receiver() {
                @Override
                public boolean onMessage(Message message) {
                    return true;
                }

                @Override
                public void onUnreachable(NodeId peer) {}

                @Override
                public void onWelcome(NodeId peer) {
                    if (!started.getAndSet(true)) {
                        starting.start(late);
                    }
                }
            });
            b.of("b").start(new RecordingReceiver());
            a.connectTo(B);
            await().until(started::get);
            await().until(() -> late.welcomes.contains(B));
        }
    }

    @Test
    void aFailureToListenFailsTheStartOfAGroupAndTheNextOneTriesAgain() throws IOException {
        RecordingReceiver received = new RecordingReceiver();
        try (NettyGroupTransports a = make(A)) {
            try (ServerSocket taken =
                    new ServerSocket(addresses.get(A).port(), 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
                Transport first = a.of("one");
                assertThat(taken.isBound()).isTrue();
                assertThatListeningFails(first, received);
                first.close();
            }
            Transport second = a.of("one");
            second.start(received);
            assertThat(a.port()).isEqualTo(addresses.get(A).port());
        }
    }

    private void assertThatListeningFails(Transport transport, RecordingReceiver receiver) {
        org.assertj.core.api.Assertions.assertThatThrownBy(() -> transport.start(receiver))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining(addresses.get(A).toString());
    }
}
