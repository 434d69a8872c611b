package io.balsa.raft.internal.network.server;

import static io.balsa.raft.internal.network.Patience.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.RawConnection;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One read with many answers, over TCP. The test plays the node. */
@Timeout(120)
class WatchedReadTest {
    private static final ClientResponse END = new ClientResponse.ReadTimedOut();

    private final FakeService node = FakeService.parkingAll();
    private final NettyServiceServer server = new NettyServiceServer(
            NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), ""),
            new HostAndPort("127.0.0.1", 0),
            node,
            ServiceLimits.DEFAULT);
    private final NettyRaftService client =
            new NettyRaftService(new HostAndPort("127.0.0.1", server.port()), "", ServiceConnectionLimits.DEFAULT);
    private final Recorder recorder = new Recorder();

    @AfterEach
    void end() {
        client.close();
        server.close();
    }

    /** A client's watcher that keeps all answers. */
    private static final class Recorder extends Watcher {
        private final BlockingQueue<Long> indexes = new LinkedBlockingQueue<>();
        private volatile boolean isFull;

        @Override
        public boolean take(ClientResponse.Answer answer) {
            return !isFull && indexes.add(answer.appliedIndex());
        }
    }

    private static ClientRequest.Read read(Watcher watcher) {
        return new ClientRequest.Read(ReadConsistency.LOCAL, 0, new byte[0], 60_000).watchedBy(watcher);
    }

    private static ClientResponse.Answer answer(long index, int bytes) {
        return new ClientResponse.Answer(index, new byte[bytes], true);
    }

    /** What the node has: the request, its watcher, and whether the client has ended it. */
    private record Kept(Watcher watcher, CompletableFuture<ClientResponse> response, AtomicBoolean hasEnded) {
        static Kept next(FakeService node) throws InterruptedException {
            FakeService.Parked parked = node.parked.poll(30, TimeUnit.SECONDS);
            assertThat(parked).isNotNull();
            Kept kept =
                    new Kept(((ClientRequest.Read) parked.request()).watcher(), parked.answer(), new AtomicBoolean());
            kept.watcher.whenEnded(() -> kept.hasEnded.set(true));
            return kept;
        }
    }

    @Test
    void answersComeInOrderAndTheResponseLast() throws Exception {
        CompletableFuture<ClientResponse> response = client.submit(read(recorder));
        Kept kept = Kept.next(node);
        for (long i = 1; i <= 1_000; i++) {
            assertThat(kept.watcher().take(answer(i, 10))).isTrue();
        }
        kept.response().complete(new ClientResponse.Answer(1_001, new byte[0]));
        assertThat(response.get(30, TimeUnit.SECONDS))
                .isInstanceOfSatisfying(ClientResponse.Answer.class, last -> assertThat(last.appliedIndex())
                        .isEqualTo(1_001));
        assertThat(List.copyOf(recorder.indexes)).hasSize(1_000).isSorted();
        await().untilTrue(kept.hasEnded());
    }

    @Test
    void theNodeForgetsAWatchThatTheClientEndsOrHasNoRoomFor() throws Exception {
        CompletableFuture<ClientResponse> ended = client.submit(read(recorder));
        Kept first = Kept.next(node);
        recorder.end();
        assertThat(ended.get(30, TimeUnit.SECONDS)).isEqualTo(END);
        await().untilTrue(first.hasEnded());

        Recorder full = new Recorder();
        full.isFull = true;
        CompletableFuture<ClientResponse> refused = client.submit(read(full));
        Kept second = Kept.next(node);
        assertThat(second.watcher().take(answer(1, 10))).isTrue();
        assertThat(refused.get(30, TimeUnit.SECONDS)).isEqualTo(END);
        await().untilTrue(second.hasEnded());
    }

    @Test
    void aBrokenConnectionEndsTheWatchAtBothSides() throws Exception {
        CompletableFuture<ClientResponse> lost = client.submit(read(recorder));
        Kept ofClosedClient = Kept.next(node);
        client.close();
        assertThat(lost.get(30, TimeUnit.SECONDS)).isInstanceOf(ClientResponse.Unavailable.class);
        await().untilTrue(ofClosedClient.hasEnded());

        try (NettyRaftService other = new NettyRaftService(
                new HostAndPort("127.0.0.1", server.port()), "", ServiceConnectionLimits.DEFAULT)) {
            CompletableFuture<ClientResponse> response = other.submit(read(recorder));
            Kept ofClosedServer = Kept.next(node);
            ofClosedServer.watcher().take(answer(1, 10));
            server.close();
            assertThat(response.get(30, TimeUnit.SECONDS)).isInstanceOf(ClientResponse.Unavailable.class);
            await().untilTrue(ofClosedServer.hasEnded());
        }
    }

    @Test
    void aClientThatReadsNothingHoldsNothingBackAndGetsAllThatWasTaken() throws Exception {
        int size = 64 << 10;
        int most = 10_000;
        try (RawConnection slow = connect(true)) {
            Kept kept = Kept.next(node);
            int taken = 0;
            while (taken < most && kept.watcher().take(answer(taken, size))) {
                taken++;
            }
            assertThat(taken).as("answers in the buffers").isLessThan(most);
            kept.response().complete(END);
            for (int i = 0; i < taken; i++) {
                ClientResponseFrame frame = slow.readFrame(ClientResponseFrame.parser());
                assertThat(frame.getAnswer().getAppliedIndex()).isEqualTo(i);
                assertThat(frame.getAnswer().getHasMore()).isTrue();
            }
            assertThat(slow.readFrame(ClientResponseFrame.parser()).hasReadTimedOut())
                    .isTrue();
        }
    }

    @Test
    void anOlderClientGetsNoWatcher() throws Exception {
        try (RawConnection old = connect(false)) {
            FakeService.Parked parked = node.parked.poll(30, TimeUnit.SECONDS);
            assertThat(((ClientRequest.Read) parked.request()).isWatched()).isFalse();
            parked.answer().complete(new ClientResponse.Answer(5, new byte[0]));
            assertThat(old.readFrame(ClientResponseFrame.parser()).getAnswer())
                    .isEqualTo(ClientResponseFrame.Answer.newBuilder()
                            .setAppliedIndex(5)
                            .build());
        }
    }

    /** Sends a read, and reads nothing after the handshake. */
    private RawConnection connect(boolean isWatched) throws IOException {
        RawConnection connection = new RawConnection(server.port());
        connection.greet(RawConnection.clientHello(""));
        connection.writeFrame(ClientRequestFrame.newBuilder()
                .setCorrelationId(1)
                .setRead(ClientRequestFrame.Read.newBuilder()
                        .setConsistency(ClientRequestFrame.Read.Consistency.LOCAL)
                        .setQuery(ByteString.copyFromUtf8("watch"))
                        .setTimeoutMillis(60_000)
                        .setWatch(isWatched))
                .build());
        return connection;
    }
}
