package io.balsa.raft.internal.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.base.logging.WarningGrace;
import io.balsa.raft.internal.network.connection.Listener;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.tls.TestCertificates;
import io.balsa.raft.internal.network.wire.ProtocolVersions;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The failed connections of starts, restarts, removals and rejoins are logged at INFO, and are warnings and broken
 * links once they last.
 */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class ConnectionLogLevelsTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId NEW_B = NodeId.of("b.disk-0000000a");

    private final AtomicLong nanos = new AtomicLong();
    private final OpenParts parts = new OpenParts("the test");
    private final CapturedLog log = parts.keep("log", new CapturedLog(NettyGroupTransports.class));
    private final NetworkThreads threads = parts.keep("threads", NetworkThreads.ofNode("levels-test"));
    private Tls tls = Tls.NONE;

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        parts.close();
    }

    private void useTls(boolean isEnabled) {
        if (isEnabled) {
            tls = Tls.open(Optional.of(TestCertificates.create(folder, "CA").node("any")));
        }
    }

    private NettyTransport start(NodeId id) {
        NettyTransport transport = parts.keep(
                "transport",
                new NettyTransport(
                        NodeIdentity.ofThisRun("test", id, NodeIdentity.randomId(), ""),
                        local(0),
                        Map.of(),
                        TransportLimits.DEFAULT,
                        KnownPeers.inMemory(),
                        ProtocolVersions.CURRENT,
                        tls,
                        threads,
                        false,
                        nanos::get));
        transport.start(new RecordingReceiver());
        return transport;
    }

    private static HostAndPort local(int port) {
        return new HostAndPort("127.0.0.1", port);
    }

    private void assertInfoUntilItLasts(String... texts) {
        for (String text : texts) {
            await(text).until(() -> !log.levelsOf(text).isEmpty());
        }
        assertThat(log.levelsOf("")).containsOnly("INFO");
        nanos.addAndGet(WarningGrace.NANOS);
        for (String text : texts) {
            await(text).until(() -> log.levelsOf(text).contains("WARN"));
        }
    }

    @Test
    void aLostConnectionIsABrokenLinkOnlyOnceItLasts() {
        NettyTransport a = start(A);
        try (NettyTransport b = start(B)) {
            a.setPeer(B, local(b.port()));
            await().until(() -> a.brokenLinks().isEmpty());
        }
        await().until(() -> a.obstacle(B)
                .filter(last -> last.reason().equals("connection refused"))
                .isPresent());
        assertThat(a.brokenLinks()).isEmpty();
        nanos.addAndGet(WarningGrace.NANOS);
        assertThat(a.brokenLinks().get(B)).contains("127.0.0.1:", "connection refused", "firewall");
    }

    @Test
    void aLinkThatHasNeverWorkedOrIsRejectedIsBrokenAtOnce() {
        NettyTransport a = start(A);
        a.setPeer(B, local(LocalPorts.free()));
        assertThat(a.brokenLinks()).containsOnlyKeys(B);
        try (NettyTransport b = start(B)) {
            a.setPeer(B, local(b.port()));
            await().until(() -> a.brokenLinks().isEmpty());
        }
        a.setPeer(B, local(start(NodeId.of("c")).port()));
        await().untilAsserted(() -> assertThat(a.brokenLinks().get(B)).contains("whose address is wrong"));
    }

    @Test
    void aPeerIsDown() {
        start(A).setPeer(B, local(LocalPorts.free()));
        assertInfoUntilItLasts("can't connect to node b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aServerStopsDuringTheHandshake(boolean hasTls) {
        useTls(hasTls);
        Listener stopping = Listener.open(threads, local(0), 100, channel -> {
            Future<?> unused = channel.close();
        });
        parts.keep("listener", (AutoCloseable) stopping::close);
        stopping.accept();
        start(A).setPeer(B, local(stopping.port()));
        assertInfoUntilItLasts("can't connect to node b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemovedNodeStillRuns(boolean hasTls) {
        useTls(hasTls);
        NettyTransport a = start(A);
        a.updateMembers(new Configuration(List.of(A), List.of(), List.of(), List.of(B), Map.of()));
        start(B).setPeer(A, local(a.port()));
        assertInfoUntilItLasts("REMOVED, node b was removed", "REMOVED: node b was removed");
    }

    @Test
    void anEmptyNodeLearnsThatItMustRejoin() {
        NettyTransport a = start(A);
        a.updateMembers(Configuration.of(List.of(A, B)));
        try (NettyTransport former = start(B)) {
            former.setPeer(A, local(a.port()));
            await().until(() -> a.hasMet(B));
        }
        NettyTransport empty = start(B);
        empty.identification().orElseThrow().reached(Identification.Stage.FOUNDING);
        empty.setPeer(A, local(a.port()));
        assertInfoUntilItLasts("if its right directory is lost");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFormerInstanceOfARejoiningNodeIsStillAMember(boolean hasTls) {
        useTls(hasTls);
        NettyTransport successor = start(NEW_B);
        for (NettyTransport node : List.of(start(A), successor)) {
            node.updateMembers(Configuration.of(List.of(A, B)));
            node.setPeer(B, local(successor.port()));
        }
        assertInfoUntilItLasts("WRONG_NODE:", "WRONG_NODE,", "DUPLICATE_NODE:", "DUPLICATE_NODE,");
    }

    @ParameterizedTest
    @CsvSource({
        "c,               b,               whose address is wrong",
        "c.disk-0000000a, b,               whose address is wrong",
        "b,               b.disk-0000000a, with its former data",
        "a,               b,               is itself node a"
    })
    void aMisconfigurationWarnsAtOnceOnBothSides(String responding, String wanted, String cause) {
        NettyTransport a = start(A);
        a.updateMembers(Configuration.of(List.of(A, NodeId.of(wanted))));
        a.setPeer(NodeId.of(wanted), local(start(NodeId.of(responding)).port()));
        await().until(() -> log.levelsOf(cause).size() >= 2);
        assertThat(log.levelsOf(cause)).containsOnly("WARN");
    }
}
