package io.balsa.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.CommandFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The user names n2, which does not know yet that the leader n1 has removed it. */
class CurrentMembersTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final Configuration STALE = Configuration.of(List.of(N1, N2));
    private static final Configuration CURRENT = Configuration.of(List.of(N1));
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final List<Duration> rounds = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aSlowLeaderIsAwaitedLonger(boolean isGroup, boolean knowsLeader) {
        Optional<Configuration> members = CurrentMembers.ask(
                patience -> {
                    rounds.add(patience);
                    return patience.toSeconds() < 3 ? view(removed(knowsLeader)) : view(removed(knowsLeader), leader());
                },
                isGroup,
                TIMEOUT);

        assertThat(members).contains(CURRENT);
        assertThat(rounds).containsExactly(Duration.ofSeconds(2), Duration.ofSeconds(4));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSilentLeaderFailsTheCommand(boolean isGroup) {
        assertThatThrownBy(() -> CurrentMembers.ask(patience -> view(removed(true)), isGroup, Duration.ZERO))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("nothing was changed");
    }

    @Test
    void aClusterWithoutLeaderLeavesTheWaitToTheChange() {
        assertThat(CurrentMembers.ask(patience -> view(removed(false)), false, Duration.ZERO))
                .contains(STALE);
        assertThat(CurrentMembers.ask(patience -> view(), false, Duration.ZERO)).isEmpty();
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
        return new NodeStatus("main", id, role, 1, leader, members, 1, 1, 0, 1, 1, List.of(), Optional.empty());
    }

    private static ClusterStatus view(NodeStatus... statuses) {
        return new ClusterStatus(Stream.of(statuses)
                .map(status -> new ClusterStatus.Answer(
                        HostAndPort.parse(status.id() + ":7201"), Optional.of(status), Optional.empty(), "", false))
                .toList());
    }
}
