package io.balsa.server.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.command.connection.ClusterStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The user names n2, which does not know yet that the leader n1 has removed it. */
class CurrentMembersTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final Configuration STALE = Configuration.of(List.of(N1, N2));
    private static final Configuration CURRENT = Configuration.of(List.of(N1));
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final List<Duration> rounds = new ArrayList<>();

    static Stream<Named<ClusterStatus>> withoutLeader() {
        return Stream.of(
                Named.of("a node knows the leader", view(removed(true))),
                Named.of("no node knows a leader", view(removed(false))),
                Named.of("no node responds", view()));
    }

    @ParameterizedTest
    @MethodSource("withoutLeader")
    void aSlowLeaderIsAwaitedLonger(ClusterStatus early) {
        Optional<Configuration> members = CurrentMembers.ask(
                wait -> {
                    rounds.add(wait);
                    return wait.toSeconds() < 3 ? early : view(removed(true), leader());
                },
                TIMEOUT);

        assertThat(members).contains(CURRENT);
        assertThat(rounds).containsExactly(Duration.ofSeconds(2), Duration.ofSeconds(4));
    }

    @ParameterizedTest
    @MethodSource("withoutLeader")
    void aSilentLeaderFailsTheCommand(ClusterStatus view) {
        assertThatThrownBy(() -> CurrentMembers.ask(wait -> view, Duration.ZERO))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("nothing was changed");
    }

    /** A node that knew no leader may have learned of one while the round waited for a frozen node. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnreachableLeaderIsAskedThroughAnotherNode(boolean knewLeader) {
        assertThat(askThrough(removed(knewLeader), leader())).contains(CURRENT);
    }

    @Test
    void theOwnStatusOfANodeThatCannotForwardIsIgnored() {
        assertThatThrownBy(() -> askThrough(removed(true), removed(true)))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("nothing was changed");
    }

    private static Optional<Configuration> askThrough(NodeStatus own, NodeStatus forwarded) {
        RaftService node = request -> CompletableFuture.completedFuture(
                new ClientResponse.Status(request instanceof ClientRequest.Forward ? forwarded : own));
        return CurrentMembers.ask(wait -> CurrentMembers.withLeader(view(own), address -> node), Duration.ZERO);
    }

    private static NodeStatus leader() {
        return status(N1, Role.LEADER, true, CURRENT);
    }

    private static NodeStatus removed(boolean knowsLeader) {
        return status(N2, Role.FOLLOWER, knowsLeader, STALE);
    }

    private static NodeStatus status(NodeId id, Role role, boolean knowsLeader, Configuration members) {
        Optional<LeaderHint> leader =
                knowsLeader ? Optional.of(new LeaderHint(N1, "127.0.0.1:7201", /* bootId= */ 1)) : Optional.empty();
        return new NodeStatus(
                "main",
                id,
                role,
                1,
                leader,
                members,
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
                Optional.empty());
    }

    private static ClusterStatus view(NodeStatus... statuses) {
        return new ClusterStatus(Stream.of(statuses)
                .map(status -> new ClusterStatus.Answer(
                        HostAndPort.parse(status.id() + ":7201"), Optional.of(status), Optional.empty(), "", false))
                .toList());
    }
}
