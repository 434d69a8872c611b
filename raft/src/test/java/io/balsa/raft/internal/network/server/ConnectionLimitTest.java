package io.balsa.raft.internal.network.server;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.connection.ProcessLimits;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.proto.HelloReply.Verdict;
import io.balsa.raft.internal.network.wire.ClientPurpose;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ConnectionCounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A port that has reached its limit of one client. */
class ConnectionLimitTest {
    private final ClientCapacity capacity = ClientCapacity.ofThisProcess(Tls.NONE);
    private final NettyServiceServer server = new NettyServiceServer(
            NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), "n1.example:7000"),
            new HostAndPort("127.0.0.1", 0),
            FakeService.echo(),
            Patience.SERVER_LIMITS.withMaxConnections(1),
            capacity,
            Tls.NONE);
    private final List<RawConnection> open = new ArrayList<>();

    @BeforeEach
    void fill() throws IOException {
        assertThat(greet(Hello.Purpose.APPLICATION)).isEqualTo(Verdict.WELCOME);
    }

    @AfterEach
    void closeAll() throws IOException {
        for (RawConnection connection : open) {
            connection.close();
        }
        server.close();
    }

    private RawConnection connect() throws IOException {
        RawConnection connection = new RawConnection(server.port());
        open.add(connection);
        return connection;
    }

    private Verdict greet(Hello.Purpose purpose) throws IOException {
        return connect()
                .greet(RawConnection.clientHello("").setPurpose(purpose))
                .getVerdict();
    }

    private ClientResponse ask(ClientPurpose purpose) {
        try (NettyRaftService client = new NettyRaftService(
                new HostAndPort("127.0.0.1", server.port()), "", Patience.CLIENT_LIMITS.withPurpose(purpose))) {
            return client.submit(new ClientRequest.Propose(new byte[1])).join();
        }
    }

    @Test
    void aClientLearnsTheLimitAndGetsInWhenAnotherHasLeft() throws IOException {
        assertThat(ask(ClientPurpose.APPLICATION))
                .isInstanceOfSatisfying(ClientResponse.Unavailable.class, response -> assertThat(response.reason())
                        .contains("limit of 1 client connections", "network.max_connections", "a retry can succeed"));
        assertThat(capacity.connections(1)).isEqualTo(new ConnectionCounts(1, 1, 1));
        open.get(0).close();
        await().until(() -> capacity.connections(1).open() == 0);
        assertThat(ask(ClientPurpose.APPLICATION)).isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    void membersHaveAReserveAndOperatorsOneBeyondIt() throws IOException {
        for (int i = 0; i < ClientPurpose.MEMBER.reserve(); i++) {
            assertThat(greet(Hello.Purpose.MEMBER)).isEqualTo(Verdict.WELCOME);
        }
        assertThat(greet(Hello.Purpose.MEMBER)).isEqualTo(Verdict.TOO_MANY_CLIENTS);
        assertThat(ask(ClientPurpose.OPERATOR)).isInstanceOf(ClientResponse.Applied.class);
    }

    @Test
    void aGreetingLearnsTheClusterAndKeepsNoConnection() throws IOException {
        assertThat(greet(Hello.Purpose.GREETING)).isEqualTo(Verdict.WELCOME);
        open.get(1).awaitClosed();
        assertThat(capacity.connections(1)).isEqualTo(new ConnectionCounts(1, 1, 0));
    }

    @Test
    void anOperatorWaitsBehindOtherHandshakesInsteadOfBeingClosed() throws IOException {
        int maxHandshakes = ProcessLimits.handshakesByDescriptors(ProcessLimits.descriptors());
        for (int i = 0; i < maxHandshakes; i++) {
            // A handshake begins with the first byte of the Hello's length.
            connect().write(new byte[1]);
        }
        RawConnection operator = connect();
        operator.writeFrame(
                RawConnection.clientHello("").setPurpose(Hello.Purpose.OPERATOR).build());
        byte[] hello = RawConnection.clientHello("").build().toByteArray();
        open.get(1).write(new byte[] {0, 0, (byte) hello.length});
        open.get(1).write(hello);
        assertThat(open.get(1).readFrame(HelloReply.parser()).getVerdict()).isEqualTo(Verdict.TOO_MANY_CLIENTS);
        assertThat(operator.readFrame(HelloReply.parser()).getVerdict()).isEqualTo(Verdict.WELCOME);
    }

    @Test
    void connectionsThatSendNothingKeepNobodyWaiting() throws IOException {
        long descriptors = ProcessLimits.descriptors();
        assumeThat(capacity.maxSilent(descriptors, 1)).isPositive();
        for (int i = 0; i < ProcessLimits.handshakesByDescriptors(descriptors); i++) {
            connect();
        }

        assertThat(greet(Hello.Purpose.OPERATOR)).isEqualTo(Verdict.WELCOME);

        // The oldest is still open, so the operator has not waited for its timeout.
        assertThat(open.get(1).greet(RawConnection.clientHello("")).getVerdict())
                .isEqualTo(Verdict.TOO_MANY_CLIENTS);
    }
}
