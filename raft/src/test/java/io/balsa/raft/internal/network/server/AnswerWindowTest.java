package io.balsa.raft.internal.network.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AnswerWindowTest {
    private static final int MIB = 1 << 20;

    @Test
    void allLargeReadsOfOneClientAreAnswered() throws Exception {
        NodeIdentity self = NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), "n1.example:7000");
        HostAndPort anyPort = new HostAndPort("127.0.0.1", 0);
        ClientRequest read = new ClientRequest.Read(ReadConsistency.LOCAL, 0, new byte[0], 60_000);
        try (NettyServiceServer server = new NettyServiceServer(
                        self,
                        anyPort,
                        request -> CompletableFuture.completedFuture(new ClientResponse.Answer(1, new byte[MIB])),
                        ServiceLimits.DEFAULT);
                NettyRaftService client = new NettyRaftService(
                        new HostAndPort("127.0.0.1", server.port()), "", ServiceConnectionLimits.DEFAULT)) {
            List<CompletableFuture<Integer>> answers = new ArrayList<>();
            // Together far more than the server may have unsent: it closes a connection at 16 MiB.
            for (int i = 0; i < 200; i++) {
                answers.add(
                        client.submit(read).thenApply(response -> ((ClientResponse.Answer) response).answer().length));
            }
            for (CompletableFuture<Integer> answer : answers) {
                assertThat(answer.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                        .isEqualTo(MIB);
            }
        }
    }
}
