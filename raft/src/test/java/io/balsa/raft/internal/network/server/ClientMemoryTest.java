package io.balsa.raft.internal.network.server;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests and responses of all connections together stay within their shares, and everything that was charged is released. */
@Tag("slow")
class ClientMemoryTest {
    private static final int MIB = 1 << 20;
    private static final NodeIdentity SELF =
            NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), "");
    private static final ClientRequest.Read READ =
            new ClientRequest.Read(ReadConsistency.LOCAL, 0, new byte[0], 60_000);
    private static final Watcher ANY_WATCHER = new Watcher() {
        @Override
        public boolean take(ClientResponse.Answer answer) {
            return true;
        }
    };
    private static final ClientRequest KEEP_ALIVE = new ClientRequest.Propose(new byte[1], true);

    private final MemoryBudget memory = MemoryBudget.ofHeap(MemoryBudget.MIN_HEAP_BYTES);
    private final MemoryShare requests = memory.share(MemoryBudget.Use.REQUESTS);
    private final MemoryShare responses = memory.share(MemoryBudget.Use.RESPONSES);
    private final ClientCapacity capacity = new ClientCapacity(memory, Tls.NONE);
    private final byte[] value = new byte[MIB];
    private final List<RawConnection> clients = new ArrayList<>();
    private NettyServiceServer server;

    @AfterEach
    void everythingIsReleased() throws IOException {
        try {
            for (RawConnection client : clients) {
                client.close();
            }
            await().untilAsserted(
                            () -> assertThat(List.of(requests, responses, memory.share(MemoryBudget.Use.CONNECTIONS)))
                                    .extracting(MemoryShare::usedBytes)
                                    .containsOnly(0L));
        } finally {
            server.close();
        }
    }

    private void serve(RaftService service) {
        server = new NettyServiceServer(
                SELF, new HostAndPort("127.0.0.1", 0), service, Patience.SERVER_LIMITS, capacity, Tls.NONE);
    }

    private RawConnection connect() throws IOException {
        RawConnection client = new RawConnection(server.port());
        clients.add(client);
        client.greet(RawConnection.clientHello(""));
        return client;
    }

    private static byte[] frames(int count, ClientRequest request) {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int id = 1; id <= count; id++) {
            frames.writeBytes(frame(id, request));
        }
        return frames.toByteArray();
    }

    private static byte[] frame(long id, ClientRequest request) {
        byte[] frame = ClientCodec.encode(id, request);
        return ByteBuffer.allocate(4 + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array();
    }

    /** Like a client, it ignores the signs of life that a frame gets while it arrives. */
    private static ClientResponse next(RawConnection client) throws IOException {
        ClientResponseFrame frame = client.readFrame(ClientResponseFrame.parser());
        return frame.getCorrelationId() < 0 ? next(client) : ClientCodec.fromFrame(frame);
    }

    private static ClientResponse ask(RawConnection client, ClientRequest request) throws IOException {
        client.write(frames(1, request));
        return next(client);
    }

    private static ClientResponse applied(ClientRequest request) {
        return new ClientResponse.Applied(1, new byte[0]);
    }

    @Test
    void stalledHalfFramesStayWithinTheShareAndLoseTheirCapacity() throws IOException {
        serve(new FakeService(ClientMemoryTest::applied));
        ClientRequest large = new ClientRequest.Propose(value);
        byte[] frame = frames(1, large);
        for (int i = 0; i < 50; i++) {
            connect().write(Arrays.copyOf(frame, MIB / 2));
            assertThat(requests.usedBytes()).isLessThanOrEqualTo(requests.limitBytes());
        }
        RawConnection other = connect();
        assertThat(ask(other, new ClientRequest.Propose(new byte[100]))).isInstanceOf(ClientResponse.Applied.class);
        await().until(() -> ask(other, large) instanceof ClientResponse.Applied);

        // They keep their connections, and learn why their requests were not applied.
        List<ClientResponse> outcomes = new ArrayList<>();
        for (RawConnection stalled : clients.subList(0, 50)) {
            stalled.write(Arrays.copyOfRange(frame, MIB / 2, frame.length));
            outcomes.add(next(stalled));
            assertThat(ask(stalled, KEEP_ALIVE)).isInstanceOf(ClientResponse.Applied.class);
        }
        assertThat(outcomes).contains(new ClientResponse.Busy(requests.exhausted()));
    }

    @Test
    void keepAlivesPassWhileRequestsFillTheShare() throws IOException {
        FakeService service = new FakeService(request -> RequestKind.isReserved(request) ? applied(request) : null);
        serve(service);
        RawConnection client = connect();
        client.write(frames(1_100, new ClientRequest.Propose(new byte[15 << 10])));
        assertThat(next(client)).isEqualTo(new ClientResponse.Busy(requests.exhausted()));
        assertThat(requests.usedBytes()).isLessThanOrEqualTo(requests.limitBytes());

        RawConnection other = connect();
        assertThat(ask(other, new ClientRequest.Propose(value))).isInstanceOf(ClientResponse.Busy.class);
        assertThat(ask(other, KEEP_ALIVE)).isInstanceOf(ClientResponse.Applied.class);
        assertThat(ask(other, new ClientRequest.Status())).isInstanceOf(ClientResponse.Applied.class);

        // The node holds the requests of a client that has left, so they stay charged.
        client.close();
        await().until(() -> capacity.connections(0).open() == 1);
        assertThat(requests.usedBytes()).isGreaterThan(requests.limitBytes() / 2);
        service.parked.forEach(parked -> parked.answer().complete(applied(parked.request())));
    }

    @Test
    void clientsThatDoNotReadStayWithinTheShareAndLoseTheirCapacity() throws IOException {
        AtomicLong peak = new AtomicLong();
        serve(new FakeService(request -> {
            peak.accumulateAndGet(responses.usedBytes(), Math::max);
            return request.isChange() ? applied(request) : new ClientResponse.Answer(1, value);
        }));
        for (int i = 0; i < 30; i++) {
            connect().write(frames(100, READ));
        }
        RawConnection other = connect();
        assertThat(ask(other, KEEP_ALIVE)).isInstanceOf(ClientResponse.Applied.class);
        await().until(() -> capacity.connections(0).open() < 31);
        await().until(() -> ask(other, READ) instanceof ClientResponse.Answer);
        assertThat(peak.get()).isBetween(responses.limitBytes() / 2, responses.limitBytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsBehindDroppedAnswersAreNotExecuted(boolean areWatches) throws IOException {
        AtomicInteger reads = new AtomicInteger();
        FakeService service = new FakeService(request -> {
            reads.incrementAndGet();
            if (request instanceof ClientRequest.Read read && read.isWatched()) {
                read.watcher().take(new ClientResponse.Answer(1, value, true));
                return new ClientResponse.ReadTimedOut();
            }
            return request.isChange() ? null : new ClientResponse.Answer(1, value);
        });
        serve(service);
        RawConnection client = connect();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(frames(100, areWatches ? READ.watchedBy(ANY_WATCHER) : READ));
        byte[] last = ClientCodec.encode(101, KEEP_ALIVE);
        bytes.writeBytes(ByteBuffer.allocate(4).putInt(last.length).array());
        bytes.writeBytes(last);
        client.write(bytes.toByteArray());
        await().until(() -> !service.parked.isEmpty());
        assertThat(reads.get()).isLessThan(60);
        service.parked.remove().answer().complete(applied(KEEP_ALIVE));
    }

    /** A node answers linearizable reads later, on another thread. The first two answers here are dropped. */
    @Test
    void deferredReadsThatAreAnsweredLaterAreExecutedFewAtATime() throws Exception {
        AtomicInteger reads = new AtomicInteger();
        CompletableFuture<Integer> readsAfterThatTask = new CompletableFuture<>();
        FakeService service = new FakeService(request -> {
            if (request.isChange()) {
                capacity.responses().release(responses.limitBytes());
                return applied(request);
            }
            if (reads.incrementAndGet() == 5) {
                // Two were dropped and executed again, so deferred reads are being executed now.
                ThreadExecutorMap.currentExecutor().execute(() -> readsAfterThatTask.complete(reads.get()));
            }
            return reads.get() <= 2 ? new ClientResponse.Answer(1, value) : null;
        });
        serve(service);
        RawConnection client = connect();
        capacity.responses().charge(responses.limitBytes());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(frames(200, READ));
        bytes.writeBytes(frame(201, KEEP_ALIVE));
        client.write(bytes.toByteArray());
        assertThat(next(client)).isInstanceOf(ClientResponse.Applied.class);

        for (int i = 0; i < 200; i++) {
            FakeService.Parked read = service.parked.poll(Patience.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            read.answer().complete(new ClientResponse.Answer(1, new byte[1]));
            assertThat(next(client)).isInstanceOf(ClientResponse.Answer.class);
        }
        assertThat(readsAfterThatTask.join()).isLessThan(100);
    }

    @Test
    void aResultThatDoesNotFitLeavesTheOutcomeOpenAndAReadGetsAnError() throws IOException {
        serve(new FakeService(request ->
                request.isChange() ? new ClientResponse.Applied(1, value) : new ClientResponse.Answer(1, value)));
        RawConnection client = connect();
        ClientRequest command = new ClientRequest.Propose(new byte[1]);
        capacity.responses().charge(responses.limitBytes());
        assertThat(ask(client, command))
                .isInstanceOfSatisfying(ClientResponse.Unknown.class, unknown -> assertThat(unknown.reason())
                        .contains(responses.exhausted()));
        assertThat(ask(client, READ)).isEqualTo(new ClientResponse.Busy(responses.exhausted()));
        capacity.responses().release(responses.limitBytes());
        assertThat(ask(client, READ)).isInstanceOf(ClientResponse.Answer.class);
        assertThat(ask(client, command)).isInstanceOf(ClientResponse.Applied.class);
    }
}
