package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.connection.HandshakeAcceptor.Decision;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply.Verdict;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** For each node id, one data directory and one running process are accepted. */
class PeerGateTest {
    private static final NodeId B = NodeId.of("b");
    private static final long ALIVE_NANOS = 1_000;
    private static final byte[] STORE = NodeIdentity.randomId();
    private static final byte[] OTHER_STORE = NodeIdentity.randomId();
    private static final byte[] FIRST_BOOT = NodeIdentity.randomId();
    private static final byte[] SECOND_BOOT = NodeIdentity.randomId();

    private static final class FakeSession extends ChannelInboundHandlerAdapter implements PeerGate.Session {
        private final long lastReadNanos;

        FakeSession(long lastReadNanos) {
            this.lastReadNanos = lastReadNanos;
        }

        @Override
        public long lastReadNanos() {
            return lastReadNanos;
        }
    }

    /** A founded group whose voters this server does not know yet. */
    private static final class Member implements Introductions.Groups {
        @Override
        public boolean areFounding() {
            return false;
        }

        @Override
        public boolean areJoining() {
            return false;
        }

        @Override
        public boolean isVoter(NodeId peer) {
            return false;
        }
    }

    private final NodeIdentity self = NodeIdentity.ofThisRun("test", NodeId.of("a"), NodeIdentity.randomId(), "");
    private final AtomicLong nanos = new AtomicLong();
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final KnownPeers knownPeers = KnownPeers.inMemory();
    private final PeerGate gate = gateOf(self);

    private PeerGate gateOf(NodeIdentity node) {
        return new PeerGate(
                node,
                ProtocolVersions.CURRENT,
                new Introductions(node, knownPeers, new Member()),
                hello -> new FakeSession(nanos.get()),
                10_000,
                ALIVE_NANOS,
                nanos::get);
    }

    @AfterEach
    void end() {
        channels.forEach(channel -> channel.close().syncUninterruptibly());
    }

    private EmbeddedChannel channel() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channels.add(channel);
        return channel;
    }

    /** Lets a process of node b in, and returns its connection. */
    private EmbeddedChannel welcome(byte[] boot) {
        EmbeddedChannel channel = channel();
        assertThat(decide(STORE, boot, channel)).isEqualTo(Verdict.WELCOME);
        return channel;
    }

    private static Hello.Builder helloOf(String id) {
        return RawConnection.peerHello("test", id, STORE, FIRST_BOOT);
    }

    private Verdict decide(Hello.Builder hello) {
        return decide(hello, channel());
    }

    private Verdict decide(Hello.Builder hello, EmbeddedChannel channel) {
        Decision decision = gate.decide(hello.build(), channel);
        assertThat(decision.handler() != null).isEqualTo(decision.reply().getVerdict() == Verdict.WELCOME);
        return decision.reply().getVerdict();
    }

    private Verdict decide(byte[] store, byte[] boot, EmbeddedChannel channel) {
        return decide(RawConnection.peerHello("test", "b", store, boot), channel);
    }

    @Test
    @Tag("case-91")
    void aSecondRunningProcessIsRefusedAndTheFirstStays() {
        EmbeddedChannel first = welcome(FIRST_BOOT);
        nanos.addAndGet(ALIVE_NANOS);
        assertThat(decide(STORE, SECOND_BOOT, channel())).isEqualTo(Verdict.DUPLICATE_NODE);
        assertThat(first.isOpen()).isTrue();
    }

    @Test
    @Tag("case-91")
    void aRestartedProcessReplacesASilentConnection() {
        EmbeddedChannel halfOpen = welcome(FIRST_BOOT);
        nanos.addAndGet(ALIVE_NANOS + 1);
        welcome(SECOND_BOOT);
        assertThat(halfOpen.isOpen()).isFalse();
        assertThat(decide(STORE, FIRST_BOOT, channel())).isEqualTo(Verdict.DUPLICATE_NODE);
    }

    @Test
    @Tag("case-91")
    void aProcessKeepsItsPlaceWhileItGivesSignsOfLife() {
        welcome(FIRST_BOOT);
        nanos.addAndGet(ALIVE_NANOS);
        gate.signOfLife(B);
        nanos.addAndGet(ALIVE_NANOS);
        assertThat(decide(STORE, SECOND_BOOT, channel())).isEqualTo(Verdict.DUPLICATE_NODE);
        nanos.incrementAndGet();
        welcome(SECOND_BOOT);
    }

    @Test
    @Tag("case-91")
    void aRestartedProcessIsAcceptedWhenItsOldConnectionIsClosed() {
        EmbeddedChannel first = welcome(FIRST_BOOT);
        first.close().syncUninterruptibly();
        welcome(SECOND_BOOT);
    }

    @Test
    void theSameProcessReplacesItsOwnConnection() {
        EmbeddedChannel first = welcome(FIRST_BOOT);
        EmbeddedChannel second = welcome(FIRST_BOOT);
        assertThat(first.isOpen()).isFalse();
        assertThat(second.isOpen()).isTrue();
        // The first connection closes late. This does not let another process in.
        assertThat(decide(STORE, SECOND_BOOT, channel())).isEqualTo(Verdict.DUPLICATE_NODE);
    }

    @Test
    @Tag("case-91")
    void anotherDataDirectoryIsRefusedEvenAfterTheFirstHasDisconnected() {
        EmbeddedChannel first = welcome(FIRST_BOOT);
        assertThat(decide(OTHER_STORE, SECOND_BOOT, channel())).isEqualTo(Verdict.OTHER_DIRECTORY);
        first.close().syncUninterruptibly();
        nanos.addAndGet(10 * ALIVE_NANOS);
        assertThat(decide(OTHER_STORE, SECOND_BOOT, channel())).isEqualTo(Verdict.OTHER_DIRECTORY);
        welcome(SECOND_BOOT);
    }

    @Test
    @Tag("case-91")
    void theOwnNodeIdIsRefused() {
        assertThat(decide(RawConnection.peerHello("test", "a", self.storeId(), FIRST_BOOT), channel()))
                .isEqualTo(Verdict.DUPLICATE_NODE);
        assertThat(decide(RawConnection.peerHello("test", "a", self.storeId(), self.bootId()), channel()))
                .isEqualTo(Verdict.DUPLICATE_NODE);
    }

    @Test
    void aRestoredNodeDoesNotBlameItsConfigurationForReachingItself() {
        NodeId id = NodeId.of("a").onNewDisk("0123456789abcdef").orElseThrow();
        NodeIdentity restored = NodeIdentity.ofThisRun("test", id, STORE, "");
        Hello.Builder own = RawConnection.peerHello("test", id.value(), STORE, restored.bootId());
        PeerGate itsGate = gateOf(restored);
        assertThat(itsGate.decide(own.setWantedNodeId("a").build(), channel())
                        .reply()
                        .getReason())
                .contains("its own former instance");
        assertThat(itsGate.decide(own.setWantedNodeId("b").build(), channel())
                        .reply()
                        .getReason())
                .contains("a peer is configured with the address of this node");
    }

    @Test
    void invalidNodeIdsAreRefused() {
        assertThat(List.of(
                        helloOf(""),
                        helloOf("b\n"),
                        helloOf("b").setStoreId(ByteString.copyFrom(new byte[3])),
                        helloOf("b").setBootId(ByteString.EMPTY),
                        helloOf("b").addLineageMarks(1)))
                .allSatisfy(hello -> assertThat(decide(hello)).isEqualTo(Verdict.MALFORMED));
    }

    @Test
    void aServerThatNoConfigurationNamesIsAccepted() {
        assertThat(decide(helloOf("z"))).isEqualTo(Verdict.WELCOME);
    }

    @Test
    @Tag("case-38")
    void aNodeWithAnotherDataDirectoryIsToldWhatToDo() {
        welcome(FIRST_BOOT);
        Decision decision = gate.decide(
                RawConnection.peerHello("test", "b", OTHER_STORE, FIRST_BOOT).build(), channel());
        assertThat(decision.handler()).isNull();
        assertThat(decision.reply().getReason())
                .contains("it was wiped, copied or exchanged")
                .endsWith("let it back in: balsa member restore b");
    }

    @Test
    @Tag("case-49")
    void aRemovedNodeStaysOutAndOnesOnNewDisksOfItsNameComeIn() {
        gate.refuse(List.of(B));
        assertThat(decide(STORE, FIRST_BOOT, channel())).isEqualTo(Verdict.REMOVED);
        // More than this server remembers, for a machine that loses its disk at each start.
        for (int i = 0; i < 1_100; i++) {
            byte[] store = NodeIdentity.randomId();
            NodeId back = B.onNewDisk(HexFormat.of().formatHex(store)).orElseThrow();
            EmbeddedChannel channel = new EmbeddedChannel();
            assertThat(decide(RawConnection.peerHello("test", back.value(), store, FIRST_BOOT), channel))
                    .isEqualTo(Verdict.WELCOME);
            channel.close().syncUninterruptibly();
        }
    }

    @Test
    @Tag("case-91")
    void anOldCopyIsRefusedAndToldWhatToDo() {
        Lineage copied = Lineage.NONE.next(1);
        EmbeddedChannel first = channel();
        assertThat(decide(marked(copied.next(2), FIRST_BOOT), first)).isEqualTo(Verdict.WELCOME);
        assertThat(decide(marked(copied.next(3), SECOND_BOOT), channel())).isEqualTo(Verdict.DUPLICATE_NODE);
        first.close().syncUninterruptibly();
        Decision decision = gate.decide(marked(copied.next(3), SECOND_BOOT).build(), channel());
        assertThat(decision.reply().getVerdict()).isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(decision.reply().getReason())
                .contains("an old copy", "start the node with its latest directory", "balsa member restore b");
        assertThat(decide(marked(copied.next(2).next(4), SECOND_BOOT), channel()))
                .isEqualTo(Verdict.WELCOME);
    }

    private static Hello.Builder marked(Lineage lineage, byte[] boot) {
        return RawConnection.peerHello("test", "b", STORE, boot)
                .setLineageNumber(lineage.number())
                .addAllLineageMarks(lineage.marks());
    }

    @Test
    @Tag("case-49")
    void aRemovedNodeIsRefusedAndDisconnectedUnlessItIsAddedAgain() {
        EmbeddedChannel inside = welcome(FIRST_BOOT);
        gate.refuse(List.of(B));
        assertThat(inside.isOpen()).isTrue();
        assertThat(decide(STORE, FIRST_BOOT, channel())).isEqualTo(Verdict.REMOVED);
        assertThat(decide(OTHER_STORE, SECOND_BOOT, channel())).isEqualTo(Verdict.REMOVED);
        gate.refuse(List.of());
        gate.closeRemoved();
        assertThat(inside.isOpen()).isTrue();
        gate.refuse(List.of(B));
        gate.closeRemoved();
        assertThat(inside.isOpen()).isFalse();
    }

    @Test
    void aConnectionMeantForAnotherNodeDoesNotReplaceTheExistingOne() {
        EmbeddedChannel inside = welcome(FIRST_BOOT);
        assertThat(decide(helloOf("b").setWantedNodeId("c"))).isEqualTo(Verdict.WRONG_NODE);
        assertThat(inside.isOpen()).isTrue();
        assertThat(decide(helloOf("b").setWantedNodeId("a"))).isEqualTo(Verdict.WELCOME);
        assertThat(inside.isOpen()).isFalse();
    }

    @Test
    @Tag("case-90")
    void anotherClusterIsRefusedBeforeAnythingElseIsAsked() {
        assertThat(decide(RawConnection.peerHello("other", "b", STORE, FIRST_BOOT), channel()))
                .isEqualTo(Verdict.WRONG_CLUSTER);
        assertThat(decide(RawConnection.peerHello("", "b", STORE, FIRST_BOOT), channel()))
                .isEqualTo(Verdict.WRONG_CLUSTER);
    }
}
