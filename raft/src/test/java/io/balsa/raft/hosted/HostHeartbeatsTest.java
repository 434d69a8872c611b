package io.balsa.raft.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.MemberMessages;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HostHeartbeatsTest {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long nowNanos;
    private final Host a = new Host("a");
    private final Host b = new Host("b");

    private final class Host implements MemberMessages {
        final NodeId id;
        final HostHeartbeats heartbeats = new HostHeartbeats(this, () -> nowNanos, UnaryOperator.identity());
        byte[] sent;

        Host(String name) {
            id = NodeId.of(name);
        }

        HostHeartbeats.Replica replica(String group) {
            HostHeartbeats.Replica replica = heartbeats.replica(group);
            replica.begin(() -> {}, TIMEOUT_NANOS);
            return replica;
        }

        @Override
        public NodeId self() {
            return id;
        }

        @Override
        public void receive(String topic, Receiver receiver) {}

        @Override
        public void end(String topic) {}

        @Override
        public Set<NodeId> tooOld() {
            return Set.of();
        }

        @Override
        public boolean send(String topic, NodeId to, byte[] bytes) {
            sent = bytes;
            return true;
        }
    }

    private HostHeartbeats.Replica atA;
    private HostHeartbeats.Replica atB;

    @BeforeEach
    void fallAsleep() {
        a.heartbeats.connected(b.id);
        b.heartbeats.connected(a.id);
        atA = a.replica("teas");
        atB = b.replica("teas");
        assertThat(claim(atA, b)).isFalse();
        assertThat(claim(atB, a)).isFalse();
        exchange(4);
        assertThat(claim(atA, b)).isTrue();
        assertThat(claim(atB, a)).isTrue();
    }

    private static boolean claim(HostHeartbeats.Replica replica, Host partner) {
        return replica.claim(1, 1, List.of(partner.id), List.of(), true);
    }

    private void exchange(int heartbeats) {
        for (int i = 0; i < heartbeats; i++) {
            nowNanos += TIMEOUT_NANOS / 10;
            a.heartbeats.doWork();
            b.heartbeats.doWork();
            b.heartbeats.received(a.id, a.sent);
            a.heartbeats.received(b.id, b.sent);
        }
    }

    @Test
    void aHeartbeatDoesNotGrowWithTheIdleGroups() {
        int bytes = a.sent.length;
        for (int group = 0; group < 1_000; group++) {
            claim(a.replica("g" + group), b);
        }
        exchange(3);
        assertThat(a.sent).hasSize(bytes);
        assertThat(claim(b.replica("g999"), a)).isTrue();
    }

    @Test
    void aReplicaWithWorkWakesItsPartnerEvenIfItsDriverHangs() {
        atA.disturb();
        exchange(2);
        assertThat(b.heartbeats.sleeping()).isZero();
    }

    @Test
    void aShortClaimOfOneGroupWakesNoOther() {
        HostHeartbeats.Replica other = a.replica("coffees");
        claim(other, b);
        exchange(1);
        other.withdraw();
        exchange(3);
        assertThat(b.heartbeats.sleeping()).isOne();
    }

    @Test
    void aCorruptHeartbeatVouchesForNothingAndTheNextOnesRepairIt() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 2_000; round++) {
            byte[] bytes = new byte[random.nextInt(80)];
            random.nextBytes(bytes);
            b.heartbeats.received(a.id, bytes);
            // One that is too short is ignored.
            assertThat(claim(atB, a)).as("round %d", round).isEqualTo(bytes.length < a.sent.length);
            exchange(4);
            assertThat(claim(atB, a)).as("round %d", round).isTrue();
        }
    }
}
