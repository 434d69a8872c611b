package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.StateFullException;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One client has filled the state with everything that it may fill. */
@Tag("case-104")
class FullStateTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final int MAX_BYTES = 1 << 20;

    @Test
    void locksSessionsAndElectionsStillWork() {
        try (TestCluster cluster = TestCluster.withMaxStateBytes(MAX_BYTES);
                Session filler = Session.connect(cluster.clientAddresses())) {
            LockGrant before =
                    filler.locks().acquire(LockRequest.exclusive("before", TTL)).orElseThrow();
            filler.latches().set("latch", 2);
            fill(i -> filler.keyValues().put("large" + i, new byte[50_000]));
            fill(i -> filler.keyValues().put("small" + i, new byte[3_000]));
            fill(i -> filler.counters().add("counter" + i, 1));
            fill(i -> filler.services().register(ServiceInstance.of("web", "i" + i, "host", 80)));
            assertThatThrownBy(() -> filler.keyValues().put("more", "x"))
                    .isInstanceOf(StateFullException.class)
                    .hasMessageMatching(
                            ".*the replicated state is full: it takes .* of the 1.0 MiB that node n1 has for it;"
                                    + " delete keys or service instances, or restart that node .*");

            for (int i = 0; i < 20; i++) {
                try (Session session = Session.connect(cluster.clientAddresses());
                        LeaderElection election = LeaderElection.of(session, "leader" + i, "me", TTL)) {
                    LockGrant grant = session.locks()
                            .acquire(LockRequest.exclusive("lock" + i, TTL))
                            .orElseThrow();
                    assertThat(session.locks().renew(grant.id(), TTL)).isPresent();
                    assertThat(election.campaign()).succeedsWithin(TestTimeouts.DEFAULT);
                    assertThat(session.barriers().arrive("barrier" + i, 1, TTL)).isPresent();
                }
            }
            assertThat(filler.locks().release(before.id())).isTrue();
            assertThat(filler.keyValues().delete("large0")).isTrue();
            assertThat(filler.latches().add("latch", -1, 0).after()).isEqualTo(1);
            assertThat(filler.counters().delete("counter0")).isTrue();
            assertThat(filler.services().deregister("web", "i0")).isTrue();
        }
    }

    private static void fill(IntConsumer write) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < MAX_BYTES; i++) {
                        write.accept(i);
                    }
                })
                .isInstanceOf(StateFullException.class);
    }
}
