package io.balsa.cap.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.GossipLimits;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.internal.gossip.GossipNodeAccess;
import io.balsa.cap.internal.gossip.MapRecovery;
import io.balsa.cap.internal.gossip.MemoryNetwork;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.core.NodeId;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(TestTimeouts.TEST_SECONDS)
class EventualMapTest {
    private static final List<NodeId> NODES =
            IntStream.rangeClosed(1, 3).mapToObj(i -> NodeId.of("n" + i)).toList();
    /** On a busy machine, some thousand writes take longer than the usual timeout. */
    private static final Duration LONG = TestTimeouts.DEFAULT;

    private static final EventualMapOptions<String> OPTIONS = EventualMapOptions.of(ValueFormat.text())
            .withSpreading(MapOptions.DEFAULT.withSynchronization(Synchronization.DELTA, 50))
            .withLimits(new GossipLimits(LONG, GossipLimits.DEFAULT.maxBytes(), GossipLimits.DEFAULT.maxValueBytes()));

    private final MemoryNetwork network = new MemoryNetwork();
    private final Map<NodeId, EventualMaps> running = new TreeMap<>();

    @AfterEach
    void closeAll() {
        running.values().forEach(EventualMaps::close);
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(LONG);
    }

    private EventualMap<String> start(int number, EventualMapOptions<String> options) {
        NodeId node = NODES.get(number - 1);
        EventualMaps maps = network.startMaps(node, NODES);
        running.put(node, maps);
        return maps.open("flags", options);
    }

    private List<EventualMap<String>> startAll(EventualMapOptions<String> options) {
        List<EventualMap<String>> maps = List.of(start(1, options), start(2, options), start(3, options));
        await().until(() ->
                running.values().stream().allMatch(one -> one.node().reachable().size() == 2));
        return maps;
    }

    /** Returns when the nodes have compared what they have, as they do at the beginning. The next time is after the interval. */
    private void compareAll(List<EventualMap<String>> maps) {
        List<MapRecovery> comparisons = running.values().stream()
                .map(one -> new MapRecovery(GossipNodeAccess.driverOf(one.node())))
                .toList();
        comparisons.forEach(comparison -> comparison.begin(true));
        await().until(() -> comparisons.stream().allMatch(comparison -> comparison.isDone(Set.of())));
        // Messages keep their order, so an answer comes after all that was sent before the question.
        maps.forEach(map -> map.get("a", Copies.ALL).join());
    }

    @Test
    void aWriteIsOnAsManyNodesAsWereAskedFor() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        maps.get(0).put("a", "1", Copies.ONE).join();
        assertThat(maps.get(0).local("a")).contains("1");
        maps.get(0).put("a", "2", Copies.ALL).join();
        assertThat(maps).allSatisfy(map -> assertThat(map.local("a")).contains("2"));
        maps.get(1).remove("a", Copies.ALL).join();
        assertThat(maps).allSatisfy(map -> assertThat(map.local("a")).isEmpty());
        maps.get(2).put("b", "3", Copies.QUORUM).join();
        assertThat(maps.stream().filter(map -> map.local("b").isPresent())).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void eachPartGoesOnAndAllAgreeAfterTheHeal() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        maps.get(0).put("a", "old", Copies.ALL).join();
        network.isolate(NODES.get(0));
        maps.get(0).put("a", "alone").join();
        maps.get(0).put("mine", "1").join();
        maps.get(1).put("theirs", "2", Copies.QUORUM).join();
        maps.get(1).put("a", "last", Copies.QUORUM).join();
        assertThat(maps.get(0).local()).isEqualTo(Map.of("a", "alone", "mine", "1"));
        assertThat(maps.get(1).local()).isEqualTo(Map.of("a", "last", "theirs", "2"));
        network.heal();
        await().untilAsserted(() -> assertThat(maps)
                .allSatisfy(map -> assertThat(map.local()).isEqualTo(Map.of("a", "last", "mine", "1", "theirs", "2"))));
    }

    @Test
    void saysAtOnceThatTooFewNodesCanBeReached() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        network.isolate(NODES.get(0));
        assertThatThrownBy(() -> maps.get(0).put("a", "1", Copies.QUORUM).join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("'a' in map 'flags' was not changed")
                .hasMessageContaining("2 of 3 nodes, and the nodes n2, n3 can't be reached");
        assertThat(maps.get(0).local("a")).isEmpty();
        assertThatThrownBy(() -> maps.get(0).get("a", Copies.ALL).join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("n2, n3");
        assertThat(maps.get(0).get("a", Copies.ONE).join()).isEmpty();
    }

    @Test
    void namesTheNodesThatDidNotConfirm() {
        EventualMapOptions<String> hasty =
                OPTIONS.withLimits(new GossipLimits(Duration.ofMillis(200), 1 << 20, 1 << 10));
        List<EventualMap<String>> maps = startAll(hasty);
        // It can still be sent to, but no other node hears it.
        network.cut(NODES.get(2), NODES.get(0));
        network.cut(NODES.get(2), NODES.get(1));
        assertThatThrownBy(() -> maps.get(0).put("a", "1", Copies.ALL).join())
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("n3 did not confirm")
                .hasMessageContaining("the change stays");
        assertThat(maps.get(0).local("a")).contains("1");
        assertThatThrownBy(() -> maps.get(0).get("a", Copies.ALL).join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("n3 did not answer");
    }

    @Test
    void aQuorumReadNeverMissesAQuorumWrite() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        network.isolate(NODES.get(2));
        maps.get(0).put("a", "1", Copies.QUORUM).join();
        assertThatThrownBy(() -> maps.get(2).get("a", Copies.QUORUM).join())
                .hasCauseInstanceOf(NotAppliedException.class);

        running.remove(NODES.get(0)).close();
        network.heal();
        await().until(() -> running.get(NODES.get(2)).node().reachable().contains(NODES.get(1)));
        assertThat(maps.get(2).get("a", Copies.QUORUM).join()).contains("1");
    }

    @Test
    void aReadOfAllNodesSeesEveryWriteAndRepairsTheRest() {
        // Only the reads bring anything to a node that missed it.
        EventualMapOptions<String> seldom = OPTIONS.withSpreading(
                MapOptions.DEFAULT.withSynchronization(Synchronization.SNAPSHOT, TimeUnit.HOURS.toMillis(1)));
        List<EventualMap<String>> maps = startAll(seldom);
        compareAll(maps);
        maps.get(0).put("a", "1").join();
        maps.get(0).put("b", "2").join();
        assertThat(maps.get(1).local("a")).isEmpty();
        assertThat(maps.get(1).get("a", Copies.ALL).join()).contains("1");
        assertThat(maps.get(1).local()).containsOnlyKeys("a");
        assertThat(maps.get(2).get("a", Copies.ALL).join()).contains("1");
        assertThat(maps.get(0).get("b", Copies.ALL).join()).contains("2");
        await().untilAsserted(
                        () -> assertThat(maps.get(2).local("b")).as("repaired").contains("2"));
        maps.get(2).put("c", "3").join();
        assertThat(maps.get(0).entries(Copies.ALL).join()).isEqualTo(Map.of("a", "1", "b", "2", "c", "3"));
    }

    @Test
    void theApplicationMergesConcurrentValues() {
        List<EventualMap<String>> maps = startAll(OPTIONS.mergedBy(values -> String.join("+", values)));
        network.isolate(NODES.get(0));
        maps.get(0).put("cart", "apples").join();
        maps.get(1).put("cart", "pears").join();
        network.heal();
        await().untilAsserted(() ->
                assertThat(maps).allSatisfy(map -> assertThat(map.local("cart")).contains("apples+pears")));
        maps.get(2).put("cart", "plums", Copies.ALL).join();
        assertThat(maps).allSatisfy(map -> assertThat(map.local("cart")).contains("plums"));
    }

    @Test
    void aNodeThatStartsAnewGetsEverything() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        for (int i = 0; i < 10_000; i++) {
            var unused = maps.get(0).put("k" + i, "v" + i);
        }
        maps.get(0).put("last", "1", Copies.ALL).join();
        running.remove(NODES.get(2)).close();
        maps.get(1).remove("k0").join();
        EventualMap<String> anew = start(3, OPTIONS);
        await().untilAsserted(() -> assertThat(anew.local()).hasSize(10_000).doesNotContainKey("k0"));
    }

    @Test
    void tellsListenersOfEachKeyAndOfChangesByAllNodes() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        maps.get(0).put("a", "1", Copies.ALL).join();
        Map<String, Optional<String>> heard = new ConcurrentHashMap<>();
        var watch = maps.get(1).watch((key, value) -> {
            heard.put(key, value);
            if (key.equals("bad")) {
                throw new IllegalStateException("a listener that fails");
            }
        });
        await().until(() -> heard.equals(Map.of("a", Optional.of("1"))));
        maps.get(0).put("bad", "2").join();
        maps.get(2).remove("a").join();
        await().until(() -> heard.equals(Map.of("a", Optional.empty(), "bad", Optional.of("2"))));
        watch.close();
        maps.get(1).put("b", "3").join();
        assertThat(heard).doesNotContainKey("b");
    }

    @Test
    void aListenerGetsAKeyAgainOnWhichItThrew() {
        EventualMap<String> map = startAll(OPTIONS).get(0);
        Map<String, String> applied = new ConcurrentHashMap<>();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        var watch = map.watch((key, value) -> {
            if (key.equals("payments") && isBroken.get()) {
                throw new IllegalStateException("a listener that fails");
            }
            applied.put(key, value.orElseThrow());
        });
        map.put("payments", "off").join();
        map.put("search", "on").join();
        await().until(() -> applied.equals(Map.of("search", "on")));
        isBroken.set(false);
        await().until(() -> applied.equals(Map.of("search", "on", "payments", "off")));
        watch.close();
    }

    @Test
    void continuationsMayWaitForOtherRequests() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            String key = "k" + i;
            all.add(maps.get(0)
                    .put(key, "1", Copies.ALL)
                    .thenRun(() -> maps.get(0).put(key, "2", Copies.ALL).join()));
        }
        all.forEach(CompletableFuture::join);
        assertThat(maps.get(2).local().values()).containsOnly("2");
    }

    @Test
    void requestsThatWaitForASilentNodeAreBounded() {
        List<EventualMap<String>> maps =
                startAll(OPTIONS.withLimits(new GossipLimits(Duration.ofMinutes(5), 1 << 20, 1 << 10)));
        network.cut(NODES.get(2), NODES.get(0));
        network.cut(NODES.get(2), NODES.get(1));
        CompletableFuture<Void> write = maps.get(0).put("a", "1", Copies.ALL);
        for (int i = 0; i < 100_000 && !write.isCompletedExceptionally(); i++) {
            write = maps.get(0).put("a", "1", Copies.ALL);
            if (i % 1_024 == 0) {
                // The map has taken those before it.
                write = maps.get(0).put("b", "1", Copies.ONE);
                write.handle((done, refused) -> true).join();
            }
        }
        assertThatThrownBy(write::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("too many requests for the map 'flags' wait for other nodes");
    }

    @Test
    void nodesAgreeWithoutThoseThatAreApart() {
        List<EventualMap<String>> maps = startAll(OPTIONS);
        network.isolate(NODES.get(2));
        maps.get(0).put("a", "1").join();
        MapRecovery recovery = new MapRecovery(
                GossipNodeAccess.driverOf(running.get(NODES.get(0)).node()));
        recovery.begin(false);
        await().until(() -> recovery.isDone(Set.of(NODES.get(2))));
        assertThat(maps.get(1).local("a")).contains("1");
        recovery.begin(false);
        assertThat(recovery.isDone(Set.of())).isFalse();
    }

    @Test
    void refusesWhatIsTooLargeAndTakesNothingAfterItsEnd() {
        EventualMap<String> map = start(1, OPTIONS.withLimits(new GossipLimits(Duration.ofSeconds(1), 2_000, 100)));
        assertThatThrownBy(() -> map.put("", "1").join()).hasMessageContaining("a key has 1 to 1024 characters");
        assertThatThrownBy(() -> map.put("a", "1".repeat(101)).join()).hasMessageContaining("at most 100 are allowed");
        for (int i = 0; i < 20; i++) {
            map.put("k" + i, "1".repeat(100)).exceptionally(refused -> null).join();
        }
        assertThatThrownBy(() -> map.put("more", "1").join()).hasMessageContaining("is full");
        map.remove("k0").join();
        running.get(NODES.get(0)).close();
        assertThatThrownBy(() -> map.put("a", "1").join())
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("the maps of node n1 are closed");
    }

    @ParameterizedTest
    @EnumSource
    void anAwaitedWriteDoesNotWaitForTheInterval(Synchronization synchronization) {
        List<EventualMap<String>> maps =
                startAll(OPTIONS.withSpreading(MapOptions.DEFAULT.withSynchronization(synchronization, 600_000)));
        compareAll(maps);
        maps.get(0).put("a", "1", Copies.ONE).join();
        maps.get(0).put("b", "2", Copies.QUORUM).join();
        maps.get(0).remove("b", Copies.ALL).join();
        assertThat(maps).allSatisfy(map -> await().until(() -> map.local().equals(Map.of("a", "1"))));
    }
}
