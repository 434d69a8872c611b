package io.balsa.cap.internal.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapCause;
import io.balsa.cap.CapMode;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapReport;
import io.balsa.cap.CapState;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.detection.PeerState;
import io.balsa.cap.internal.manager.SimulatedCluster;
import io.balsa.cap.internal.protocol.CapStateText;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CapServiceTest {
    private static final ClientRequest WRITE = new ClientRequest.Propose(new byte[] {1});
    private static final ClientRequest UPKEEP = new ClientRequest.Propose(new byte[] {1}, true);
    private static final ClientRequest STRONG_READ =
            new ClientRequest.Read(ReadConsistency.LINEARIZABLE, 0, new byte[] {2}, 1_000);
    private static final ClientRequest OLD_READ =
            new ClientRequest.Read(ReadConsistency.LOCAL, 0, new byte[] {2}, 1_000);

    private final List<ClientRequest> served = new ArrayList<>();
    private final RaftService node = request -> {
        served.add(request);
        return CompletableFuture.completedFuture(new ClientResponse.Done());
    };

    private CapService serviceOf(SimulatedCluster cluster) {
        CapService service = new CapService(node, cluster.manager(1).options(), cluster);
        service.begin(cluster.manager(1));
        return service;
    }

    private static String refusal(CompletableFuture<ClientResponse> response) {
        ClientResponse present = response.getNow(null);
        return present instanceof ClientResponse.Unavailable unavailable
                ? unavailable.reason()
                : present instanceof ClientResponse.Busy busy ? busy.reason() : "served";
    }

    @Test
    void aMinorityRefusesStrongRequestsAtOnceAndServesTheOthers() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptions.of(CapStrategy.CP));
        CapService service = serviceOf(cluster);
        assertThat(refusal(service.submit(WRITE))).isEqualTo("served");
        cluster.cutOff(1);
        cluster.run(10);
        served.clear();

        assertThat(refusal(service.submit(WRITE))).startsWith("NoQuorum: node n1 can't reach n2, n3");
        assertThat(refusal(service.submit(STRONG_READ))).startsWith("NoQuorum");
        for (ClientRequest request : List.of(OLD_READ, UPKEEP, new ClientRequest.Status())) {
            assertThat(refusal(service.submit(request))).isEqualTo("served");
        }
        assertThat(served).containsExactly(OLD_READ, UPKEEP, new ClientRequest.Status());
    }

    @Test
    void theRateIsLimitedForEachClientButNotForUpkeep() {
        SimulatedCluster cluster = new SimulatedCluster(
                1, CapOptions.read(Map.of("cap.availability.rate_limit.client_requests_per_second", "10")));
        CapService service = serviceOf(cluster);
        CapService loud = service.forClient("loud");

        assertThat(refusal(loud.submit(WRITE))).isEqualTo("served");
        assertThat(refusal(loud.submit(OLD_READ))).startsWith("RateLimited: too many requests; come back in 10");
        assertThat(refusal(loud.submit(UPKEEP))).isEqualTo("served");
        assertThat(refusal(service.forClient("other").submit(WRITE))).isEqualTo("served");
        cluster.run(1);
        assertThat(refusal(loud.submit(WRITE))).isEqualTo("served");
    }

    /** Otherwise each client would have all rights. */
    @Test
    void theServiceOfTheNodeChecksTheUserOfEachClient() {
        SimulatedCluster cluster = new SimulatedCluster(1, CapOptions.of(CapStrategy.CP));
        RaftService checking = new RaftService() {
            @Override
            public CompletableFuture<ClientResponse> submit(ClientRequest request) {
                return CompletableFuture.completedFuture(new ClientResponse.Done());
            }

            @Override
            public CompletableFuture<RaftService> forClient(ClientIdentity client) {
                return CompletableFuture.completedFuture(
                        request -> CompletableFuture.completedFuture(new ClientResponse.Denied(client.host())));
            }
        };
        CapService service = new CapService(checking, cluster.manager(1).options(), cluster);
        RaftService ofClient =
                service.forClient(ClientIdentity.anonymous("10.0.0.7")).join();
        assertThat(ofClient.submit(WRITE)).isCompletedWithValue(new ClientResponse.Denied("10.0.0.7"));
        assertThat(ofClient.submit(new ClientRequest.Status()))
                .isCompletedWithValue(new ClientResponse.Denied("10.0.0.7"));
    }

    @Test
    void clientsCanReadTheStateOfANode() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptions.of(CapStrategy.AP));
        cluster.cutOff(1);
        cluster.run(10);
        CapService service = serviceOf(cluster);

        assertThat(CapService.stateOf(service, cluster).join()).contains(cluster.state(1));
        assertThat(CapService.stateOf(node, cluster).join()).isEmpty();
        assertThat(served).hasSize(1);
    }

    @Test
    void untilTheManagerIsThereOnlyTheRateIsLimited() {
        SimulatedCluster cluster = new SimulatedCluster(
                1, CapOptions.read(Map.of("cap.availability.rate_limit.requests_per_second", "10")));
        CapService service = new CapService(node, cluster.manager(1).options(), cluster);

        assertThat(refusal(service.submit(WRITE))).isEqualTo("served");
        assertThat(refusal(service.submit(WRITE))).startsWith("RateLimited");
    }

    @Test
    void theReportSaysWhichNodesAreLostAndForHowLong() {
        SimulatedCluster cluster = new SimulatedCluster(3, CapOptions.of(CapStrategy.CP));
        cluster.cutOff(1);
        cluster.run(10);

        assertThat(String.join(" | ", CapReport.row(cluster.state(1), cluster)))
                .matches(
                        "n1 \\| cp \\| degraded \\| [78] s \\| - \\| n2 \\(failed\\), n3 \\(failed\\) \\| nodes are out of reach");
        assertThat(CapReport.json(cluster.state(1), cluster))
                .containsEntry("mode", "degraded")
                .containsEntry("quorum", false)
                .containsEntry("unreachable", Map.of("n2", "failed", "n3", "failed"));
    }

    /** Its name alone may also be that of its former self. */
    @Test
    void theStateOfANodeThatCameBackNamesItsId() {
        NodeId back = NodeId.of("n1.disk-0123abcd");
        NodeId peer = NodeId.of("n2.disk-0123abcd");
        CapState state = new CapState(
                back,
                CapStrategy.AP,
                CapMode.NORMAL,
                Map.of(peer, PeerState.CONNECTED),
                false,
                false,
                1,
                CapCause.HEALED,
                5);
        assertThat(CapStateText.decode(CapStateText.encode(state, 7), 7)).contains(state);
    }

    @Test
    void aDamagedStateIsNone() {
        assertThat(CapStateText.decode(new byte[0], 0)).isEmpty();
        assertThat(CapStateText.decode("node=n1\nstrategy=CP\nmode=BROKEN\ncause=HEALED".getBytes(UTF_8), 0))
                .isEmpty();
        assertThat(CapStateText.decode("node=n1\nstrategy=CP\nmode=NORMAL\ncause=HEALED\npeers=x".getBytes(UTF_8), 0))
                .isEmpty();
        assertThat(CapStateText.decode("node=n1\nstrategy=CP\nmode=NORMAL\ncause=HEALED\nlater=x".getBytes(UTF_8), 0))
                .isPresent();
    }
}
