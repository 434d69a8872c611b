package io.balsa.raft.internal.network.server;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.BadInputContract;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.proto.Hello;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClientPortBadInputTest extends BadInputContract {
    private static final NodeIdentity SELF =
            NodeIdentity.ofThisRun(CLUSTER, NodeId.of("self"), NodeIdentity.randomId(), "");
    private static final HostAndPort ANY_PORT = new HostAndPort("127.0.0.1", 0);

    private NettyServiceServer server;

    @Override
    protected void startPort() {
        server = new NettyServiceServer(SELF, ANY_PORT, FakeService.echo(), limits(100, 60_000));
    }

    private static ServiceLimits limits(int connections, long idleMillis) {
        return new ServiceLimits(
                MAX_FRAME_BYTES, connections, 10_000, 1 << 20, HANDSHAKE_TIMEOUT_MILLIS, idleMillis, 0);
    }

    @Override
    protected void stopPort() {
        server.close();
    }

    @Override
    protected int port() {
        return server.port();
    }

    @Override
    protected Hello.Builder goodHello(String who) {
        return RawConnection.clientHello(CLUSTER);
    }

    @Override
    protected Hello.Builder helloOfTheWrongKind() {
        return RawConnection.peerHello(CLUSTER, "intruder", NodeIdentity.randomId(), NodeIdentity.randomId());
    }

    @Override
    protected void exchange(RawConnection connection) throws IOException {
        connection.writeFrame(ClientCodec.toFrame(5, new ClientRequest.Propose(new byte[] {1, 2, 3})));
        ClientResponseFrame answer = connection.readFrame(ClientResponseFrame.parser());
        assertThat(answer.getCorrelationId()).isEqualTo(5);
        assertThat(answer.getApplied().getResult()).isEqualTo(ByteString.copyFrom(new byte[] {1, 2, 3}));
    }

    @Test
    void aClientNeedNotNameTheCluster() throws IOException {
        try (RawConnection connection = new RawConnection(port())) {
            HelloReply reply = connection.greet(RawConnection.clientHello(""));
            assertThat(reply.getVerdict()).isEqualTo(HelloReply.Verdict.WELCOME);
            assertThat(reply.getClusterId()).isEqualTo(CLUSTER);
            assertThat(reply.getNodeId()).isEqualTo("self");
            exchange(connection);
        }
    }

    @Test
    @Tag("case-87")
    void idleConnectionsAreClosedEvenIfSingleBytesArrive() throws IOException {
        try (NettyServiceServer imserver =
                        new NettyServiceServer(SELF, ANY_PORT, FakeService.echo(), limits(100, 200));
                RawConnection silent = new RawConnection(imserver.port())) {
            silent.greet(goodHello(""));
            silent.awaitClosed();
            // Only after the handshake. Before it, another timeout applies.
            try (RawConnection dripping = new RawConnection(imserver.port())) {
                // The beginning of a frame of 0xff00 bytes, whose rest arrives byte by byte.
                byte[] start = {0, 0, (byte) 0xff, 0};
                dripping.greet(goodHello(""));
                await().pollInterval(Duration.ofMillis(20)).until(() -> dripping.refuses(start));
            }
        }
    }

    @Test
    void aKeepAliveIsAnswered() throws IOException {
        try (RawConnection connection = new RawConnection(port())) {
            connection.greet(goodHello(""));
            connection.writeFrame(ClientRequestFrame.newBuilder()
                    .setKeepAlive(ClientRequestFrame.KeepAlive.getDefaultInstance())
                    .build());
            assertThat(connection.readFrame(ClientResponseFrame.parser()).hasKeepAlive())
                    .isTrue();
        }
    }

    @Test
    @Tag("case-87")
    void moreConnectionsThanAllowedAreClosedAndOthersStay() throws IOException {
        try (CapturedWarnings warnings = new CapturedWarnings();
                NettyServiceServer small =
                        new NettyServiceServer(SELF, ANY_PORT, FakeService.echo(), limits(2, 60_000));
                RawConnection first = new RawConnection(small.port());
                RawConnection second = new RawConnection(small.port())) {
            first.greet(goodHello(""));
            second.greet(goodHello(""));
            for (int i = 0; i < 3; i++) {
                try (RawConnection third = new RawConnection(small.port())) {
                    assertThat(third.greet(goodHello("")).getVerdict()).isEqualTo(HelloReply.Verdict.TOO_MANY_CLIENTS);
                    third.awaitClosed();
                }
            }
            exchange(first);
            exchange(second);
            assertThat(warnings.messages()).singleElement().asString().contains("its limit of 2 client connections");
        }
    }

    /** The frames of several reads. Their time is long, since a read whose time is over gets no large answer. */
    private static byte[] reads(int requests, byte[] query) {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int i = 0; i < requests; i++) {
            ClientRequest read = new ClientRequest.Read(ReadConsistency.LOCAL, 0, query, 60_000);
            byte[] frame = ClientCodec.toFrame(i, read).toByteArray();
            frames.writeBytes(ByteBuffer.allocate(4).putInt(frame.length).array());
            frames.writeBytes(frame);
        }
        return frames.toByteArray();
    }

    @Test
    void aClientThatReadsGetsABurstOfResultsBeyondTheLimitOfUnsentBytes() throws Exception {
        byte[] large = new byte[MAX_FRAME_BYTES / 2];
        int commands = (10 << 20) / large.length;
        FakeService service = FakeService.parkingAll();
        try (NettyServiceServer server = new NettyServiceServer(SELF, ANY_PORT, service, limits(10, 60_000));
                RawConnection client = new RawConnection(server.port())) {
            client.greet(goodHello(""));
            List<FakeService.Parked> proposed = new ArrayList<>();
            for (int id = 1; id <= commands; id++) {
                client.writeFrame(ClientCodec.toFrame(id, new ClientRequest.Propose(new byte[1])));
                proposed.add(service.parked.take());
            }
            proposed.forEach(command -> command.answer().complete(new ClientResponse.Applied(1, large)));

            for (int i = 0; i < commands; i++) {
                assertThat(client.readFrame(ClientResponseFrame.parser()).hasApplied())
                        .isTrue();
            }
        }
    }

    @Test
    @Tag("case-88")
    @Tag("slow")
    void aClientThatDoesNotReadItsResponsesIsDisconnected() throws Exception {
        byte[] large = new byte[MAX_FRAME_BYTES / 2];
        FakeService service = FakeService.parkingAll();
        try (CapturedWarnings warnings = new CapturedWarnings();
                NettyServiceServer server = new NettyServiceServer(SELF, ANY_PORT, service, limits(10, 60_000));
                RawConnection slowReader = new RawConnection(server.port());
                RawConnection other = new RawConnection(server.port())) {
            slowReader.greet(goodHello(""));
            other.greet(goodHello(""));
            slowReader.write(reads(2_000, new byte[0]));
            // All requests first, since the client can't send any after it was disconnected.
            List<FakeService.Parked> asked = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                asked.add(service.parked.take());
            }
            for (FakeService.Parked request : asked) {
                request.answer().complete(new ClientResponse.Answer(1, large));
            }
            await().until(() -> {
                // Reads whose answers did not fit are repeated.
                for (FakeService.Parked again = service.parked.poll(); again != null; again = service.parked.poll()) {
                    again.answer().complete(new ClientResponse.Answer(1, large));
                }
                return !warnings.messages().isEmpty();
            });
            assertThat(warnings.messages()).singleElement().asString().contains("reads its responses too slowly");
            slowReader.awaitClosed();
            byte[] query = {1};
            other.write(reads(1, query));
            FakeService.Parked last = service.parked.take();
            while (!Arrays.equals(((ClientRequest.Read) last.request()).query(), query)) {
                // A read of the slow client, which was repeated before the end of its connection.
                last = service.parked.take();
            }
            last.answer().complete(new ClientResponse.Answer(1, large));
            assertThat(other.readFrame(ClientResponseFrame.parser()).hasAnswer())
                    .isTrue();
        }
    }

    @Test
    @Tag("case-88")
    void noRequestsAreReadWhileAClientDoesNotReadItsResponses() throws Exception {
        byte[] large = new byte[MAX_FRAME_BYTES / 2];
        AtomicInteger asked = new AtomicInteger();
        int requests = 20_000;
        // Before the connection, which is closed when nothing arrives for 300 ms.
        byte[] reads = reads(requests, new byte[0]);
        FakeService service = new FakeService(request -> {
            asked.incrementAndGet();
            return new ClientResponse.Answer(1, large);
        });
        ServiceLimits unlimited =
                new ServiceLimits(MAX_FRAME_BYTES, 10, 10_000, 1L << 40, HANDSHAKE_TIMEOUT_MILLIS, 300, 0);
        try (NettyServiceServer strict = new NettyServiceServer(SELF, ANY_PORT, service, unlimited);
                RawConnection slowReader = new RawConnection(strict.port())) {
            slowReader.greet(goodHello(""));
            slowReader.write(reads);
            // The server reads nothing from this client any more, so the idle timeout closes the connection.
            await().until(() -> slowReader.refuses(new byte[1]));
            assertThat(asked.get()).isPositive().isLessThan(requests);
        }
    }

    @Test
    void aCorrelationIdThatIsInUseClosesTheConnection() throws IOException {
        FakeService service = FakeService.parkingAll();
        try (NettyServiceServer parking = new NettyServiceServer(SELF, ANY_PORT, service, limits(10, 60_000));
                RawConnection connection = new RawConnection(parking.port())) {
            connection.greet(goodHello(""));
            connection.writeFrame(ClientCodec.toFrame(1, new ClientRequest.Status()));
            connection.writeFrame(ClientCodec.toFrame(1, new ClientRequest.Status()));
            connection.awaitClosed();
        }
    }
}
