package io.balsa.raft.internal.network.peer;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.WarningGrace;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.proto.HelloReply.Verdict;
import io.balsa.raft.internal.network.proto.PeerFrame;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.network.wire.PeerCodec;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.storage.metadata.Introduction;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The servers that a transport accepts, and its reaction to all others. */
@Timeout(TestTimeouts.TEST_SECONDS)
class NettyTransportHandshakeTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final HostAndPort ANY_PORT = new HostAndPort("127.0.0.1", 0);
    private static final HostAndPort NOWHERE = new HostAndPort("127.0.0.1", 1);
    private static final TransportLimits LIMITS =
            new TransportLimits(64 << 10, 1000, 1 << 20, 100, 1_000, 1_000, 2_000, 1, 20);

    private final NetworkThreads threads = NetworkThreads.ofNode("handshake-test");
    private final List<AutoCloseable> open = new ArrayList<>();
    private final AtomicLong logNanos = new AtomicLong();
    private CapturedWarnings warnings;

    @BeforeEach
    void start() {
        warnings = new CapturedWarnings();
    }

    @AfterEach
    void end() throws Exception {
        warnings.close();
        for (AutoCloseable one : open) {
            one.close();
        }
        threads.close();
    }

    private NettyTransport transport(
            NodeIdentity identity, Map<NodeId, HostAndPort> peers, KnownPeers known, ProtocolVersions versions) {
        NettyTransport transport = new NettyTransport(
                identity, ANY_PORT, peers, LIMITS, known, versions, Tls.NONE, threads, false, logNanos::get);
        open.add(transport);
        return transport;
    }

    private NettyTransport transport(String cluster, NodeId node, ProtocolVersions versions, NodeId... peers) {
        NodeIdentity identity = NodeIdentity.ofThisRun(cluster, node, NodeIdentity.randomId(), node + ".example:7000");
        NettyTransport transport = transport(identity, Map.of(), KnownPeers.inMemory(), versions);
        for (NodeId peer : peers) {
            transport.setPeer(peer, NOWHERE);
        }
        return transport;
    }

    private NettyTransport transport(NodeId node, NodeId... peers) {
        return transport("test", node, ProtocolVersions.CURRENT, peers);
    }

    private static void connect(NettyTransport one, NodeId to, NettyTransport other) {
        one.setPeer(to, new HostAndPort("127.0.0.1", other.port()));
    }

    private static void awaitDelivery(NettyTransport from, NodeId sender, NodeId to, RecordingReceiver receiver) {
        Message message = new Message.RequestVoteResponse(sender, to, 3, true);
        await().until(() -> {
            from.send(message);
            from.flush();
            return receiver.messages.contains(message);
        });
    }

    private void awaitOneWarning(String part) {
        await().until(() -> warningsWith(part).size() == 1);
    }

    private List<String> warningsWith(String part) {
        return warnings.messages().stream()
                .filter(message -> message.contains(part))
                .toList();
    }

    private HandshakenListener listener() throws IOException {
        HandshakenListener listener = new HandshakenListener();
        open.add(listener);
        return listener;
    }

    /** Listens at the address of a peer, and answers as the test says. */
    private static final class HandshakenListener implements AutoCloseable {
        private final ServerSocket server =
                new ServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));

        HandshakenListener() throws IOException {}

        HostAndPort address() {
            return new HostAndPort("127.0.0.1", server.getLocalPort());
        }

        /** Waits for the Hello of the next connection, and answers it. */
        RawConnection accept(HelloReply reply) throws IOException {
            RawConnection connection = new RawConnection(server.accept());
            connection.readFrame(Hello.parser());
            connection.writeFrame(reply);
            return connection;
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }

    private static HelloReply.Builder welcome(String node) {
        return HelloReply.newBuilder()
                .setVerdict(Verdict.WELCOME)
                .setVersion(ProtocolVersions.CURRENT.max())
                .setClusterId("test")
                .setNodeId(node);
    }

    @Test
    void learnsTheClientAddressesOfItsPeers() {
        NettyTransport a = transport(A, B);
        NettyTransport b = transport(B, A);
        assertThat(a.clientAddressOf(A)).isEqualTo("a.example:7000");
        assertThat(a.clientAddressOf(B)).isEmpty();
        a.start(new RecordingReceiver());
        b.start(new RecordingReceiver());
        // One connection tells both servers.
        connect(a, B, b);
        assertThat(a.addressOf(B)).contains("127.0.0.1:" + b.port());
        assertThat(a.addressOf(C)).isEmpty();
        await().until(() -> a.clientAddressOf(B).equals("b.example:7000"));
        await().until(() -> b.clientAddressOf(A).equals("a.example:7000"));
    }

    @Test
    void tellsItsPeersItsHeapLimitAndCommandFormat() {
        NettyTransport a = transport(A, B);
        NettyTransport b = transport(B, A);
        a.setMaxStateBytes(5_000_000);
        a.setCommandFormat(3);
        a.start(new RecordingReceiver());
        b.start(new RecordingReceiver());
        connect(a, B, b);
        connect(b, A, a);

        // The format is the last that b notes.
        await().until(() -> b.commandFormatOf(A) == 3);
        assertThat(b.maxStateBytesOf(A)).isEqualTo(5_000_000);
        assertThat(a.maxStateBytesOf(B)).isZero();
        assertThat(a.commandFormatOf(B)).isZero();
    }

    @Test
    @Tag("case-92")
    void aPortInUseIsNamed() {
        NettyTransport a = transport(A);
        a.start(new RecordingReceiver());
        HostAndPort taken = new HostAndPort("127.0.0.1", a.port());
        NodeIdentity b = NodeIdentity.ofThisRun("test", B, NodeIdentity.randomId(), "");
        try (NettyTransport second = new NettyTransport(b, taken, Map.of(), LIMITS)) {
            assertThatThrownBy(() -> second.start(new RecordingReceiver()))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasCauseInstanceOf(BindException.class)
                    .hasMessageContaining(taken.toString());
        }
    }

    @Test
    @Tag("case-90")
    void serversOfTwoClustersRefuseEachOtherAndLogItOnce() {
        RecordingReceiver received = new RecordingReceiver();
        NettyTransport a = transport(A, B);
        NettyTransport b = transport("elsewhere", B, ProtocolVersions.CURRENT, A);
        a.start(received);
        b.start(received);
        connect(a, B, b);
        awaitOneWarning("refused a connection of 127.0.0.1");
        awaitOneWarning("WRONG_CLUSTER: this is cluster 'elsewhere', not 'test'");
        // The obstacle is that of the last attempt, which may have been at the first address of b.
        await().until(() -> a.tryAddress(B, "127.0.0.1:" + b.port())
                .filter("it belongs to another cluster, 'elsewhere'"::equals)
                .isPresent());
        // After many attempts, each side has logged it once.
        int attempts = 20;
        for (int i = 0; i < attempts; i++) {
            a.send(new Message.RequestVoteResponse(A, B, 3, true));
            a.flush();
        }
        awaitAnotherAttempt(b);
        assertThat(warningsWith("WRONG_CLUSTER")).hasSize(2);
        assertThat(received.messages).isEmpty();
    }

    /** Attempts follow each other within 20 ms; this takes longer. */
    private void awaitAnotherAttempt(NettyTransport target) {
        try (RawConnection silent = new RawConnection(target.port())) {
            silent.awaitClosed();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("case-93")
    void olderAndNewerServersFormOneCluster() {
        RecordingReceiver atOld = new RecordingReceiver();
        RecordingReceiver atNew = new RecordingReceiver();
        NettyTransport old = transport("test", A, new ProtocolVersions(2, 3), B);
        NettyTransport updated = transport("test", B, ProtocolVersions.CURRENT, A);
        old.start(atOld);
        updated.start(atNew);
        connect(old, B, updated);
        connect(updated, A, old);
        awaitDelivery(old, A, B, atNew);
        awaitDelivery(updated, B, A, atOld);
    }

    @Test
    @Tag("case-93")
    void serversWithoutACommonVersionRefuseEachOther() {
        NettyTransport old = transport("test", A, new ProtocolVersions(2, 2), B);
        NettyTransport updated = transport("test", B, ProtocolVersions.CURRENT, A);
        old.start(new RecordingReceiver());
        updated.start(new RecordingReceiver());
        connect(old, B, updated);
        awaitOneWarning("can't connect to node b at 127.0.0.1:" + updated.port()
                + ": UNSUPPORTED_VERSION: this server speaks protocol versions 3 to 3, the other side 2 to 2;"
                + " upgrade that side to release a117b32b first");
    }

    @Test
    @Tag("case-93")
    void aServerThatDialsOneOutsideItsRangeNamesTheReleaseToPassThrough() {
        NettyTransport old = transport("test", A, new ProtocolVersions(2, 2), B);
        NettyTransport updated = transport("test", B, ProtocolVersions.CURRENT, A);
        old.start(new RecordingReceiver());
        updated.start(new RecordingReceiver());
        connect(updated, A, old);
        awaitOneWarning("can't connect to node a at 127.0.0.1:" + old.port()
                + ": UNSUPPORTED_VERSION: this server speaks protocol versions 2 to 2, the other side 3 to 3;"
                + " upgrade the server to release a117b32b first");
    }

    @Test
    @Tag("case-91")
    void aClonedNodeIsRefusedWhileTheOriginalRuns() throws IOException {
        RecordingReceiver received = new RecordingReceiver();
        NettyTransport a = transport(A, B);
        a.start(received);
        NettyTransport first = transport(B, A);
        first.start(new RecordingReceiver());
        connect(first, A, a);
        awaitDelivery(first, B, A, received);
        byte[] store = NodeIdentity.randomId();
        for (int i = 0; i < 3; i++) {
            try (RawConnection clone = new RawConnection(a.port())) {
                HelloReply reply = clone.greet(RawConnection.peerHello("test", "b", store, store));
                assertThat(reply.getVerdict()).isEqualTo(Verdict.OTHER_DIRECTORY);
                clone.awaitClosed();
            }
        }
        received.messages.clear();
        awaitDelivery(first, B, A, received);
        assertThat(warningsWith("OTHER_DIRECTORY"))
                .singleElement()
                .asString()
                .contains("is not the one that this cluster knows under this id");
    }

    @Test
    @Tag("case-38")
    void aNodeWhoseDirectoryWasWipedIsRefusedInBothDirections(@TempDir Path directory) {
        KnownPeers known = KnownPeers.open(directory.resolve("known-peers"));
        NodeIdentity a = NodeIdentity.ofThisRun("test", A, NodeIdentity.randomId(), "");
        NettyTransport before = transport(a, Map.of(), known, ProtocolVersions.CURRENT);
        RecordingReceiver received = new RecordingReceiver();
        before.start(received);
        NettyTransport first = transport(B, A);
        first.start(new RecordingReceiver());
        connect(first, A, before);
        awaitDelivery(first, B, A, received);
        first.close();
        before.close();

        NettyTransport after =
                transport(a, Map.of(), KnownPeers.open(directory.resolve("known-peers")), ProtocolVersions.CURRENT);
        RecordingReceiver receivedAfter = new RecordingReceiver();
        after.start(receivedAfter);
        NettyTransport wiped = transport(B, A);
        RecordingReceiver told = new RecordingReceiver();
        wiped.start(told);
        connect(wiped, A, after);
        connect(after, B, wiped);
        await().untilAsserted(() -> assertThat(told.refusals)
                .first()
                .asString()
                .startsWith("a REFUSED the data directory of node b is not the one")
                .endsWith("let it back in: balsa member restore b"));
        assertThat(warningsWith("can't connect to node a"))
                .as("it is the receiver's to say it")
                .noneMatch(warning -> warning.contains("data directory"));
        awaitOneWarning("can't connect to node b at 127.0.0.1:" + wiped.port() + ": the data directory of node b");
        assertThat(receivedAfter.messages).isEmpty();
    }

    @Test
    @Tag("case-91")
    void newMarksOfADirectoryReachConnectedPeersAndAreStored(@TempDir Path directory) {
        KnownPeers known = KnownPeers.open(directory.resolve("known-peers"));
        NettyTransport a = transport(
                NodeIdentity.ofThisRun("test", A, NodeIdentity.randomId(), ""),
                Map.of(),
                known,
                ProtocolVersions.CURRENT);
        RecordingReceiver received = new RecordingReceiver();
        a.start(received);
        byte[] store = NodeIdentity.randomId();
        Lineage start = Lineage.NONE.next(1);
        NettyTransport b = transport(
                new NodeIdentity("test", B, store, NodeIdentity.randomId(), "", start),
                Map.of(),
                KnownPeers.inMemory(),
                ProtocolVersions.CURRENT);
        b.start(new RecordingReceiver());
        connect(b, A, a);
        awaitDelivery(b, B, A, received);
        b.marked(start.next(2));
        Introduction copy = new Introduction(store, start.next(3), false);
        await().until(() -> known.reach(B, copy, false, true) == KnownPeers.Verdict.OLD_DIRECTORY);
        a.close();
        assertThat(KnownPeers.open(directory.resolve("known-peers")).reach(B, copy, false, true))
                .isEqualTo(KnownPeers.Verdict.OLD_DIRECTORY);
    }

    @Test
    @Tag("case-91")
    void aMarkThatOvertakesTheHelloDoesNotMakeTheDirectoryAnOldCopy() throws IOException {
        Lineage start = Lineage.NONE.next(1);
        NettyTransport b = patientTransport(B, NodeIdentity.randomId(), start, KnownPeers.inMemory());
        RecordingReceiver received = new RecordingReceiver();
        b.start(received);
        HandshakenListener a = listener();
        b.setPeer(A, a.address());
        HelloReply oldCopy = welcome("a").setVerdict(Verdict.OLD_DIRECTORY).build();

        try (RawConnection first = new RawConnection(a.server.accept())) {
            assertThat(first.readFrame(Hello.parser()).getLineageNumber()).isEqualTo(1);
            b.marked(start.next(2));
            first.writeFrame(oldCopy);
            try (RawConnection second = new RawConnection(a.server.accept())) {
                assertThat(second.readFrame(Hello.parser()).getLineageNumber()).isEqualTo(2);
                assertThat(received.refusals).isEmpty();

                second.writeFrame(oldCopy);
                await().until(() -> !received.refusals.isEmpty());
            }
        }
    }

    @Test
    void aMarkThatOvertakesTheReplyDoesNotMakeThePeersDirectoryAnOldCopy() throws IOException {
        byte[] store = NodeIdentity.randomId();
        Lineage start = Lineage.NONE.next(1);
        Introduction ofA = new Introduction(store, start, false);
        KnownPeers known = KnownPeers.inMemory();
        known.meet(A, ofA, false, true);
        NettyTransport b = patientTransport(B, NodeIdentity.randomId(), start, known);
        b.start(new RecordingReceiver());
        HandshakenListener a = listener();
        b.setPeer(A, a.address());
        HelloReply reply = PeerHandshake.introduce(
                welcome("a").setStoreId(ByteString.copyFrom(store)).build(), ofA);

        try (RawConnection first = new RawConnection(a.server.accept())) {
            first.readFrame(Hello.parser());
            known.hear(A, store, start.next(2).latest(), true);
            first.writeFrame(reply);
            try (RawConnection second = new RawConnection(a.server.accept())) {
                second.readFrame(Hello.parser());
                assertThat(b.obstacle(A)).isEmpty();
                assertThat(warningsWith("old copy")).isEmpty();

                second.writeFrame(reply);
                awaitOneWarning("the data directory of node a is an old copy");
            }
        }
    }

    @Test
    void aReportOfAnUnknownVoterIsSavedAndRejectsItsOldCopy(@TempDir Path directory) {
        byte[] store = NodeIdentity.randomId();
        Lineage start = Lineage.NONE.next(1);
        Path file = directory.resolve("known-peers");
        NettyTransport joiner = patientTransport(A, NodeIdentity.randomId(), start, KnownPeers.open(file));
        joiner.start(new RecordingReceiver());
        connect(witnessOf(new Introduction(store, start.next(2), false)), A, joiner);
        await().until(() -> !KnownPeers.open(file).marksOf(B).isEmpty());

        RecordingReceiver atCopy = new RecordingReceiver();
        NettyTransport copy = patientTransport(B, store, start.next(3), KnownPeers.inMemory());
        copy.start(atCopy);
        connect(copy, A, joiner);
        await().untilAsserted(
                        () -> assertThat(atCopy.refusals).anyMatch(text -> text.contains("node b is an old copy")));
        assertThat(atCopy.welcomes).isEmpty();
        joiner.close();
    }

    @Test
    void aCopyThatWasAcceptedBeforeTheReportCameLosesItsConnection() {
        byte[] store = NodeIdentity.randomId();
        Lineage start = Lineage.NONE.next(1);
        NettyTransport joiner = transport(A);
        joiner.start(new RecordingReceiver());
        joiner.updateMembers(Configuration.of(List.of(A, B, C)));
        RecordingReceiver atCopy = new RecordingReceiver();
        NettyTransport copy = transport(
                new NodeIdentity("test", B, store, NodeIdentity.randomId(), "", start.next(9)),
                Map.of(),
                KnownPeers.inMemory(),
                ProtocolVersions.CURRENT);
        copy.start(atCopy);
        connect(copy, A, joiner);
        connect(joiner, B, copy);
        await().until(() -> atCopy.welcomes.contains(A));

        connect(witnessOf(new Introduction(store, start.next(2).next(3), false)), A, joiner);
        await().untilAsserted(
                        () -> assertThat(atCopy.refusals).anyMatch(text -> text.contains("node b is an old copy")));
    }

    /** Starts node c, which has met this directory of the voter b. */
    private NettyTransport witnessOf(Introduction ofB) {
        KnownPeers known = KnownPeers.inMemory();
        known.meet(B, ofB, false, true);
        NettyTransport witness = patientTransport(C, NodeIdentity.randomId(), Lineage.NONE.next(1), known);
        witness.start(new RecordingReceiver());
        witness.updateMembers(Configuration.of(List.of(B, C)));
        return witness;
    }

    private NettyTransport patientTransport(NodeId node, byte[] store, Lineage lineage, KnownPeers known) {
        NettyTransport transport = new NettyTransport(
                new NodeIdentity("test", node, store, NodeIdentity.randomId(), "", lineage),
                ANY_PORT,
                Map.of(),
                new TransportLimits(64 << 10, 1000, 1 << 20, 100, 60_000, 60_000, 60_000, 1, 20),
                known,
                ProtocolVersions.CURRENT,
                Tls.NONE,
                threads,
                false,
                logNanos::get);
        open.add(transport);
        return transport;
    }

    @Test
    @Tag("case-47")
    @Tag("case-49")
    @Tag("slow")
    void aRemovedNodeIsDisconnectedAndRefused() {
        RecordingReceiver atA = new RecordingReceiver();
        RecordingReceiver atB = new RecordingReceiver();
        NettyTransport a = transport(A, B);
        NettyTransport b = transport(B, A);
        a.start(atA);
        b.start(atB);
        connect(a, B, b);
        connect(b, A, a);
        awaitDelivery(a, A, B, atB);
        awaitDelivery(b, B, A, atA);
        assertThat(atB.welcomes).contains(A);
        Configuration both = Configuration.of(List.of(A, B));
        a.updateMembers(both);
        a.updateMembers(new Configuration(List.of(A), List.of(), List.of(), List.of(B), Map.of()));
        await().until(() -> !atB.refusals.isEmpty());
        logNanos.addAndGet(WarningGrace.NANOS);
        awaitOneWarning("REMOVED, node b was removed from this cluster");
        await().untilAsserted(() -> assertThat(atB.refusals)
                .first()
                .asString()
                .startsWith("a REMOVED node b was removed from this cluster"));
        atB.welcomes.clear();
        atA.messages.clear();
        b.send(new Message.RequestVoteResponse(B, A, 3, true));
        b.flush();
        awaitAnotherAttempt(a);
        assertThat(atA.messages).isEmpty();
        a.updateMembers(both);
        connect(a, B, b);
        awaitDelivery(b, B, A, atA);
        awaitDelivery(a, A, B, atB);
        assertThat(atB.welcomes).contains(A);
    }

    @Test
    void usesTheAddressesOfTheConfiguration() {
        RecordingReceiver atB = new RecordingReceiver();
        NettyTransport a = transport(A, B);
        NettyTransport b = transport(B);
        a.start(new RecordingReceiver());
        b.start(atB);
        a.updateMembers(Configuration.of(Map.of(A, "127.0.0.1:1", B, "127.0.0.1:" + b.port())));
        awaitDelivery(a, A, B, atB);
        a.updateMembers(Configuration.of(Map.of(A, "127.0.0.1:1", B, "nowhere")));
        awaitOneWarning("can't connect to node b: ");
        awaitDelivery(a, A, B, atB);
    }

    @Test
    void answersAServerThatNoConfigurationNames() throws IOException {
        NettyTransport joining = transport(B);
        joining.start(new RecordingReceiver());
        HandshakenListener leader = listener();
        byte[] store = NodeIdentity.randomId();
        Message answer = new Message.RequestVoteResponse(B, A, 3, true);
        try (RawConnection calling = new RawConnection(joining.port())) {
            HelloReply reply = calling.greet(RawConnection.peerHello("test", "a", store, store)
                    .setPeerAddress(leader.address().toString()));
            assertThat(reply.getVerdict()).isEqualTo(Verdict.WELCOME);
            try (RawConnection called = leader.accept(welcome("a").build())) {
                // Messages are dropped until the first keep-alive shows that the connection is in use.
                PeerFrame frame = called.readFrame(PeerFrame.parser());
                while (frame.hasKeepAlive()) {
                    joining.send(answer);
                    joining.flush();
                    frame = called.readFrame(PeerFrame.parser());
                }
                assertThat(PeerCodec.decodeMessage(frame.toByteArray())).isEqualTo(answer);
            } catch (MalformedFrameException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Test
    @Tag("case-55")
    void partsOfASnapshotDoNotDelayOtherMessages() {
        RecordingReceiver atB = new RecordingReceiver();
        NettyTransport a = transport(A, B);
        NettyTransport b = transport(B, A);
        a.start(new RecordingReceiver());
        b.start(atB);
        connect(a, B, b);
        awaitDelivery(a, A, B, atB);
        // After this one, no earlier flush is under way that would send a part of what follows.
        Message last = new Message.RequestVoteResponse(A, B, 5, true);
        a.send(last);
        a.flush();
        await().until(() -> atB.messages.contains(last));
        SnapshotDescription snapshot = new SnapshotDescription(SnapshotStorageContract.metadata(9), 1 << 20, 77);
        byte[] data = new byte[20_000];
        // Six fit into an eighth of the queue, and the message that comes last overtakes those that have not left.
        for (int part = 0; part < 20; part++) {
            a.send(new Message.InstallSnapshot(A, B, 3, snapshot, part * 20_000L, data, 0));
        }
        Message heartbeat = new Message.RequestVoteResponse(A, B, 4, true);
        a.send(heartbeat);
        a.flush();
        List<Message> expected = new ArrayList<>(List.of(heartbeat));
        for (int part = 0; part < 6; part++) {
            expected.add(new Message.InstallSnapshot(A, B, 3, snapshot, part * 20_000L, data, 0));
        }
        await().until(() -> List.copyOf(atB.messages).stream()
                .filter(message -> message.term() == 4 || message instanceof Message.InstallSnapshot)
                .toList()
                .equals(expected));
    }

    @Test
    void aMessageUnderAnotherNodeIdClosesTheConnection() throws IOException {
        RecordingReceiver received = new RecordingReceiver();
        NettyTransport a = transport(A, B, C);
        a.start(received);
        byte[] id = NodeIdentity.randomId();
        try (RawConnection liar = new RawConnection(a.port())) {
            assertThat(liar.greet(RawConnection.peerHello("test", "b", id, id)).getVerdict())
                    .isEqualTo(Verdict.WELCOME);
            liar.writeFrame(PeerCodec.encode(new Message.RequestVoteResponse(C, A, 3, true)));
            liar.awaitClosed();
        }
        assertThat(received.messages).isEmpty();
        assertThat(warningsWith("it sent a message from c to a")).hasSize(1);
    }

    @Test
    void anotherNodeAtTheAddressOfAPeerIsRefused() {
        RecordingReceiver atC = new RecordingReceiver();
        NettyTransport a = transport(A, B, C);
        NettyTransport c = transport(C, A);
        a.start(new RecordingReceiver());
        c.start(atC);
        connect(a, B, c);
        awaitOneWarning("WRONG_NODE: node c of cluster 'test' answers here, not b, whose address is wrong");
        connect(a, C, c);
        awaitDelivery(a, A, C, atC);
        assertThat(atC.messages).allMatch(message -> message.to().equals(C));
    }

    @Test
    @Tag("case-38")
    void aServerThatCameBackWithoutItsDataIsFoundUnderItsName() {
        NodeId back = B.onNewDisk("0123456789abcdef").orElseThrow();
        RecordingReceiver atBack = new RecordingReceiver();
        RecordingReceiver atA = new RecordingReceiver();
        NettyTransport a = transport(A, B);
        NettyTransport returned = transport(back, A);
        a.updateMembers(new Configuration(List.of(A), List.of(), List.of(), List.of(B), Map.of()));
        a.start(atA);
        returned.start(atBack);
        connect(a, B, returned);
        awaitDelivery(a, A, back, atBack);
        assertThat(atBack.messages).allMatch(message -> message.to().equals(back));
        connect(returned, A, a);
        awaitDelivery(returned, back, A, atA);
        assertThat(a.onNewDisks()).containsExactly(Map.entry(back, "127.0.0.1:" + returned.port()));
    }

    @Test
    void aSilentConnectionIsReplaced() throws IOException {
        RecordingReceiver received = new RecordingReceiver();
        NettyTransport a = transport(A);
        HandshakenListener peer = listener();
        a.setPeer(B, peer.address());
        a.start(received);
        // It accepts the connection and then answers no keep-alive, like a machine without power.
        try (RawConnection first = peer.accept(welcome("b").build());
                RawConnection second = peer.accept(welcome("b").build())) {
            first.awaitClosed();
            assertThat(received.unreachable).contains(B);
            assertThat(second.readFrame(PeerFrame.parser()).hasKeepAlive()).isTrue();
        }
    }

    @Test
    @Tag("case-85")
    void aPeerWithAnInvalidAnswerIsDisconnectedAndTriedAgain() throws IOException {
        NettyTransport a = transport(A);
        HandshakenListener peer = listener();
        a.setPeer(B, peer.address());
        a.start(new RecordingReceiver());
        HelloReply[] nonsense = {
            HelloReply.getDefaultInstance(),
            welcome("b").setVersion(7).build(),
            welcome("not a node id").build(),
            welcome("b").setVerdictValue(99).build(),
        };
        for (HelloReply reply : nonsense) {
            try (RawConnection connection = peer.accept(reply)) {
                connection.awaitClosed();
            }
        }
        assertThat(warnings.messages())
                .as("each reason once")
                .doesNotHaveDuplicates()
                .allMatch(warning ->
                        warning.startsWith("can't connect to node b at " + peer.address() + ": it answered with "));
        try (RawConnection connection = peer.accept(welcome("b").build())) {
            connection.write(new byte[] {0x7f, 0, 0, 0});
            connection.awaitClosed();
        }
        awaitOneWarning("closed the connection to node b");
        try (RawConnection connection = peer.accept(welcome("b").build())) {
            assertThat(connection.readFrame(PeerFrame.parser()).hasKeepAlive()).isTrue();
        }
    }

    @Test
    void anUnknownHostNameDoesNotAffectOtherPeers() {
        RecordingReceiver atC = new RecordingReceiver();
        NettyTransport a = transport(A);
        NettyTransport c = transport(C, A);
        c.start(atC);
        a.setPeer(B, new HostAndPort("no-such-host.invalid", 1));
        connect(a, C, c);
        a.start(new RecordingReceiver());
        awaitDelivery(a, A, C, atC);
        // The second attempt begins after the first is logged.
        await().until(() -> a.obstacle(B).filter(why -> why.attempts() > 1).isPresent());
        logNanos.addAndGet(WarningGrace.NANOS);
        awaitOneWarning("its host name no-such-host.invalid can't be resolved");
        assertThat(a.obstacle(B)).map(Obstacle::reason).contains("no such host: no-such-host.invalid");
    }
}
