package io.balsa.cap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.internal.client.CapRequester;
import io.balsa.cap.internal.gossip.ClusterMembers;
import io.balsa.cap.internal.protocol.CapRequests;
import io.balsa.cap.internal.service.CapService;
import io.balsa.cap.internal.service.ServedData;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.RegistryDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.ServiceSelection;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.local.LocalCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.testrules.TestTimeouts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Maps and services that need no quorum, for clients of real nodes. */
@Timeout(TestTimeouts.TEST_SECONDS)
class CapClientTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;

    private static final CapOptions OPTIONS = CapOptions.read(
            Map.of("cap.strategy", "cp", "cap.services.cache-", "ap", "cap.maps.flags", "ap", "cap.maps.other", "ap"));

    /** What a node without {@link CapService} does with a query that it can't read. */
    private static final RaftService WITHOUT_CAP =
            request -> CompletableFuture.completedFuture(new ClientResponse.Invalid("an unknown query"));

    private static final RaftService DOWN =
            request -> CompletableFuture.completedFuture(new ClientResponse.Unavailable("n9: connection refused"));

    private final LocalCluster cluster = LocalCluster.start(3);
    private final Map<String, ServedData> data = new HashMap<>();
    private final Map<String, CapService> services = new HashMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    void start() {
        for (String id : cluster.ids()) {
            data.put(id, ServedData.open(cluster.node(id), OPTIONS).orElseThrow());
            CapService service = new CapService(WITHOUT_CAP, OPTIONS, SystemClock.INSTANCE);
            service.serve(data.get(id));
            services.put(id, service);
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable closeable : opened) {
            closeable.close();
        }
        data.values().forEach(ServedData::close);
        cluster.close();
    }

    private static CapClient client(RaftService... nodes) {
        return new CapClient(new CapRequester(List.of(nodes), LONG, () -> {}));
    }

    private static List<String> texts(List<byte[]> values) {
        return values.stream()
                .map(value -> new String(value, StandardCharsets.UTF_8))
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aNodeAloneServesMapsAndTellsTheOthersLater() {
        CapClient first = client(services.get("n1"));
        CapClient second = client(DOWN, WITHOUT_CAP, services.get("n2"));
        first.put("flags", "dark", bytes("on")).join();
        await().atMost(LONG)
                .until(() -> texts(second.get("flags", "dark").join()).equals(List.of("on")));

        cluster.cutOff("n1");
        first.put("flags", "dark", bytes("off")).join();
        assertThat(texts(first.get("flags", "dark").join())).containsExactly("off");
        first.remove("flags", "dark").join();
        first.put("flags", "light", bytes("on")).join();
        assertThat(first.entries("flags").join()).containsOnlyKeys("light");
        assertThat(first.entries("other").join()).isEmpty();
        cluster.reconnect("n1");
        await().atMost(LONG).until(() -> second.entries("flags")
                .join()
                .keySet()
                .equals(first.entries("flags").join().keySet()));
    }

    @Test
    void aListComesInPartsIfItIsLong() {
        CapClient client = client(services.get("n3"));
        byte[] large = new byte[200_000];
        for (int i = 0; i < 20; i++) {
            client.put("flags", "key" + i, large).join();
        }
        assertThat(client.entries("flags").join()).hasSize(20).allSatisfy((key, values) -> assertThat(values)
                .containsExactly(large));
    }

    @Test
    void instancesAreRegisteredAtOneNodeAndListedByTheOthers() {
        ServiceInstance instance =
                new ServiceInstance("cache-a", "1", "10.0.0.1", 80, Map.of("zone", "z"), "v", ServiceStatus.HEALTHY);
        CapClient second = client(services.get("n2"));
        ServiceDiscovery discovery =
                RegistryDiscovery.over(client(services.get("n1")).registry(), DiscoveryOptions.defaults());
        opened.add(discovery);
        discovery.register(instance);
        assertThat(discovery.discover("cache-a").instances()).containsExactly(instance);
        await().atMost(LONG).until(() -> second.registry()
                .list(ServiceSelection.all(), ReadConsistency.LOCAL)
                .join()
                .instances()
                .equals(List.of(instance)));
        assertThat(discovery.deregister("cache-a", "1")).isTrue();
        assertThat(discovery.deregister("cache-a", "1")).isFalse();
    }

    @Test
    @Tag("slow")
    void anInstanceLastsWithoutHeartbeatsAsLongAsItsClientHasChosen() {
        CapClient client = client(services.get("n1"));
        RegistryBackend patient = client.registry(Duration.ofHours(1));
        RegistryBackend hasty = client.registry(Duration.ofSeconds(3));
        assertThat(patient.heartbeat()).contains(Duration.ofSeconds(5));
        assertThat(hasty.heartbeat()).contains(Duration.ofSeconds(1));

        // Without heartbeats from here on.
        patient.register(ServiceInstance.of("cache-a", "patient", "10.0.0.1", 80))
                .join();
        hasty.register(ServiceInstance.of("cache-a", "hasty", "10.0.0.1", 81)).join();
        await().atMost(LONG).until(() -> !ids(client).contains("hasty"));
        assertThat(ids(client)).containsExactly("patient");
        assertThatThrownBy(() -> client.registry(Duration.ofDays(2))).hasMessageContaining("from 1 s to 24 h");
    }

    private static List<String> ids(CapClient client) {
        return client.registry().list(ServiceSelection.all(), ReadConsistency.LOCAL).join().instances().stream()
                .map(ServiceInstance::id)
                .toList();
    }

    @Test
    void aServiceSaysWhichStrategyItHas() {
        CapClient client = client(services.get("n1"));
        assertThat(client.strategiesOf("cache-a").join()).isEqualTo(new CapClient.ServiceStrategies(true, false));
        assertThat(client.strategiesOf("orders").join()).isEqualTo(new CapClient.ServiceStrategies(false, true));
        assertThat(client.strategiesOf("").join()).isEqualTo(new CapClient.ServiceStrategies(true, true));
        assertThat(client(DOWN, WITHOUT_CAP).strategiesOf("cache-a").join())
                .isEqualTo(new CapClient.ServiceStrategies(false, true));
        CapClient hasty = new CapClient(new CapRequester(List.of(DOWN), Duration.ofMillis(1), () -> {}));
        assertThatThrownBy(() -> hasty.strategiesOf("cache-a").join()).hasMessageContaining("connection refused");
    }

    /** The service would go into the replicated log otherwise, where other clients do not look for it. */
    @Test
    void whileNoNodeAnswersTheStrategyOfAServiceIsNotGuessed() {
        AtomicInteger attempts = new AtomicInteger();
        RaftService slow = request -> attempts.incrementAndGet() < 3
                ? DOWN.submit(request)
                : services.get("n1").submit(request);
        assertThat(client(slow).strategiesOf("cache-a").join()).isEqualTo(new CapClient.ServiceStrategies(true, false));
    }

    /** A node that reaches no other. */
    private record Alone(NodeId self) implements MemberMessages {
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
            return false;
        }
    }

    @Test
    void aWriteGoesToTheNextNodeIfTheFirstReachesTooFewOthers() {
        CapOptions quorum =
                CapOptions.read(Map.of("cap.strategy", "ap", "cap.consistency.write_consistency", "quorum"));
        List<CapService> nodes = new ArrayList<>();
        for (String id : cluster.ids()) {
            CoordinationNode node = cluster.node(id);
            data.remove(id).close();
            data.put(
                    id,
                    id.equals("n1")
                            ? new ServedData(
                                    new Alone(node.id()),
                                    new ClusterMembers(node),
                                    quorum,
                                    CoordinationNodeAccess.running(node).memory())
                            : ServedData.open(node, quorum).orElseThrow());
            nodes.add(new CapService(WITHOUT_CAP, quorum, SystemClock.INSTANCE));
            nodes.get(nodes.size() - 1).serve(data.get(id));
        }
        CapClient first = client(nodes.get(0));
        assertThatThrownBy(() -> first.put("flags", "dark", bytes("off")).join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("'dark' in map 'flags' was not changed: it asks for 2 of 3 nodes");
        assertThatThrownBy(() -> first.registry()
                        .register(ServiceInstance.of("web", "1", "10.0.0.1", 80))
                        .join())
                .hasMessageContaining("instance '1' of service 'web' was not");

        await().atMost(LONG).until(() -> data.get("n2").node().reachable().contains(NodeId.of("n3")));
        CapClient all = client(nodes.get(0), nodes.get(1));
        all.put("flags", "dark", bytes("off")).join();
        assertThat(texts(all.get("flags", "dark").join())).containsExactly("off");
    }

    @Test
    void aNodeThatStartsNamesStrategiesButSendsClientsElsewhere() {
        CapService starting = new CapService(WITHOUT_CAP, OPTIONS, SystemClock.INSTANCE);
        assertThat(client(starting).strategiesOf("cache-a").join())
                .isEqualTo(new CapClient.ServiceStrategies(true, false));
        assertThat(client(starting, services.get("n1")).get("flags", "k").join())
                .isEmpty();
        assertThatThrownBy(() -> client(starting).get("flags", "k").join())
                .hasMessageContaining("the node is starting");
    }

    @Test
    void whatIsConsistentOrWrongIsRefusedWithTheWayOut() {
        CapClient client = client(services.get("n1"));
        assertThatThrownBy(() -> client.put("orders", "k", bytes("v")).join())
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("the map 'orders' has the strategy cp")
                .hasMessageContaining("set cap.maps.orders to ap");
        assertThatThrownBy(() -> client.put("flags", "", bytes("v")).join())
                .hasMessageContaining("a key has from 1 to 1018 characters in the map 'flags'");
        assertThatThrownBy(() -> client.registry().deregister("orders", "1").join())
                .hasMessageContaining("set cap.services.orders to ap");
        assertThatThrownBy(() -> client(DOWN, WITHOUT_CAP).get("flags", "k").join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("n9: connection refused; a node keeps no maps");
    }

    @Test
    void damagedRequestsAreRefused() {
        for (byte[] content : List.of(new byte[] {127, 1}, new byte[0])) {
            ClientRequest.ForPart request = new ClientRequest.ForPart(CapRequests.PART, content, false, 1_000);
            CapService service = services.get("n1");
            byte[] answer = ((ClientResponse.Answer) service.submit(request).join()).answer();
            assertThat(service.resultOf(request, answer)).isNotEqualTo("done");
            assertThat(CapRequests.answer(answer)).hasValueSatisfying(read -> assertThat(read.getReason())
                    .matches("the request is damaged|this node does not know.*"));
        }
    }
}
