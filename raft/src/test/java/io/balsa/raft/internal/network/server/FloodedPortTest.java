package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.OpenParts;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.network.peer.RecordingReceiver;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.peers.TransportLimits;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.storage.metadata.KnownPeers;
import io.balsa.raft.port.ClientResponse;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients flood a port whose CPU is slow. A busier machine only lets fewer of their requests pass a quiet one. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class FloodedPortTest {
    private static final HostAndPort ANY_PORT = new HostAndPort("127.0.0.1", 0);
    private static final String GROUP = "sessions";
    private static final int FLOODS = 40;
    private static final int REQUESTS = 200;
    private static final int BYTES = 100;
    private static final int PROBES = 8;
    private static final byte QUIET = -1;
    private static final Duration COST = Duration.ofMillis(3);

    /** About so many requests fit into the smallest read. */
    private static final int TURN = 10;

    @AutoClose
    private final OpenParts parts = new OpenParts("the test");

    private final NodeIdentity self = NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), "");
    private final CompletableFuture<List<Integer>> passedPerProbe = new CompletableFuture<>();
    private final CompletableFuture<RawConnection> quiet = new CompletableFuture<>();

    // Used by the thread of the port.
    private final Set<Byte> heard = new HashSet<>();
    private final List<Integer> passed = new ArrayList<>();

    /** A forwarded connection moves from the port for members to the thread of the port for clients. */
    @ParameterizedTest(name = "every second flood is forwarded: {0}")
    @ValueSource(booleans = {false, true})
    void aQuietClientWaitsForAFewTurnsAndTheFloodsHearFromTheServer(boolean forwards) throws IOException {
        NettyServiceServer server =
                parts.keep("server", new NettyServiceServer(self, ANY_PORT, this::serve, ServiceLimits.DEFAULT));
        int memberPort = openMemberPort(server);
        List<RawConnection> floods = new ArrayList<>();
        for (int i = 0; i < FLOODS; i++) {
            floods.add(
                    forwards && i % 2 == 0
                            ? connect(memberPort, hello().setGroup(GROUP).setForwardedFor("192.0.2." + i))
                            : connect(server.port(), hello()));
        }
        RawConnection other = connect(server.port(), hello());

        for (byte i = 0; i < FLOODS; i++) {
            for (int id = 1; id <= REQUESTS; id++) {
                send(floods.get(i), i, id);
            }
        }
        quiet.complete(other);

        assertThat(passedPerProbe.join()).hasSize(PROBES).allMatch(count -> count <= FLOODS * TURN / 4);
        int signsOfLife = 0;
        for (RawConnection flood : floods) {
            for (long id = 1; id <= REQUESTS; ) {
                long answered = flood.readFrame(ClientResponseFrame.parser()).getCorrelationId();
                if (answered < 0) {
                    signsOfLife++;
                } else {
                    assertThat(answered).isEqualTo(id++);
                }
            }
        }
        assertThat(signsOfLife).isGreaterThanOrEqualTo(FLOODS / 2);
    }

    private CompletableFuture<ClientResponse> serve(ClientRequest request) {
        byte client = ((ClientRequest.Propose) request).command()[0];
        // Holds the first request until all floods are in their sockets.
        RawConnection other = quiet.join();
        if (client == QUIET && passed.size() == PROBES) {
            passedPerProbe.complete(List.copyOf(passed));
        } else if (client == QUIET || (heard.add(client) && heard.size() == FLOODS)) {
            passed.add(0);
            send(other, QUIET, passed.size());
        } else if (!passedPerProbe.isDone()) {
            work();
            if (!passed.isEmpty()) {
                passed.set(passed.size() - 1, passed.get(passed.size() - 1) + 1);
            }
        }
        return CompletableFuture.completedFuture(new ClientResponse.NoRoom("full"));
    }

    /** Stands for a slow CPU. */
    private static void work() {
        for (long began = System.nanoTime(); System.nanoTime() - began < COST.toNanos(); ) {
            Thread.onSpinWait();
        }
    }

    private int openMemberPort(NettyServiceServer clientPort) {
        GroupClients members = new GroupClients(self, ServiceLimits.DEFAULT);
        members.begin(GROUP, this::serve);
        clientPort.serveForwardedOf(members);
        NettyGroupTransports port = parts.keep(
                "members",
                new NettyGroupTransports(self, ANY_PORT, Map.of(), TransportLimits.DEFAULT, KnownPeers.inMemory()));
        port.serve(members);
        port.of("any").start(new RecordingReceiver());
        return port.port();
    }

    private static Hello.Builder hello() {
        return RawConnection.clientHello("test");
    }

    private RawConnection connect(int port, Hello.Builder hello) throws IOException {
        RawConnection connection = parts.keep("client", new RawConnection(port));
        assertThat(connection.greet(hello).getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
        return connection;
    }

    private static void send(RawConnection connection, byte client, long id) {
        byte[] command = new byte[BYTES];
        command[0] = client;
        try {
            connection.writeFrame(ClientCodec.toFrame(id, new ClientRequest.Propose(command)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
