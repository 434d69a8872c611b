package io.balsa.raft.internal.network.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.FakeService;
import io.balsa.raft.internal.network.Patience;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client with one address, whose real connections pass a proxy that drops or slows them. {@link ServerLinkTest} has the timing. */
@Timeout(TestTimeouts.TEST_SECONDS)
class FaultyLinkTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration SHORTER_THAN_THE_TRANSFER = Duration.ofSeconds(3);
    private static final int MEGABYTE = 1_000_000;
    private static final int BULK_REQUESTS = 5;

    /** Applies commands, returns a megabyte for an empty query, and parks all other reads. */
    private final FakeService node = new FakeService(request -> {
        if (request instanceof ClientRequest.Read read) {
            return read.query().length == 0 ? new ClientResponse.Answer(1, new byte[MEGABYTE]) : null;
        }
        return new ClientResponse.Applied(1, new byte[0]);
    });

    private final NettyServiceServer server = new NettyServiceServer(
            NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), ""),
            new HostAndPort("127.0.0.1", 0),
            node,
            Patience.SERVER_LIMITS);
    private final FaultyProxy proxy;
    private RaftClient client;

    FaultyLinkTest() throws IOException {
        proxy = new FaultyProxy(server.port());
    }

    @AfterEach
    void end() throws IOException {
        client.close();
        proxy.close();
        server.close();
    }

    /** Neither keep-alives nor the timeouts of connecting play a part. */
    private void connect(Duration timeout, long ttlMillis) {
        long never = NEVER.toMillis();
        ServiceConnectionLimits limits = new ServiceConnectionLimits(
                        4 << 20, timeout.toMillis(), never, never, never, 50)
                .forSessionTtlMillis(ttlMillis);
        client = new RaftClientBuilder()
                .connector(address -> new NettyRaftService(HostAndPort.parse(address), "", limits))
                .addresses(List.of(proxy.address().toString()))
                .attemptTimeout(timeout)
                .executor(Runnable::run)
                .build();
        client.propose(new byte[1], NEVER, true).join();
    }

    @Test
    void aCommandOnADroppedConnectionIsRetriedOnANewOne() {
        connect(NEVER, 1_000);
        proxy.dropConnections();
        assertThat(client.propose(new byte[1], NEVER, true)).succeedsWithin(Patience.PATIENCE);
    }

    @Test
    void anIdleWatchMovesToANewConnection() throws InterruptedException {
        connect(NEVER, 1_000);
        var watch = client.watch(ReadConsistency.LOCAL, 0, new byte[1], NEVER, answer -> true);
        assertThat(node.parked.poll(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .isNotNull();
        proxy.dropConnections();
        node.parked.take().answer().complete(new ClientResponse.Answer(7, new byte[0]));
        assertThat(watch.join().orElseThrow().appliedIndex()).isEqualTo(7);
    }

    @Test
    @Tag("slow")
    void aSlowUploadFinishesWithoutARetryAndKeepAlivesPassIt() {
        connect(SHORTER_THAN_THE_TRANSFER, 15_000);
        proxy.limitTo(MEGABYTE);
        keepAlivePasses(IntStream.range(0, BULK_REQUESTS)
                .mapToObj(i -> client.propose(new byte[MEGABYTE], SHORTER_THAN_THE_TRANSFER, true))
                .toList());
        assertThat(proxy.uploadedBytes()).isLessThan((BULK_REQUESTS + 1L) * MEGABYTE);
    }

    @Test
    @Tag("slow")
    void aSlowDownloadFinishesAndKeepAlivesPassIt() {
        connect(SHORTER_THAN_THE_TRANSFER, 15_000);
        proxy.limitTo(MEGABYTE);
        var reads = IntStream.range(0, BULK_REQUESTS)
                .mapToObj(i -> client.read(ReadConsistency.LOCAL, 0, new byte[0], SHORTER_THAN_THE_TRANSFER))
                .toList();
        reads.get(0).join();
        keepAlivePasses(reads);
    }

    private void keepAlivePasses(List<? extends CompletableFuture<?>> bulk) {
        CompletableFuture<Long> unfinished = client.proposeUpkeep(new byte[1], NEVER)
                .thenApply(
                        applied -> bulk.stream().filter(call -> !call.isDone()).count());
        assertThat(unfinished.join()).isGreaterThanOrEqualTo(2);
        bulk.forEach(CompletableFuture::join);
    }
}
