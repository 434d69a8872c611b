package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader corrects the addresses of moved members by an ordinary change of the configuration. */
class MovedMembersTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N4 = NodeId.of("n4");
    private static final Input MOVED = new Input.MembersMoved(Map.of(N4, "new:1", N2, "else:1"));

    private final CoreCluster cluster = CoreCluster.of(3, 4);
    private final CoreServer n1 = cluster.server(N1);
    private final CoreServer n2 = cluster.server(N2);

    @BeforeEach
    void addALearner() {
        cluster.elect("n1");
        cluster.settle();
        n1.step(new Input.ChangeMembership(cluster.nextRequestId(), new MembershipChange.AddLearner(N4, "old:1")));
        cluster.settle();
    }

    private static Configuration configuration(String addressOfN4) {
        return new Configuration(CoreCluster.ids(3), List.of(), List.of(N4), List.of(), Map.of(N4, addressOfN4));
    }

    @Test
    void knownAddressesAreReplacedWithOneEntry() {
        long lastIndex = n1.core().lastIndex();
        n2.step(MOVED);
        n1.step(MOVED);
        n1.step(MOVED);
        cluster.run(2 * CoreCluster.HEARTBEAT_MILLIS);
        n1.step(MOVED);
        assertThat(cluster.servers())
                .allSatisfy(server -> assertThat(server.core().configuration()).isEqualTo(configuration("new:1")));
        assertThat(n1.core().lastIndex()).isEqualTo(lastIndex + 1);
    }

    @Test
    void addressesAreNotCorrectedDuringAnotherChange() {
        cluster.isolate(N1);
        n1.step(new Input.ChangeMembership(cluster.nextRequestId(), new MembershipChange.Remove(N4)));
        long lastIndex = n1.core().lastIndex();
        n1.step(MOVED);
        assertThat(n1.core().lastIndex()).isEqualTo(lastIndex);
    }
}
