package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a client without a session reads and writes. The cluster has one node, so nothing but the tests adds log entries. */
class StateClientTest {
    /** A leader records the time after two election timeouts, which would be counted too. */
    @RegisterExtension
    static final TestClients CLIENTS = new TestClients(() -> TestCluster.inMemory(1, Duration.ofMinutes(5)));

    /** Before the first command, the leader writes that all members know the newest format. */
    @BeforeEach
    void writeTheFirstCommand() {
        CLIENTS.withoutSession().keyValues().put("first", "command");
    }

    private static long lastIndex() {
        return CLIENTS.cluster().node("n1").status().lastIndex();
    }

    private static long entriesOf(Runnable requests) {
        long before = lastIndex();
        requests.run();
        return lastIndex() - before;
    }

    @Test
    void readsAddNoLogEntry() {
        long entries = entriesOf(() -> {
            try (StateClient client = StateClient.connect(CLIENTS.addresses())) {
                for (ReadConsistency consistency : ReadConsistency.values()) {
                    assertThat(client.keyValues().get("no such key", consistency))
                            .isEmpty();
                    assertThat(client.services("no such service", consistency).services())
                            .isEmpty();
                    assertThat(client.counters()
                                    .get("no such counter", consistency)
                                    .value())
                            .isZero();
                }
                assertThat(client.lock("no such lock").isHeld()).isFalse();
                assertThat(client.locks("no such lock")).isEmpty();
            }
        });

        assertThat(entries).isZero();
    }

    @Test
    void eachWriteAddsOneLogEntry() {
        StateClient client = CLIENTS.withoutSession();
        assertThat(entriesOf(() -> client.keyValues().put("key", "value"))).isEqualTo(1);
        assertThat(client.keyValues().get("key", ReadConsistency.SESSION))
                .map(KeyValue::text)
                .contains("value");
        assertThat(entriesOf(() -> client.keyValues().compareAndSet("key", Expected.value("value"), new byte[1])))
                .isEqualTo(1);
        assertThat(entriesOf(() -> client.keyValues().delete("key"))).isEqualTo(1);
        assertThat(entriesOf(() -> client.counters().add("jobs", 2))).isEqualTo(1);
        assertThat(entriesOf(() -> client.latches().set("gate", 1))).isEqualTo(1);
        assertThat(entriesOf(() -> client.deregisterService("shop", "no such instance")))
                .isEqualTo(1);
    }

    /** A member that does not know the newest commands may stay for long, and a held lock must outlive the update. */
    @Test
    void aLeaseTakesOneLogEntryAndItsReleaseAnother() {
        StateClient newer = CLIENTS.withoutSession();
        FaultyService leader = new FaultyService(CLIENTS.connectionBefore(FormatVersions.WITH_LEASES));
        List<Command.OperationCase> sent = new CopyOnWriteArrayList<>();
        leader.refuse(command -> {
            sent.add(command.getOperationCase());
            return Error.Code.UNSPECIFIED;
        });
        StateClient older = CLIENTS.withoutSession(CLIENTS.through(leader), SessionOptions.defaults());
        LockRequest lock = LockRequest.exclusive("lease", Duration.ofMinutes(1));

        assertThat(entriesOf(() -> release(newer, acquire(newer, lock)))).isEqualTo(2);
        release(older, acquire(older, lock));
        TestClients.awaitThat(() -> sent.contains(Command.OperationCase.CLOSE_SESSION));
        release(newer, acquire(older, lock));
        release(older, acquire(newer, lock));
    }

    @Test
    void aLeaseThatIsNotGrantedTakesOneCommand() {
        FaultyService server = CLIENTS.faultyConnection();
        StateClient client = CLIENTS.withoutSession(CLIENTS.through(server), SessionOptions.defaults());
        LockRequest lock = LockRequest.exclusive("taken", Duration.ofMinutes(1));
        LockId id = acquire(CLIENTS.withoutSession(), lock);

        assertThat(client.acquireLockAsync(lock, Optional.empty()).join()).isEmpty();
        assertThat(server.proposals()).isEqualTo(1);
        server.refuse(command -> Error.Code.LIMIT);
        assertThatThrownBy(() -> acquire(client, lock)).hasCauseInstanceOf(NotAppliedException.class);
        assertThat(server.proposals()).isEqualTo(2);
        release(CLIENTS.withoutSession(), id);
    }

    private static LockId acquire(StateClient client, LockRequest lock) {
        return client.acquireLockAsync(lock, Optional.empty())
                .join()
                .orElseThrow()
                .id();
    }

    private static void release(StateClient client, LockId id) {
        assertThat(client.releaseLockAsync(id).join()).isTrue();
    }

    /** The cluster can't recognize the write if it comes again. */
    @Test
    void aWriteWhoseAnswerIsLostIsNotSentAgain() {
        FaultyService server = CLIENTS.faultyConnection();
        StateClient client = CLIENTS.withoutSession(CLIENTS.through(server), SessionOptions.defaults());
        server.loseReplies(1);

        assertThatThrownBy(() -> client.counters().add("lost", 1))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("add to counter 'lost' may or may not have been applied");
        assertThat(server.proposals()).isEqualTo(1);
        assertThat(client.counters().get("lost").value()).isEqualTo(1);
    }

    /** As during a rolling upgrade: the leader refuses what an older member would halt at. */
    @Test
    void writesUseASessionWhileAMemberDoesNotKnowTheirFormat() {
        RaftClient connected = CLIENTS.through(CLIENTS.connectionBefore(FormatVersions.WITHOUT_SESSION));
        long entries = entriesOf(() -> {
            try (StateClient client = StateClient.over(connected, SessionOptions.defaults())) {
                assertThat(client.counters().add("upgrade", 1).after()).isEqualTo(1);
                assertThat(client.counters().add("upgrade", 1).after()).isEqualTo(2);
            }
        });

        assertThat(entries)
                .as("the beginning and the end of one session, and two commands")
                .isEqualTo(4);
    }

    @Test
    void theLastOfThreeNodesAnswersLocalReads() {
        try (TestCluster three = TestCluster.inMemory(3)) {
            three.awaitLeader();
            try (Session session = Session.connect(three.clientAddresses())) {
                session.keyValues().put("key", "value");
            }
            String last = three.awaitFollower();
            try (StateClient client = StateClient.connect(three.node(last).clientAddress())) {
                // Linearizable, so this node has applied the write before the others stop.
                assertThat(client.keyValues().get("key")).isPresent();
                List.of("n1", "n2", "n3").stream()
                        .filter(id -> !id.equals(last))
                        .forEach(three::stop);
            }

            try (StateClient client = StateClient.connect(
                    three.clientAddresses(),
                    SessionOptions.builder()
                            .requestTimeout(TestTimeouts.DEFAULT)
                            .build())) {
                assertThat(client.keyValues().get("key", ReadConsistency.LOCAL))
                        .map(KeyValue::text)
                        .contains("value");
            }
        }
    }
}
