package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Records;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Rules for membership changes (section 6 of the Raft paper, extended version, and chapter 4 of the thesis) that no script
 * of {@link GoldenScriptTest} shows.
 */
class PaperMembershipTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");

    /** The answer to each request: a result, or the reason for its refusal. */
    private final Map<Long, Object> answers = new HashMap<>();

    private final CoreCluster cluster = new CoreCluster(CoreCluster.usualOptions(3), new ClusterObserver() {
        @Override
        public void effects(CoreServer server, Ready ready) {
            ready.outcomes().forEach(outcome -> answers.put(outcome.requestId(), outcome.result()));
            ready.refusals().forEach(refusal -> answers.put(refusal.requestId(), refusal.reason()));
        }
    });
    private final CoreServer n1 = cluster.server(N1);
    private final CoreServer n2 = cluster.server(N2);
    private final CoreServer n3 = cluster.server(N3);

    @BeforeEach
    void electN1() {
        cluster.servers().forEach(CoreServer::start);
        cluster.elect("n1");
        cluster.settle();
    }

    private long change(CoreServer server, MembershipChange change) {
        long requestId = cluster.nextRequestId();
        server.step(new Input.ChangeMembership(requestId, change));
        return requestId;
    }

    /**
     * Delivers the messages from one server to another, makes them durable, and delivers the responses. Nothing else
     * happens.
     */
    private void exchange(CoreServer leader, CoreServer follower) {
        leader.persist();
        cluster.deliver(new Link(leader.id(), follower.id())::carries);
        follower.persist();
        cluster.deliver(new Link(follower.id(), leader.id())::carries);
    }

    @Test
    @Tag("case-49")
    @DisplayName("A voter that lost its data is replaced, not promoted, when it comes back under its name.")
    void aPromotionDoesNotMeanTheLostVoterOfTheSameName() {
        // The server of this learner never answers.
        change(n1, new MembershipChange.AddLearner(N2.onNewDisk("0123abcd").orElseThrow(), ""));
        exchange(n1, n2);
        long request = change(n1, new MembershipChange.Promote(N2));
        assertThat(answers.get(request)).isEqualTo(Ready.Refusal.Reason.INVALID);
        long repeated = change(n1, new MembershipChange.Promote(N3));
        assertThat(answers.get(repeated)).isEqualTo(Ready.Outcome.Result.DONE);
    }

    @Test
    @DisplayName("No change leads to a configuration that is too large for the servers to read.")
    void aGroupThatRemovedTooManyServersRefusesFurtherChanges() {
        List<NodeId> removed = IntStream.range(0, 21_000)
                .mapToObj(i -> N2.onNewDisk(String.format("%08x", i)).orElseThrow())
                .toList();
        Configuration full = new Configuration(List.of(N1), List.of(), List.of(), removed, Map.of());
        assertThat(Configuration.decode(full.encode())).isEqualTo(full);
        List<String> refusals = new ArrayList<>();
        CoreOptions options =
                Records.with(CoreCluster.usualOptions(1).get(0), Map.of("self", N1, "initialConfiguration", full));
        CoreCluster single = new CoreCluster(List.of(options), new ClusterObserver() {
            @Override
            public void effects(CoreServer server, Ready ready) {
                ready.refusals().forEach(refusal -> refusals.add(refusal.reason() + ": " + refusal.detail()));
            }
        });
        single.server(N1).start();
        single.elect("n1");
        single.settle();
        single.server(N1).step(new Input.ChangeMembership(1, new MembershipChange.AddLearner(N3, "")));
        assertThat(refusals).singleElement().satisfies(refusal -> assertThat(refusal)
                .startsWith("INVALID: this group remembers the ids of 21000 removed servers"));
    }

    @Test
    @DisplayName("4.2.2: The others stay connected to an outgoing voter until they know that its removal is committed.")
    void theTransportKeepsAnOutgoingVoterUntilItsRemovalIsCommitted() {
        change(n1, new MembershipChange.Remove(N3));
        exchange(n1, n2);
        exchange(n1, n2);
        assertThat(n2.core().configuration().removed()).containsExactly(N3);
        assertThat(n2.core().transportConfiguration().members()).contains(N3);
        cluster.settle();
        assertThat(n2.core().transportConfiguration().removed()).containsExactly(N3);
    }

    @Test
    @Tag("case-44")
    @DisplayName(
            "4.2.2: A server may campaign although it is not in its latest configuration, until that configuration is"
                    + " committed: it may be the only server with that entry.")
    void aRemovedServerMayCampaignUntilItsRemovalIsCommitted() {
        change(n1, new MembershipChange.Remove(N1));
        exchange(n1, n2);
        exchange(n1, n3);
        n1.persist();
        assertThat(n1.core().configuration().removed()).containsExactly(N1);
        assertThat(n1.core().isRemoved()).as("not as far as it knows").isFalse();
        cluster.takeOut(message -> true);
        n1.crash(0);
        n1.start();
        cluster.timeOut("n1");
        assertThat(cluster.inFlight())
                .extracting(Message::to)
                .as("it campaigns among the remaining voters")
                .containsExactlyInAnyOrder(N2, N3);
    }
}
