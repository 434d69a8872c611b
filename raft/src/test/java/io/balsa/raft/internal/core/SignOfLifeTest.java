package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whose signs of life count at a server that has heard a leader, and for how long. */
class SignOfLifeTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final NodeId LEADER = NodeId.of("n2");
    private static final NodeId OTHER = NodeId.of("n3");
    private static final long TERM = 5;

    private final CoreCluster cluster = CoreCluster.of(3);
    private final CoreServer server = cluster.server(SELF);
    private final long timeoutMillis = server.options().electionTimeoutMillis();

    @BeforeEach
    void hearTheLeader() {
        server.step(new Input.Receive(new Message.AppendEntries(LEADER, SELF, TERM, 0, 0, List.of(), 0, 0, 0)));
    }

    private void passWithSignsOf(NodeId peer, long millis) {
        for (long passed = 0; passed < millis; passed += timeoutMillis / 2) {
            server.core().signOfLife(peer);
            server.step(new Input.Tick(timeoutMillis / 2));
        }
    }

    private boolean hasCampaigned() {
        return cluster.inFlight().stream().anyMatch(Message.PreVote.class::isInstance);
    }

    @Test
    void thoseOfTheLeaderPostponeAnElectionUpToTheBound() {
        passWithSignsOf(LEADER, RaftCore.MAX_FRAME_DELAY_MILLIS);
        assertThat(hasCampaigned()).isFalse();

        passWithSignsOf(LEADER, 2 * timeoutMillis);
        assertThat(hasCampaigned()).isTrue();
    }

    @Test
    void thoseOfAnotherServerDoNot() {
        passWithSignsOf(OTHER, 2 * timeoutMillis);
        assertThat(hasCampaigned()).isTrue();
    }

    @Test
    void norThoseOfALeaderThatCampaignsAgain() {
        server.step(new Input.Receive(new Message.PreVote(LEADER, SELF, TERM + 1, 0, 0)));
        passWithSignsOf(LEADER, 2 * timeoutMillis);
        assertThat(hasCampaigned()).isTrue();
    }

    @Test
    void norThoseOfTheLeaderOfAnEarlierTerm() {
        server.step(new Input.Receive(new Message.AppendEntriesRejected(OTHER, SELF, TERM + 1, 0, 0, 0, 0, 0)));
        server.core().signOfLife(LEADER);
        assertThat(server.core().leader()).isEmpty();
    }

    @Test
    void aFollowerReturnsToItsLeaderAfterAStallInsideAFrame() {
        server.step(new Input.Tick(2 * timeoutMillis));
        assertThat(server.core().role()).isEqualTo(Role.PRE_CANDIDATE);

        server.core().signOfLife(LEADER);

        assertThat(server.core().leader()).contains(LEADER);
    }

    @Test
    void aLeaderCountsThemForCheckQuorumUpToTheBound() {
        CoreCluster led = CoreCluster.of(3);
        led.elect("n1");
        CoreServer leader = led.server(SELF);
        long millis = 0;
        while (leader.core().role() == Role.LEADER && millis < 2 * RaftCore.MAX_FRAME_DELAY_MILLIS) {
            leader.core().signOfLife(OTHER);
            leader.step(new Input.Tick(timeoutMillis / 2));
            millis += timeoutMillis / 2;
        }
        assertThat(millis - RaftCore.MAX_FRAME_DELAY_MILLIS).isBetween(0L, timeoutMillis);
    }
}
