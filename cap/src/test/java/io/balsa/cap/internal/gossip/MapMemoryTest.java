package io.balsa.cap.internal.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.map.EventualMaps;
import io.balsa.cap.map.registry.MapRegistry;
import io.balsa.cap.map.registry.RegistryOptions;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryBudget.Use;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Maps on nodes whose budget has 1 MiB for the state and the maps together. */
@Timeout(TestTimeouts.TEST_SECONDS)
class MapMemoryTest {
    private static final int LIMIT = 1 << 20;
    private static final int VALUE_BYTES = 10_000;
    private static final Duration TIMEOUT = TestTimeouts.DEFAULT;
    private static final List<NodeId> IDS = List.of(NodeId.of("a"), NodeId.of("b"), NodeId.of("c"));
    private static final MapOptions OPTIONS = MapOptions.DEFAULT.withSynchronization(Synchronization.DELTA, 50);

    private final MemoryNetwork network = new MemoryNetwork();
    private final List<EventualMaps> started = new ArrayList<>();

    private final class Node {
        private final MemoryBudget budget;
        private final EventualMaps maps;
        private final GossipMap map;

        Node(int place) {
            this(place, MemoryBudget.MIN_HEAP_BYTES, LIMIT);
        }

        Node(int place, long heapBytes, long stateBytes) {
            budget = new MemoryBudget(heapBytes, heapBytes, stateBytes);
            maps = EventualMapsAccess.over(
                    new GossipDriver(network.of(IDS.get(place)), MapMembers.of(IDS), Compression.NONE, budget));
            started.add(maps);
            map = GossipNodeAccess.driverOf(maps.node()).open("m", OPTIONS, GossipLimits.DEFAULT);
        }

        CompletableFuture<Void> put(String key, int bytes) {
            return map.write(key, Optional.of(new byte[bytes]), Copies.ONE);
        }

        CompletableFuture<Void> remove(String key) {
            return map.write(key, Optional.empty(), Copies.ONE);
        }

        /** Sends three times what fits, all at once. Returns how many writes were accepted. */
        int fill(String prefix) {
            List<CompletableFuture<Integer>> writes = IntStream.range(0, 3 * LIMIT / VALUE_BYTES)
                    .mapToObj(i -> put(prefix + i, VALUE_BYTES).handle((done, rejected) -> rejected == null ? 1 : 0))
                    .toList();
            return writes.stream().mapToInt(CompletableFuture::join).sum();
        }

        int keys() {
            AtomicInteger keys = new AtomicInteger();
            map.forEach((key, values) -> keys.incrementAndGet());
            return keys.get();
        }

        RegistryBackend registry() {
            RegistryOptions lasting = new RegistryOptions(Duration.ofHours(1), Duration.ofHours(1), Copies.ONE);
            return new MapRegistry(maps, lasting, OPTIONS, GossipLimits.DEFAULT).backend();
        }

        boolean isComplete() {
            return budget.report(List.of()).incomplete().isEmpty();
        }

        long usedBytes() {
            return budget.share(Use.MAPS).usedBytes();
        }
    }

    @AfterEach
    void close() {
        started.forEach(EventualMaps::close);
    }

    @Test
    void writesInFlightDoNotPassTheLimitAndAFullMapStillShrinks() {
        Node node = new Node(0);
        assertThat(node.fill("k")).isBetween(90, 100);
        assertThat(node.usedBytes()).isBetween((long) LIMIT, LIMIT + 2L * VALUE_BYTES);
        assertThatThrownBy(() -> node.put("more", 1).join())
                .hasMessageContainingAll("is full", "1.0 MiB", "a retry helps only after");
        node.put("k0", VALUE_BYTES).join();
        node.remove("k1").join();
        node.remove("k2").join();
        node.put("more", 1).join();
        node.maps.close();
        assertThat(node.usedBytes()).isZero();
    }

    @Test
    void aFullStateStopsMapsButLeavesTheRegistryAReserve() {
        Node node = new Node(0);
        RegistryBackend registry = node.registry();
        node.budget.share(Use.STATE).charge(LIMIT);
        assertThatThrownBy(() -> node.put("k", 1).join()).hasMessageContaining("their common limit of 1.0 MiB");

        assertThat(registerAll(registry, 100, Map.of())).isBetween(5L, 50L);
        ServiceInstance first = instance(0, Map.of());
        registry.register(first).join();
        assertThat(registry.renew(first).join()).isTrue();
        assertThat(registry.deregister(first.name(), first.id()).join()).isTrue();
    }

    /** Parsed, each of these instances takes about 250 KB, for 12 KB of JSON. */
    @Test
    void instancesCountWithTheirParsedMetadata() {
        Map<String, String> metadata = new HashMap<>();
        IntStream.range(0, 1_000).forEach(i -> metadata.put("m" + i, "v"));
        assertThat(registerAll(new Node(0).registry(), 20, metadata)).isBetween(3L, 5L);
    }

    private static long registerAll(RegistryBackend registry, int count, Map<String, String> metadata) {
        return IntStream.range(0, count)
                .filter(i -> registry.register(instance(i, metadata))
                        .handle((done, rejected) -> rejected == null)
                        .join())
                .count();
    }

    private static ServiceInstance instance(int number, Map<String, String> metadata) {
        ServiceInstance plain = ServiceInstance.of("s", "i" + number, "10.0.0.1", 80);
        return new ServiceInstance(
                plain.name(), plain.id(), plain.address(), plain.port(), metadata, plain.version(), plain.status());
    }

    @Test
    void tombstonesThatAbsentMembersHaveNotSeenAreBounded() {
        Node node = new Node(0);
        for (int i = 0; i < 2_000; i++) {
            node.remove("k".repeat(1_000) + i).join();
        }
        assertThat(node.usedBytes()).isLessThan(LIMIT / 4);
    }

    @Test
    void twoFullSidesOfAPartitionMerge() {
        List<Node> nodes = apart(2, MemoryBudget.MIN_HEAP_BYTES);
        int keys = nodes.get(0).fill("a") + nodes.get(1).fill("b");
        network.heal();
        await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(node -> node.keys() == keys));
    }

    @Test
    void threeFullSidesMergeAsFarAsTheyFitAndCompletelyAfterRemovals() {
        List<Node> nodes = apart(3, 3 * LIMIT);
        // With so small a heap, maps stop at a fifth of it, and merges at two thirds.
        nodes.forEach(node -> node.budget.share(Use.RESERVE).charge(LIMIT * 7 / 10));
        int ofFirst = nodes.get(0).fill("a");
        int ofOthers = nodes.get(1).fill("b") + nodes.get(2).fill("c");
        AtomicInteger maxKeys = new AtomicInteger();
        nodes.forEach(node -> node.map.listen(changed -> maxKeys.accumulateAndGet(node.keys(), Math::max)));
        network.heal();
        await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(node -> node.keys() >= 2 * ofFirst));
        await().atMost(TIMEOUT).until(() -> nodes.stream().noneMatch(Node::isComplete));

        for (int i = 0; i < ofFirst; i++) {
            nodes.get(0).remove("a" + i).join();
        }
        await().atMost(TIMEOUT).until(() -> nodes.stream()
                .allMatch(node -> node.keys() == ofOthers
                        && IntStream.range(0, ofFirst)
                                .allMatch(i -> node.map.values("a" + i).isEmpty())));
        assertThat(maxKeys.get()).isLessThan(5 * ofFirst / 2);
        await().atMost(TIMEOUT).until(() -> nodes.stream().allMatch(Node::isComplete));
    }

    /** As in an upgrade from a version whose maps did not count as state. */
    @Test
    void aNodeWithALowerLimitKeepsAllThatTheClusterStoredAndRejectsOnlyNewWrites() {
        Node before = new Node(0, MemoryBudget.MIN_HEAP_BYTES, 64 * LIMIT);
        assertThat(before.fill("k")).isEqualTo(3 * LIMIT / VALUE_BYTES);
        Node after = new Node(1);
        await().atMost(TIMEOUT).until(() -> after.keys() == before.keys() && after.isComplete());
        assertThatThrownBy(() -> after.put("more", 1).join()).hasMessageContaining("is full");
    }

    @Test
    void aRestartedNodeWhoseHeapIsTooSmallReportsItsCopyAsIncomplete() {
        Node before = new Node(0, MemoryBudget.MIN_HEAP_BYTES, 64 * LIMIT);
        before.fill("k");
        Node after = new Node(1, 3 * LIMIT, LIMIT);
        await().atMost(TIMEOUT).until(() -> after.keys() > before.keys() / 2 && !after.isComplete());
        await().atMost(TIMEOUT).until(before::isComplete);
    }

    private List<Node> apart(int count, long heapBytes) {
        IDS.forEach(from -> IDS.stream().filter(to -> !to.equals(from)).forEach(to -> network.cut(from, to)));
        return IntStream.range(0, count)
                .mapToObj(place -> new Node(place, heapBytes, LIMIT))
                .toList();
    }
}
