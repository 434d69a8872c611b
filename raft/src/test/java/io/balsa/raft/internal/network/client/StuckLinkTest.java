package io.balsa.raft.internal.network.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client behind a load balancer leaves a node that reaches no leader. */
class StuckLinkTest {
    private static final ClientResponse NO_LEADER = new ClientResponse.NotLeader(Optional.empty());
    private static final ClientResponse APPLIED = new ClientResponse.Applied(1, new byte[0]);

    private long nowMillis;
    private int questions;
    private boolean hasOtherNodes = true;

    private final StuckLink link = new StuckLink(() -> TimeUnit.MILLISECONDS.toNanos(nowMillis), () -> {
        questions++;
        return CompletableFuture.completedFuture(hasOtherNodes);
    });

    /** Responds ten times a second, and counts the reconnections. */
    private int respondFor(long millis, ClientResponse response) {
        int reconnections = 0;
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += 100) {
            reconnections += link.wantsReconnectAfter(response) ? 1 : 0;
        }
        return reconnections;
    }

    @Test
    void electionsAndHintsThatCanBeFollowedAreNoReason() {
        LeaderHint leader = new LeaderHint(NodeId.of("n1"), "n1:7201", 5);
        assertThat(respondFor(10_000, new ClientResponse.NotLeader(Optional.of(leader))))
                .isZero();
        for (int i = 0; i < 3; i++) {
            assertThat(respondFor(1_900, NO_LEADER) + respondFor(100, APPLIED)).isZero();
        }
        assertThat(questions).isZero();
    }

    @Test
    void anAddressWithOneNodeKeepsItsConnectionAndIsRarelyAsked() {
        hasOtherNodes = false;
        assertThat(respondFor(60_000, NO_LEADER)).isZero();
        assertThat(questions).isEqualTo(7);
    }

    @Test
    void localReadsDoNotHideThatCommandsFail() {
        int reconnections = 0;
        for (int i = 0; i < 15; i++) {
            reconnections += respondFor(100, NO_LEADER) + respondFor(100, new ClientResponse.Answer(1, new byte[0]));
        }
        assertThat(reconnections).isOne();
    }

    @Test
    @Tag("slow")
    void aCommandReachesTheNextNodeBehindTheSameAddress() throws IOException {
        try (NettyServiceServer cutOff = serve("n1", request -> CompletableFuture.completedFuture(NO_LEADER));
                NettyServiceServer leader = serve("n2", request -> CompletableFuture.completedFuture(APPLIED));
                FaultyProxy balancer = new FaultyProxy(cutOff.port());
                NetworkThreads threads = NetworkThreads.create("client", 1)) {
            ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT;
            ClientCluster cluster = ClientCluster.of("shop", List.of(balancer.address()), limits, Tls.NONE, threads);
            NettyRaftService connection =
                    new NettyRaftService(balancer.address(), cluster, limits, Tls.NONE, Optional.empty(), threads);
            try (RaftClient client = new RaftClientBuilder()
                    .connector(address -> connection)
                    .addresses(List.of(balancer.address().toString()))
                    .executor(Runnable::run)
                    .build()) {
                assertThat(connection.submit(new ClientRequest.Status()).join()).isEqualTo(NO_LEADER);
                balancer.leadTo(leader.port());
                assertThat(client.propose(new byte[1], Duration.ofMinutes(1), true)
                                .join()
                                .index())
                        .isOne();
            }
        }
    }

    private static NettyServiceServer serve(String id, RaftService service) {
        return new NettyServiceServer(
                NodeIdentity.ofThisRun("shop", NodeId.of(id), NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", 0),
                service,
                ServiceLimits.DEFAULT);
    }
}
