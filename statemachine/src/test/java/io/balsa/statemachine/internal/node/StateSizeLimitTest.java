package io.balsa.statemachine.internal.node;

import static io.balsa.statemachine.transaction.Transactions.acquire;
import static io.balsa.statemachine.transaction.Transactions.add;
import static io.balsa.statemachine.transaction.Transactions.counter;
import static io.balsa.statemachine.transaction.Transactions.delete;
import static io.balsa.statemachine.transaction.Transactions.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.StateFullException;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster of real nodes whose state has reached its limit. */
@Tag("slow")
class StateSizeLimitTest {
    private static final long MIB = 1 << 20;
    private static final int VALUE_BYTES = 200_000;
    private static final Duration LONG_WAIT = TestTimeouts.DEFAULT;

    @Test
    void aFullStateRefusesOnlyValues() {
        try (TestCluster cluster = TestCluster.withMaxStateBytes(2 * MIB, 2 * MIB, 2 * MIB);
                Session session = Session.connect(cluster.clientAddresses())) {
            int written = fill(session);
            assertThat(written).isBetween(8, 10);

            assertThat(session.state()).as("a refusal is an answer").isEqualTo(SessionState.CONNECTED);

            // Small commands and new sessions may exceed the limit.
            session.keyValues().put("small", "x");
            try (Session another = Session.connect(cluster.clientAddresses())) {
                assertThat(another.keyValues().delete("k0")).isTrue();
            }
            assertThat(session.locks().acquire(LockRequest.exclusive("lock", Duration.ofSeconds(10))))
                    .isPresent();

            fillWith(session, "small", 4_000);
            assertThat(session.services().register(ServiceInstance.of("web", "a", "host", 80)))
                    .as("clients register their services again in each new session")
                    .isPositive();
            // A transaction counts as what it does.
            assertThatThrownBy(() -> session.transaction()
                            .then(add(counter("sold"), 1), put("more", new byte[4_000]))
                            .commit())
                    .isInstanceOf(StateFullException.class);
            assertThat(session.transaction()
                            .then(
                                    add(counter("sold"), 1),
                                    acquire(LockRequest.exclusive("orders", Duration.ofSeconds(10))),
                                    delete("small0"))
                            .commit()
                            .succeeded())
                    .isTrue();
            for (int i = 0; i < 1_000; i++) {
                session.keyValues().delete("small" + i);
            }

            session.keyValues().put("k0", new byte[VALUE_BYTES]);
            assertThatThrownBy(() -> session.keyValues().put("more", new byte[VALUE_BYTES]))
                    .isInstanceOf(StateFullException.class);
        }
    }

    @Test
    void theSmallestLimitOfAllVotersCounts() {
        try (TestCluster cluster = TestCluster.withMaxStateBytes(3 * MIB, 3 * MIB, 3 * MIB / 2);
                Session session = Session.connect(cluster.clientAddresses())) {
            // A node reports its limit before its first answer.
            Awaitility.await("both others have answered the leader")
                    .atMost(LONG_WAIT)
                    .until(() -> cluster.nodes().stream().anyMatch(StateSizeLimitTest::wasAnsweredByTwo));

            assertThat(fill(session)).isBetween(5, 7);
            assertThatThrownBy(() -> session.keyValues().put("more", new byte[VALUE_BYTES]))
                    .isInstanceOf(StateFullException.class)
                    .hasMessageContaining("put 'more'")
                    .hasMessageContaining("of the 1.5 MiB that node n3 has for it")
                    .hasMessageContaining("-Xmx")
                    .hasMessageContaining("state.max_bytes");
            assertThat(cluster.node("n3").status().stateSize().orElseThrow().maxBytes())
                    .isEqualTo(3 * MIB / 2);
        }
    }

    /** Released locks take no memory, but their sessions do for a while. */
    @Test
    void aLockWithASessionOfItsOwnCountsAsBoth() {
        try (TestCluster cluster = TestCluster.withMaxStateBytes(MIB);
                Session session = Session.connect(cluster.clientAddresses());
                RaftClient client = MemberFormatsTest.connect(cluster);
                StateClient gateway = StateClient.connect(cluster.clientAddresses())) {
            fill(session);
            fillWith(session, "small", 4_000);
            LockRequest lock = LockRequest.exclusive("lock", Duration.ofMinutes(1));
            assertThat(gateway.acquireLockAsync(lock, Optional.empty()).join()).isPresent();
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 2_000; i++) {
                            client.propose(openSession(i), LONG_WAIT, true).join();
                        }
                    })
                    .hasCauseInstanceOf(StateFullException.class);

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            gateway.acquireLockAsync(lock, Optional.empty()).join();
                        }
                    })
                    .hasCauseInstanceOf(StateFullException.class);
            assertThat(session.locks().acquire(LockRequest.exclusive("other", Duration.ofMinutes(1))))
                    .isPresent();
        }
    }

    private static byte[] openSession(int number) {
        OpenSession open = OpenSession.newBuilder()
                .setTtlMillis(Duration.ofHours(1).toMillis())
                .setNonce(ByteString.copyFromUtf8("%016d".formatted(number)))
                .setClientName("x".repeat(500))
                .build();
        return Command.newBuilder().setVersion(1).setOpenSession(open).build().toByteArray();
    }

    private static boolean wasAnsweredByTwo(CoordinationNode leader) {
        return leader.status().progress().stream()
                        .filter(member -> member.matchIndex() > 0)
                        .count()
                == 2;
    }

    /** @return the number of values that were accepted */
    private static int fill(Session session) {
        return fillWith(session, "k", VALUE_BYTES);
    }

    private static int fillWith(Session session, String prefix, int valueBytes) {
        int written = 0;
        try {
            while (written < 1_000) {
                session.keyValues().put(prefix + written, new byte[valueBytes]);
                written++;
            }
        } catch (StateFullException full) {
            return written;
        }
        throw new AssertionError("nothing was refused");
    }
}
