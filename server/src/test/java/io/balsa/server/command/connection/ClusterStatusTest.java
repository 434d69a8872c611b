package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The user names n1. Its leader n2 may restart and win another term before it is asked too. */
class ClusterStatusTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final HostAndPort NAMED = HostAndPort.parse("127.0.0.1:7201");

    private int term = 1;
    private int rounds;

    private ClientResponse status(NodeId id) {
        return new ClientResponse.Status(new NodeStatus(
                "main",
                id,
                id.equals(N2) ? Role.LEADER : Role.FOLLOWER,
                term,
                Optional.of(new LeaderHint(N2, "127.0.0.1:7202", /* bootId= */ term)),
                Configuration.of(List.of(N1, N2)),
                1,
                1,
                0,
                1,
                1,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    }

    private ClientResponse respond(HostAndPort address, ClientRequest request, int elections) {
        if (request instanceof ClientRequest.ForPart) {
            return new ClientResponse.Unavailable("not supported");
        }
        if (request instanceof ClientRequest.Forward || !address.equals(NAMED)) {
            return status(N2);
        }
        ClientResponse response = status(N1);
        if (++rounds <= elections) {
            term++;
        }
        return response;
    }

    private ClusterStatus askDuring(int elections) {
        return ClusterStatus.ask(
                new NodeAddresses(List.of(NAMED), List.of()),
                address -> request -> CompletableFuture.completedFuture(respond(address, request, elections)),
                ClusterStatus::silent);
    }

    @Test
    void aStableClusterIsAskedOnce() {
        assertThat(askDuring(0).statuses()).hasSize(2);
        assertThat(rounds).isOne();
    }

    @Test
    void anElectionMakesNoMemberUnreachable() {
        ClusterStatus view = askDuring(1);
        assertThat(view.reported()).isEmpty();
        assertThat(view.statuses()).extracting(NodeStatus::term).containsExactly(2L, 2L);
    }

    @Test
    void constantElectionsCauseOnlyOneRetry() {
        assertThat(askDuring(10).silent()).isEmpty();
        assertThat(rounds).isEqualTo(2);
    }
}
