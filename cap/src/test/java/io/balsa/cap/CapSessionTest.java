package io.balsa.cap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.internal.gossip.MemoryNetwork;
import io.balsa.cap.map.EventualMap;
import io.balsa.cap.map.EventualMapOptions;
import io.balsa.cap.map.EventualMaps;
import io.balsa.cap.map.ValueFormat;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.transaction.TransactionId;
import io.balsa.statemachine.transaction.Transactions;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions at real nodes, one of which is cut off. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
@Tag("full")
class CapSessionTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;

    private final LocalCluster cluster = LocalCluster.start(3);
    private final Map<NodeId, CapManager> managers = new ConcurrentHashMap<>();
    private final Map<NodeId, EventualMaps> maps = new HashMap<>();
    private volatile String cutOff = "";

    private void start(String... keysAndValues) {
        Map<String, String> texts = new HashMap<>();
        // Long enough for a busy machine: no node is taken for lost before the test cuts it off.
        texts.put("cap.partition_tolerance.partition_detection.failure_threshold", "6");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            texts.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        for (String id : cluster.ids()) {
            CoordinationNode node = cluster.node(id);
            NodeId self = node.id();
            managers.put(
                    self,
                    CapManager.start(
                            CapOptions.read(texts),
                            new EmbeddedCapNode(
                                    node,
                                    (to, message) -> {
                                        CapManager receiver = managers.get(to);
                                        if (receiver != null
                                                && !cutOff.equals(self.value())
                                                && !cutOff.equals(to.value())) {
                                            receiver.receive(self, message);
                                        }
                                    },
                                    Optional.ofNullable(maps.get(self)).map(EventualMaps::node))));
        }
        // A node that started before the others may not have reached them yet.
        await().atMost(LONG).until(() -> managers.values().stream()
                .allMatch(manager -> manager.driver().watchesAll()
                        && manager.state().unreachable().isEmpty()));
    }

    @AfterEach
    void stop() {
        managers.values().forEach(CapManager::close);
        maps.values().forEach(EventualMaps::close);
        cluster.close();
    }

    private CapManager manager(String id) {
        return managers.get(NodeId.of(id));
    }

    private Session open(String id) {
        return cluster.node(id)
                .openSession(
                        SessionOptions.builder().requestTimeout(LONG).ttl(LONG).build());
    }

    private void cutOff(String id) {
        cluster.cutOff(id);
        cutOff = id;
    }

    private void reconnect() {
        cluster.reconnect(cutOff);
        cutOff = "";
    }

    @Test
    void aBlockingWriteThatWaitsForATwoPhaseCommitHoldsUpNoOtherThread() throws Exception {
        start();
        try (Session shared = open("n1");
                CapSession session = new CapSession(shared, manager("n1"))) {
            String group = shared.participant().identify().get();
            TransactionId stuck = new TransactionId("f".repeat(32), 7, 1);
            shared.participant()
                    .prepare(group, stuck, List.of(), List.of(Transactions.put("locked", "")))
                    .get();
            FutureTask<Long> blocked =
                    new FutureTask<>(() -> session.keyValues().put("locked", "value"));
            Thread writer = new Thread(blocked);
            writer.start();
            await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);

            long overtaking = session.keyValues().put("free", "value");
            shared.participant().finish(group, stuck, false).get();
            assertThat(blocked.get()).isGreaterThan(overtaking);
        }
    }

    @Test
    void aNodeThatIsCutOffRefusesAtOnceAnswersOldValuesAndCatchesUp() {
        start();
        try (Session aside = open("n1");
                Session among = open("n2");
                CapSession session = new CapSession(aside, manager("n1"))) {
            KeyValues values = session.keyValues();
            values.put("key", "old");
            assertThat(values.get("key")).map(KeyValue::text).contains("old");
            // A follower may apply it a little later.
            await().atMost(LONG)
                    .until(() -> values.get("key", ReadConsistency.LOCAL).isPresent());
            cutOff("n1");
            await().atMost(LONG).until(() -> !manager("n1").state().hasQuorum());

            assertThatThrownBy(() -> values.get("key"))
                    .isInstanceOf(NoQuorumException.class)
                    .hasMessageContaining("node n1 can't reach n2, n3");
            assertThatThrownBy(() -> values.put("key", "lost")).isInstanceOf(NoQuorumException.class);
            assertThatThrownBy(() -> session.strong(() -> aside.transaction()
                                    .then(Transactions.put("key", "lost"))
                                    .commitAsync())
                            .join())
                    .hasCauseInstanceOf(NoQuorumException.class);
            among.keyValues().put("key", "new");
            assertThat(values.get("key", ConsistencyLevel.EVENTUAL.readConsistency()))
                    .map(KeyValue::text)
                    .contains("old");
            assertThat(values.get("key", ConsistencyLevel.WEAK.readConsistency()))
                    .map(KeyValue::text)
                    .contains("old");

            reconnect();
            await().atMost(LONG).until(() -> manager("n1").state().mode() == CapMode.NORMAL);
            assertThat(values.get("key")).map(KeyValue::text).contains("new");
        }
    }

    @Test
    void aDegradedNodeReadsAsTheStrategySaysUnlessTheCallerNamesALevel() {
        start("cap.availability.degradation.degradation_strategy", "cache_only");
        try (Session usual = open("n1");
                CapSession session = new CapSession(usual, manager("n1"))) {
            KeyValues values = session.keyValues();
            values.put("key", "first");
            values.get("key");
            values.put("key", "second");
            manager("n1").degrade();

            assertThat(values.get("key")).map(KeyValue::text).contains("first");
            assertThat(values.get("key", ConsistencyLevel.STRONG.readConsistency()))
                    .map(KeyValue::text)
                    .contains("second");
            assertThatThrownBy(() -> values.put("key", "third")).hasMessageContaining("takes no writes");
            manager("n1").restore();
            assertThat(values.get("key")).map(KeyValue::text).contains("second");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"data_sync", "state_transfer"})
    void aRecoveryWaitsForTheMaps(String strategy) {
        MemoryNetwork network = new MemoryNetwork();
        Map<String, EventualMap<String>> flags = new HashMap<>();
        List<NodeId> members = cluster.ids().stream().map(NodeId::of).toList();
        for (NodeId member : members) {
            EventualMaps opened = network.startMaps(member, members);
            maps.put(member, opened);
            flags.put(member.value(), opened.open("flags", EventualMapOptions.of(ValueFormat.text())));
        }
        start(
                "cap.partition_tolerance.partition_recovery.recovery_strategy",
                strategy,
                "cap.partition_tolerance.partition_recovery.recovery_timeout",
                "3s");
        cutOff("n1");
        network.isolate(NodeId.of("n1"));
        flags.get("n1").put("aside", "1").join();
        flags.get("n2").put("among", "2").join();
        await().atMost(LONG).until(() -> manager("n1").state().mode() == CapMode.DEGRADED);
        // Not before: the node may have recovered once already, if it started before the others.
        Set<CapCause> causes = ConcurrentHashMap.newKeySet();
        manager("n1").addListener(event -> causes.add(event.now().cause()));

        reconnect();
        await().atMost(LONG).until(() -> causes.contains(CapCause.RECOVERY_TIMED_OUT));
        assertThat(causes).doesNotContain(CapCause.AGREED);
        network.heal();
        await().atMost(LONG).until(() -> causes.contains(CapCause.AGREED));

        assertThat(flags.get("n1").local()).containsOnlyKeys("aside", "among");
        assertThat(flags.get("n2").local()).containsOnlyKeys("aside", "among");
        assertThat(flags.get("n3").local()).containsOnlyKeys("aside", "among");
    }

    @Test
    void withAllEachNodeMustBeConnected() {
        start("cap.consistency.write_consistency", "all");
        try (Session usual = open("n2");
                CapSession session = new CapSession(usual, manager("n2"))) {
            session.keyValues().put("key", "value");
            cutOff("n1");
            await().atMost(LONG)
                    .until(() -> !manager("n2").state().unreachable().isEmpty());

            assertThat(session.keyValues().get("key")).isPresent();
            assertThat(session.keyValues().list(KeyRange.of("k"))).hasSize(1);
            assertThatThrownBy(() -> session.keyValues().put("key", "value"))
                    .isInstanceOf(NoQuorumException.class)
                    .hasMessageContaining("write_consistency is all, and node n2 can't reach [n1]");
        }
    }
}
