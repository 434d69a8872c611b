package io.balsa.raft.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.MemberMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three hosts exchange their broken links. */
class PeerWarningsTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final Health.Finding A_TO_C = LinkRules.broken(A, C, "host:1: connection refused");

    private final Map<NodeId, PeerWarnings> hosts = new TreeMap<>();
    private final List<Health.Finding> ofA = new ArrayList<>();
    private int sent;

    private final class Wire implements MemberMessages {
        private final NodeId self;

        Wire(NodeId self) {
            this.self = self;
        }

        @Override
        public NodeId self() {
            return self;
        }

        @Override
        public void receive(String topic, Receiver receiver) {
            Set.of(A, B, C).stream().filter(peer -> !peer.equals(self)).forEach(receiver::connected);
        }

        @Override
        public void end(String topic) {}

        @Override
        public Set<NodeId> tooOld() {
            return Set.of();
        }

        @Override
        public boolean send(String topic, NodeId to, byte[] bytes) {
            sent++;
            hosts.get(to).received(self, bytes);
            return true;
        }
    }

    @BeforeEach
    void start() {
        for (NodeId host : List.of(A, B, C)) {
            hosts.put(host, new PeerWarnings(PeerWarnings.LINKS_TOPIC, () -> host.equals(A) ? ofA : List.of()));
            hosts.get(host).start(new Wire(host));
        }
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            hosts.values().forEach(PeerWarnings::round);
        }
    }

    private void breakTheLink() {
        hosts.get(A).disconnected(C);
        ofA.add(A_TO_C);
        rounds(1);
    }

    @Test
    void healthyHostsSendNothing() {
        rounds(3);
        assertThat(sent).isZero();
    }

    @Test
    void aHostLearnsFromAThirdThatItIsNotReached() {
        breakTheLink();
        for (NodeId host : List.of(B, C)) {
            assertThat(hosts.get(host).of("a")).containsExactly(A_TO_C);
            assertThat(hosts.get(host).of("b")).isEmpty();
            assertThat(hosts.get(host).all()).containsExactly(A_TO_C);
        }
    }

    @Test
    void aLinkThatWorksAgainIsWithdrawnBeforeTheNextRound() {
        breakTheLink();
        ofA.clear();
        hosts.get(A).connected(C);
        assertThat(hosts.get(B).all()).isEmpty();
        assertThat(hosts.get(C).all()).isEmpty();
        rounds(1);
        sent = 0;
        rounds(5);
        assertThat(sent).isZero();
    }

    @Test
    void whatWasPassedOnExpiresWhenItsSourceStops() {
        breakTheLink();
        hosts.get(A).disconnected(B);
        rounds(5);
        assertThat(hosts.get(C).all()).isEmpty();
    }
}
