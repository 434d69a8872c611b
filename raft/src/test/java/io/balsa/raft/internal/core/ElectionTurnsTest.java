package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Records;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Once the connection to their leader n1 has closed, the voters campaign in turn. The election timeout is 500 ms. */
class ElectionTurnsTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final Input CLOSED = new Input.Unreachable(N1);
    private static final long TIMEOUT = CoreCluster.ELECTION_TIMEOUT_MILLIS;
    private static final int GROUPS = 40;

    private CoreCluster cluster;

    /** Starts a group whose followers have just heard n1. The options of n3 are changed. */
    private void start(int voters, long group, Map<String, Object> optionsOfN3) {
        List<CoreOptions> options = new ArrayList<>();
        for (CoreOptions usual : CoreCluster.usualOptions(voters)) {
            options.add(Records.with(usual, Map.of("seed", group * voters + options.size())));
        }
        options.set(2, Records.with(options.get(2), optionsOfN3));
        cluster = new CoreCluster(options, new ClusterObserver() {});
        for (CoreServer server : cluster.servers()) {
            server.start();
            server.core().spreadElections(("group-" + group).hashCode());
        }
        cluster.elect("n1");
        write();
    }

    private void start(int voters) {
        start(voters, 0, Map.of());
    }

    private void write() {
        cluster.propose("n1", "x");
        cluster.settle();
    }

    private List<CoreServer> followers() {
        return cluster.servers().stream()
                .filter(server -> !server.id().equals(N1))
                .toList();
    }

    /** Returns the followers in the order of their turns. */
    private List<CoreServer> killLeader() {
        cluster.server(N1).crash(0);
        followers().forEach(server -> server.step(CLOSED));
        return followers().stream()
                .sorted(Comparator.comparingLong(ElectionTurnsTest::untilCampaign))
                .toList();
    }

    private static long untilCampaign(CoreServer server) {
        return server.core().millisUntilTimeout();
    }

    private long millisUntilElected() {
        long millis = 0;
        for (; cluster.leader().isEmpty(); millis += 10) {
            assertThat(millis).isLessThan(10 * TIMEOUT);
            cluster.run(10);
        }
        return millis;
    }

    @Test
    void theTurnsBeginJustAfterThePromise() {
        start(5);
        assertThat(killLeader()).map(ElectionTurnsTest::untilCampaign).containsExactly(510L, 535L, 560L, 585L);
        cluster.run(300);
        // Neither the time of a report nor its repetition moves the turns.
        assertThat(killLeader()).map(ElectionTurnsTest::untilCampaign).containsExactly(210L, 235L, 260L, 285L);
    }

    @Test
    void aReportOfAnotherServerOrAfterThePromiseChangesNothing() {
        start(3);
        CoreServer n2 = cluster.server("n2");
        long drawn = untilCampaign(n2);
        n2.step(new Input.Unreachable(NodeId.of("n3")));
        cluster.tick("n2", TIMEOUT);
        n2.step(CLOSED);
        assertThat(untilCampaign(n2)).isEqualTo(drawn - TIMEOUT);
    }

    @Test
    void aLastMessageThatArrivesAfterTheReportPostponesTheTurns() {
        start(3);
        cluster.propose("n1", "last");
        List<Message> last = cluster.takeOut(message -> true);
        List<CoreServer> order = killLeader();
        cluster.run(50);
        last.forEach(cluster::deliver);
        assertThat(order).map(ElectionTurnsTest::untilCampaign).containsExactly(510L, 535L);
    }

    @Test
    void theTimeoutIsRandomAgainOnceTheLeaderHasProvedAlive() {
        start(3);
        followers().forEach(server -> server.step(CLOSED));
        cluster.run(TIMEOUT);
        long longest = 0;
        for (int i = 0; i < 10; i++) {
            write();
            longest = Math.max(longest, untilCampaign(cluster.server("n2")));
        }
        assertThat(longest).isGreaterThan(TIMEOUT * 3 / 2);
    }

    @Test
    void aVoterThatAloneHasLostTheLeaderChangesNoTermAndSoonAsksRarely() {
        start(3);
        CoreServer n2 = cluster.server("n2");
        long term = n2.core().term();
        List<Message> preVotes = new ArrayList<>();
        cluster.tamperWith(message -> {
            if (message instanceof Message.PreVote && !message.to().equals(N1)) {
                preVotes.add(message);
            }
            return message;
        });
        cluster.cut(new Link(N1, n2.id()));
        n2.step(CLOSED);

        cluster.run(10 * TIMEOUT);

        assertThat(cluster.servers()).allMatch(server -> server.core().term() == term);
        assertThat(cluster.server(N1).isLeader()).isTrue();
        assertThat(preVotes).hasSizeBetween(5, 13);
    }

    @Test
    void aCandidateThatCameTooEarlyRetriesIfNoOtherCanWin() {
        start(3);
        cluster.cut(new Link(N1, NodeId.of("n3")));
        write();
        killLeader();
        // To n2, which alone has the last entry, the leader has been silent for longer.
        cluster.tick("n2", 60);
        assertThat(millisUntilElected()).isLessThanOrEqualTo(580);
    }

    @Test
    void aVoterWithALongerTimeoutKeepsItsPromise() {
        for (int group = 0; group < GROUPS; group++) {
            start(3, group, Map.of("electionTimeoutMillis", 2 * TIMEOUT));
            killLeader();
            assertThat(millisUntilElected()).isBetween(2 * TIMEOUT, 2 * TIMEOUT + 70);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void turnsThatOverlapDoNotSplitTheVote(int voters) {
        start(voters);
        long term = cluster.server(N1).core().term();
        List<CoreServer> order = killLeader();
        // Each asks before it hears the others, and the last one's requests arrive first.
        order.forEach(server -> cluster.tick(server.id(), 590));
        for (int i = order.size() - 1; i >= 0; i--) {
            cluster.deliver(isPreVoteOf(order.get(i)));
        }
        cluster.settle();
        assertThat(cluster.leader()).contains(order.get(0));
        assertThat(order.get(0).core().term()).isEqualTo(term + 1);
    }

    private static Predicate<Message> isPreVoteOf(CoreServer server) {
        return message -> message instanceof Message.PreVote && message.from().equals(server.id());
    }

    @Test
    void theNextVoterWaitsForACandidateThatSavesItsVote() {
        start(5);
        List<CoreServer> order = killLeader();
        order.get(0).setSavesAtOnce(false);
        cluster.run(900);
        order.get(0).save();
        cluster.settle();
        assertThat(cluster.leader()).contains(order.get(0));
    }

    @Test
    void aVoterThatLearnsOfALaterTermLeavesItsTurn() {
        start(3);
        List<CoreServer> order = killLeader();
        CoreServer second = order.get(1);
        cluster.timeOut(second.id().value());
        second.step(new Input.Receive(new Message.PreVoteResponse(
                order.get(0).id(), second.id(), second.core().term() + 1, false)));
        assertThat(untilCampaign(second)).isGreaterThanOrEqualTo(TIMEOUT);
    }

    /** A preferred zone is one whose members have a higher priority. */
    @ParameterizedTest
    @ValueSource(ints = {1, 50, 90})
    void aLowerPriorityComesLaterInEveryOrder(int priority) {
        for (int group = 0; group < GROUPS; group++) {
            start(3, group, Map.of("electionPriority", priority));
            killLeader();
            assertThat(millisUntilElected()).isLessThanOrEqualTo(540);
            assertThat(cluster.leader()).contains(cluster.server("n2"));
        }
    }

    @Test
    void theGroupsOfAHostElectDifferentSuccessors() {
        Map<NodeId, Integer> wins = new TreeMap<>();
        for (int group = 0; group < 2 * GROUPS; group++) {
            start(5, group, Map.of());
            killLeader();
            assertThat(millisUntilElected()).isEqualTo(510);
            wins.merge(cluster.leader().orElseThrow().id(), 1, Integer::sum);
        }
        assertThat(wins.values()).hasSize(4).allMatch(count -> count >= GROUPS / 4);
    }

    /** A follower of an earlier version ignores the report, and no message has changed. */
    @Test
    void oneVoterThatTakesTurnsIsEnoughAmongEarlierVersions() {
        for (int group = 0; group < GROUPS; group++) {
            start(5, group, Map.of());
            cluster.server(N1).crash(0);
            cluster.server("n2").step(CLOSED);
            assertThat(millisUntilElected()).isBetween(TIMEOUT, 590L);
        }
    }
}
