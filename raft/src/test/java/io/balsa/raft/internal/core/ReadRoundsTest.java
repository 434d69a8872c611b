package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When reads begin a round, and what a follower's request proves. n1 leads. */
class ReadRoundsTest implements ClusterObserver {
    private final List<Long> confirmed = new ArrayList<>();
    private CoreCluster cluster;

    @Override
    public void effects(CoreServer server, Ready ready) {
        ready.reads().forEach(read -> confirmed.add(read.requestId()));
    }

    private void start(int voters) {
        cluster = new CoreCluster(CoreCluster.usualOptions(voters), this);
        cluster.servers().forEach(CoreServer::start);
        cluster.elect("n1");
        cluster.run(100);
    }

    private long read(String server) {
        long requestId = cluster.nextRequestId();
        cluster.server(server).step(new Input.ReadIndex(requestId));
        return requestId;
    }

    /** One message per round of n1, or request of n2. */
    private long rounds() {
        return cluster.inFlight().stream()
                .filter(message -> !message.to().value().equals("n3"))
                .count();
    }

    private RaftCore core(String server) {
        return cluster.server(server).core();
    }

    @ParameterizedTest(name = "from {0} to {1}: {2}")
    @CsvSource({
        "a, , true",
        "b, , true",
        "a b, , true",
        "a c, , false",
        "a b c, , true",
        "a c d, , false",
        "b c d, , false",
        "a b c d, , false",
        "a b c d e, , false",
        "a b c, a b, true",
        "a b c, a c, false",
        "a b c d, a b c, false"
    })
    void twoServersAreAQuorumOnlyOfFewVoters(String voters, String incoming, boolean isQuorum) {
        Configuration stable = Configuration.of(ids(voters));
        Configuration configuration = incoming == null ? stable : NextConfiguration.joint(stable, ids(incoming));
        assertThat(Quorum.isFormedBy(configuration, NodeId.of("a"), NodeId.of("b")))
                .isEqualTo(isQuorum);
    }

    private static List<NodeId> ids(String names) {
        return Stream.of(names.split(" ")).map(NodeId::of).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void aTimerBeginsTheNextRound(String server) {
        start(3);
        read(server);
        read(server);
        assertThat(rounds()).isEqualTo(1);
        assertThat(core(server).millisUntilTimeout()).isEqualTo(2);
        cluster.tick(server, 2);
        assertThat(rounds()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void roundsInFlightAreBoundedAndMayAllBeLost(String server) {
        start(3);
        List<Long> reads = new ArrayList<>();
        for (int i = 0; i < 2 * ReadPipeline.MAX_IN_FLIGHT; i++) {
            reads.add(read(server));
            cluster.tick(server, 2);
        }
        assertThat(rounds()).isEqualTo(ReadPipeline.MAX_IN_FLIGHT);
        assertThat(confirmed).isEmpty();
        cluster.takeOut(message -> true);
        cluster.run(200);
        assertThat(confirmed).isEqualTo(reads);
    }

    @Test
    void aSaturatedHostSpacesItsRoundsFurther() {
        start(3);
        core("n1").delayCommitNotices(30);
        read("n1");
        read("n1");
        assertThat(core("n1").millisUntilTimeout()).isEqualTo(30);
    }

    @Test
    void aLostRetryDelaysNoLaterRead() {
        start(3);
        long first = read("n2");
        cluster.tick("n2", 200);
        cluster.takeOut(1);
        cluster.settle();
        long second = read("n2");
        cluster.settle();
        assertThat(confirmed).containsExactly(first, second);
    }

    @ParameterizedTest
    @CsvSource({"3, n1", "5, n1", "5, n2"})
    void aLinearizableReadNeedsEchoesButNeitherLeaseNorTime(int voters, String server) {
        start(voters);
        assertThat(core("n1").leaseMillis()).isPositive();
        List<Long> reads = List.of(read(server), read(server));
        cluster.deliver(Message.ReadIndexRequest.class::isInstance);
        cluster.deliver(Message.ReadIndexResponse.class::isInstance);
        assertThat(confirmed).isEmpty();
        cluster.settle();
        assertThat(confirmed).isEqualTo(reads);
    }

    @Test
    void aDuplicatedRequestConfirmsNoOtherReadAndKeepsNoLeader() {
        start(3);
        long first = read("n2");
        Message request = cluster.inFlight().get(0);
        cluster.settle();
        read("n1");
        read("n2");
        long leaseMillis = core("n1").leaseMillis();
        for (long millis = 100; millis <= 500; millis += 100) {
            cluster.tick("n1", 100);
            cluster.deliver(request);
            cluster.deliver(Message.ReadIndexResponse.class::isInstance);
            assertThat(core("n1").leaseMillis()).isEqualTo(Math.max(0, leaseMillis - millis));
        }
        assertThat(confirmed).containsExactly(first);
        assertThat(core("n1").role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void aResponseComesWithThePendingCommitNotice() {
        start(3);
        cluster.propose("n1", "a");
        cluster.settle();
        assertThat(core("n2").commitIndex()).isEqualTo(1);
        read("n2");
        cluster.settle();
        assertThat(core("n2").commitIndex()).isEqualTo(2);
        assertThat(core("n3").commitIndex()).isEqualTo(1);
    }
}
