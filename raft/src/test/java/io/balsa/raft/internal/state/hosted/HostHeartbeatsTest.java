package io.balsa.raft.internal.state.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import io.balsa.raft.port.MemberMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /** Many sleeping replicas on host a, and the health checks of the last one, which the sweep reaches late. */
    private final class Watched implements TaskRunner {
        final List<Runnable> stops = new ArrayList<>();
        final Activities activities = new Activities();
        LongConsumer watchdog;
        BooleanSupplier check = () -> false;
        int checksOfOthers;
        int checks;

        Watched() {
            for (int group = 0; group < 200; group++) {
                HostHeartbeats.Replica other = a.replica("g" + group);
                assertThat(other.claim(1, 1, List.of(), List.of(), true)).isTrue();
                stops.add(other.watchHealth(this, new Activities(), nanos -> {
                    checksOfOthers++;
                    return false;
                }));
            }
            stops.add(atA.watchHealth(this, activities, nanos -> {
                checks++;
                return check.getAsBoolean();
            }));
            assertThat(checksIn(2)).isOne();
        }

        int checksIn(int rounds) {
            checks = 0;
            checksOfOthers = 0;
            for (int round = 0; round < rounds; round++) {
                nowNanos += TIMEOUT_NANOS / 10;
                a.heartbeats.received(b.id, b.sent);
                a.heartbeats.doWork();
                watchdog.accept(1);
            }
            return checks;
        }

        @Override
        public Runnable watch(LongConsumer ofHost) {
            assertThat(watchdog).isNull();
            watchdog = ofHost;
            return () -> watchdog = null;
        }

        @Override
        public TaskSlot slot(String name) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void sleepingReplicasAreOnlyCheckedInTurn() {
        Watched host = new Watched();
        assertThat(host.checksIn(1)).isZero();
        assertThat(host.checksOfOthers).isEqualTo(AwakeChecks.SWEPT_PER_ROUND);
        assertThat(host.checksIn(200 / AwakeChecks.SWEPT_PER_ROUND)).isOne();

        Runnable last = host.stops.remove(0);
        host.stops.forEach(Runnable::run);
        assertThat(host.checksIn(30)).isZero();
        last.run();
        assertThat(host.watchdog).isNull();
    }

    @ParameterizedTest
    @CsvSource({"request,3", "turn,3", "silent host,3", "short wake,1", "call,1"})
    void eachEventResumesTheChecksOfASleepingReplica(String event, int checks) {
        Watched host = new Watched();
        switch (event) {
            case "request" -> atA.disturb();
            case "turn" -> atA.withdraw();
            case "short wake" -> claim(atA, b);
            case "call" -> host.activities.run(Part.READ, false, () -> {});
            default -> {
                b.sent = new byte[0];
                host.checksIn(5);
            }
        }
        assertThat(host.checksIn(3)).isEqualTo(checks);
    }

    @Test
    void allSleepingReplicasAreCheckedWhileTheirHostIsBlocked() {
        Watched host = new Watched();
        host.checksIn(0);
        host.watchdog.accept(1);
        assertThat(host.checks + host.checksOfOthers).isEqualTo(host.stops.size());
    }

    @Test
    void aCheckRunsAgainIfItAsksToOrMissesACallOrFails() {
        Watched host = new Watched();
        claim(atA, b);
        host.check = () -> true;
        assertThat(host.checksIn(2)).isEqualTo(2);
        host.check = () -> {
            host.activities.run(Part.READ, false, () -> {});
            return false;
        };
        assertThat(host.checksIn(2)).isEqualTo(2);
        host.check = () -> {
            throw new IllegalStateException("broken");
        };
        assertThatThrownBy(() -> host.checksIn(1)).hasMessage("broken");
        host.check = () -> false;
        assertThat(host.checksIn(2)).isOne();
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
