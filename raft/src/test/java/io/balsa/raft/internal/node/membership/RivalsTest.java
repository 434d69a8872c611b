package io.balsa.raft.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.node.RecordingTransport;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemberCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server that merely lags is not taken for one of another history. */
class RivalsTest {
    private static final long RESTORED = 1_766_217_600_000_000L;
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    private final Map<NodeId, Rivals> servers = new HashMap<>();
    private final Map<NodeId, MembershipWatch> watches = new HashMap<>();
    private long nowNanos;

    private static List<NodeId> ids(String letters) {
        return letters.chars().mapToObj(Character::toString).map(NodeId::of).toList();
    }

    private Rivals server(NodeId id, String voters, String outgoing, String removed) {
        RecordingTransport transport = new RecordingTransport() {
            @Override
            public boolean sendReport(NodeId to, byte[] report) {
                return servers.get(to).takes(id, report);
            }
        };
        Configuration members = new Configuration(ids(voters), ids(outgoing), List.of(), ids(removed), Map.of());
        Observed state = new Observed(Role.FOLLOWER, RESTORED, Optional.empty(), members, 0, 0, 0, RESTORED, false);
        watches.put(id, new MembershipWatch(id, "shop", Optional.empty(), why -> {}, MemberCommands.TOOL));
        servers.put(
                id,
                new Rivals(
                        id,
                        "balsa",
                        Configuration.of(List.of(A, B)),
                        transport,
                        () -> nowNanos,
                        MemberCommands.TOOL,
                        "",
                        () -> state,
                        watches.get(id)));
        return servers.get(id);
    }

    private void startOnlyVoter(String removed) {
        Rivals only = server(A, "a", "", removed);
        assertThat(only.prepare()).isTrue();
        only.onStart();
        only.doWork();
    }

    @ParameterizedTest
    @CsvSource({
        "another restore,                     b,   '', '', true",
        "another restore that is growing,     bc,  b,  '', true",
        "a learner,                           a,   '', '', false",
        "a voter that has missed its removal, bc,  '', bc, false",
        "a learner whose promotion was lost,  bcd, cd, cd, false"
    })
    void theOnlyVoterMeets(String peer, String voters, String outgoing, String removed, boolean stops) {
        server(B, voters, outgoing, "");
        startOnlyVoter(removed);

        assertThat(watches.get(A).isBarred()).as(peer).isEqualTo(stops);
    }

    @ParameterizedTest
    @CsvSource({"b, 1000000, true", "b, -1000000, true", "d, 1000, true", "d, 1000000, false", "d, -1000000, false"})
    void onlyVotersAreHeardAtAnyDistanceOfTerms(String from, long distance, boolean isHeard) {
        Message message = new Message.PreVoteResponse(NodeId.of(from), A, RESTORED + distance, false);

        assertThat(server(A, "abc", "", "").admits(message)).isEqualTo(isHeard);
    }

    @Test
    void aRivalIsNotAddedWhileItRuns() {
        Rivals grown = server(B, "bc", "", "");
        ClientRequest add = new ClientRequest.ChangeMembership(new MembershipChange.AddLearner(A, ""));
        startOnlyVoter("");

        assertThat(grown.reject(add)).isPresent();
        assertThat(watches.get(B).isBarred()).isFalse();
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(grown.reject(add)).isEmpty();
    }
}
