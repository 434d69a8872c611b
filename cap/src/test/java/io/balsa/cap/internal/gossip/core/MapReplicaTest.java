package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.sizeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.cap.internal.gossip.core.MapMessage.Item;
import io.balsa.cap.internal.gossip.core.MapMessage.KeyState;
import io.balsa.raft.core.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with a map, in situations that are made step by step. */
class MapReplicaTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");
    private static final List<NodeId> NODES = List.of(A, B, C);
    private static final long INTERVAL_MILLIS = 1_000;

    private record Line(NodeId from, NodeId to) {}

    private final Map<NodeId, MapReplica> replicas = new TreeMap<>();
    /** Messages on these lines are lost, and the sender does not notice. */
    private final Set<Line> silent = new HashSet<>();

    private MapOptions options = MapOptions.DEFAULT;
    private long millis = 1_000_000;
    /** How far the clocks of nodes are ahead. */
    private final Map<NodeId, Long> ahead = new TreeMap<>();

    private long clockOf(NodeId node) {
        return millis + ahead.getOrDefault(node, 0L);
    }

    /** Starts a node, which connects to those that run, and they to it. */
    private MapReplica start(NodeId node, long run) {
        stop(node);
        MapReplica replica = new MapReplica(new Replica(node, run), options, () -> clockOf(node));
        replica.setMembers(NODES);
        replicas.forEach((other, there) -> {
            replica.connected(other);
            there.connected(node);
        });
        replicas.put(node, replica);
        return replica;
    }

    /** Starts the other two nodes beside node a. */
    private void startOthers() {
        start(B, 1);
        start(C, 1);
        pass(3);
    }

    /** Starts node a again without a connection to the others. */
    private MapReplica restartAlone(long run) {
        stop(A);
        MapReplica a = new MapReplica(new Replica(A, run), options);
        a.setMembers(NODES);
        replicas.put(A, a);
        return a;
    }

    private void stop(NodeId node) {
        replicas.remove(node);
        replicas.values().forEach(other -> other.disconnected(node));
    }

    private void cut(NodeId one, NodeId other) {
        silent.add(new Line(one, other));
        silent.add(new Line(other, one));
        replicas.get(one).disconnected(other);
        replicas.get(other).disconnected(one);
    }

    private void connect(NodeId one, NodeId other) {
        silent.remove(new Line(one, other));
        silent.remove(new Line(other, one));
        replicas.get(one).connected(other);
        replicas.get(other).connected(one);
    }

    private void pass(int intervals) {
        for (int i = 0; i < intervals; i++) {
            millis += INTERVAL_MILLIS;
            replicas.values().forEach(replica -> replica.tick(millis));
            deliver();
        }
    }

    private void deliver() {
        boolean any = true;
        while (any) {
            any = false;
            for (NodeId from : List.copyOf(replicas.keySet())) {
                for (MapReplica.Outgoing outgoing : replicas.get(from).takeMessages()) {
                    MapReplica to = replicas.get(outgoing.to());
                    if (to != null && !silent.contains(new Line(from, outgoing.to()))) {
                        to.receive(from, outgoing.message());
                        any = true;
                    }
                }
            }
        }
    }

    private static void deliver(MapReplica from, MapReplica to) {
        from.takeMessages().stream()
                .filter(outgoing -> outgoing.to().equals(to.self().node()))
                .forEach(outgoing -> to.receive(from.self().node(), outgoing.message()));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void assertEverywhere(String key, String value) {
        NODES.forEach(
                node -> assertThat(values(node, key)).as("%s at %s", key, node).containsExactly(value));
    }

    private List<String> values(NodeId node, String key) {
        return replicas.get(node).get(key).stream()
                .map(version -> new String(version.value(), StandardCharsets.UTF_8))
                .toList();
    }

    /** First a node writes alone, then together with the others. Its clock stays wrong. */
    @Test
    @Tag("case-107")
    void aClockThatIsYearsAheadDoesNotWinOverLaterWrites() {
        ahead.put(A, TimeUnit.DAYS.toMillis(70 * 365));
        start(A, 1).put("alone", bytes("old"), clockOf(A));
        startOthers();
        replicas.get(A).put("together", bytes("old"), clockOf(A));
        cut(B, C);
        cut(A, C);
        pass(3);

        millis += TimeUnit.MINUTES.toMillis(5);
        for (String key : List.of("alone", "together")) {
            replicas.get(C).put(key, bytes("new"), clockOf(C));
        }
        connect(B, C);
        connect(A, C);
        pass(3);
        assertEverywhere("alone", "new");
        assertEverywhere("together", "new");
    }

    /** All nodes have values of the wrong time, as those of an earlier version may have left them. */
    @Test
    @Tag("case-107")
    void aClusterWhoseClocksWereAllWrongRecoversWhenTheyAreSet() {
        NODES.forEach(node -> ahead.put(node, TimeUnit.DAYS.toMillis(70 * 365)));
        start(A, 1).put("k", bytes("old"), clockOf(A));
        startOthers();
        cut(B, C);
        cut(A, C);
        ahead.clear();
        pass(3);
        millis += TimeUnit.MINUTES.toMillis(5);
        replicas.get(C).put("k", bytes("new"), clockOf(C));
        connect(B, C);
        connect(A, C);
        pass(3);
        assertEverywhere("k", "new");
    }

    /** Node a compares with b, and then has to compare with c, which has more than fits into a message. */
    @ParameterizedTest
    @ValueSource(strings = {"ended", "silent", "removed"})
    void aMemberThatIsGoneDuringAComparisonDoesNotKeepAnotherFromItsData(String gone) {
        options = options.withMaxItems(1);
        MapReplica a = start(A, 1);
        MapReplica c = start(C, 1);
        start(B, 1);
        pass(2);
        if (gone.equals("ended")) {
            // The message was sent before the end of the connection, and is read after it.
            stop(B);
        }
        a.receive(B, new MapMessage.TooFar());
        if (gone.equals("silent")) {
            silent.addAll(List.of(new Line(B, A), new Line(B, C)));
        } else if (gone.equals("removed")) {
            a.setMembers(List.of(A, C));
        }
        cut(A, C);
        for (int i = 0; i < 10; i++) {
            c.put("k" + i, bytes("v"), millis);
        }
        connect(A, C);
        // Only a silent member is waited for.
        pass(gone.equals("silent") ? 20 : 5);
        assertThat(a.keys()).hasSize(10);
    }

    @Test
    void anAnswerThatComesTwiceDoesNotEndTheNextComparison() {
        options = options.withSynchronization(Synchronization.SNAPSHOT, INTERVAL_MILLIS);
        MapReplica a = start(A, 1);
        MapReplica b = start(B, 1);
        a.receive(B, new MapMessage.TooFar());
        deliver();
        b.put("k", bytes("v"), millis);
        // The last part of a comparison that has ended, asked for a second time since the first answer was late.
        b.receive(A, new MapMessage.AskDifference(1, MapMessage.BUCKETS, new long[MapMessage.BUCKETS]));
        MapMessage late = b.takeMessages().get(0).message();
        a.receive(B, new MapMessage.TooFar());
        a.receive(B, late);
        pass(5);
        assertThat(values(A, "k")).containsExactly("v");
        assertThat(values(B, "k")).containsExactly("v");
    }

    @Test
    void aResponseToAnEarlierRunDoesNotEndAComparison() {
        MapReplica a = start(A, 1_000);
        startOthers();
        MapReplica b = replicas.get(B);
        b.put("k", bytes("v"), millis);
        pass(2);
        a.receive(B, new MapMessage.TooFar());
        b.receive(A, a.takeMessages().get(0).message());
        MapMessage noDifference = b.takeMessages().get(0).message();
        MapReplica restarted = start(A, 2_000);
        restarted.receive(B, new MapMessage.TooFar());
        restarted.receive(B, noDifference);
        pass(5);
        assertEverywhere("k", "v");
    }

    @Test
    void aRunThatTakesAHigherNumberReplacesNothingOfOthers() {
        options = options.withStrategy(MergeStrategy.VERSION_VECTOR);
        start(A, 9).put("old", bytes("0"), millis);
        startOthers();
        // The clock that numbers runs was set back.
        MapReplica a = restartAlone(5);
        a.put("k", bytes("a"), millis);
        replicas.get(B).put("k", bytes("b"), millis);
        tell(B, A);
        connect(A, B);
        connect(A, C);
        pass(3);
        assertThat(values(C, "k")).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aRunThatTakesAHigherNumberKeepsTheTimesOfItsWrites() {
        start(A, 9).put("old", bytes("0"), millis);
        startOthers();
        MapReplica a = restartAlone(5);
        a.put("k", bytes("earlier"), millis);
        replicas.get(B).put("k", bytes("later"), millis + 10);
        replicas.get(B).put("other", bytes("1"), millis + 20);
        tell(B, A, "other", replicas.get(B).versions("other"));
        connect(A, B);
        connect(A, C);
        pass(3);
        assertThat(values(C, "k")).containsExactly("later");
    }

    @Test
    @Tag("slow")
    void runsEndAlsoWhileAnotherNodeIsDown() {
        start(A, 1);
        startOthers();
        stop(B);
        for (int run = 2; run <= 2 * EndedRuns.MOST_RUNS; run++) {
            start(C, run).put("beat", bytes("" + run), millis);
            pass(2);
        }
        assertThat(sizeOf(replicas.get(A).seen())).isLessThan(EndedRuns.MOST_RUNS + 20);
        start(B, 2).put("b", bytes("1"), millis);
        pass(30);
        assertThat(sizeOf(replicas.get(A).seen())).isLessThan(10);
        assertThat(values(B, "beat")).containsExactly("" + 2 * EndedRuns.MOST_RUNS);
    }

    /** Removes a key by node a, whose clock is a minute ahead. Node b does not hear that c knows, so b does not forget the removal. */
    private void removeSoThatOnlyBRemembers() {
        start(A, 1).put("k", bytes("1"), millis);
        startOthers();
        silent.add(new Line(C, B));
        replicas.get(A).remove("k", millis + 60_000);
        pass(3);
        assertThat(replicas.get(A).removals()).isZero();
        assertThat(replicas.get(B).removals()).isOne();
        assertThat(replicas.get(C).removals()).isZero();
    }

    @Test
    void aWriteIsLaterThanARemovalThatItsNodeKnowsOnlyByTheLackOfTheKey() {
        removeSoThatOnlyBRemembers();
        stop(C);
        silent.add(new Line(B, C));
        MapReplica c = start(C, 2);
        pass(1);
        c.put("k", bytes("2"), millis);
        silent.clear();
        pass(5);
        assertThat(values(A, "k")).containsExactly("2");
        assertThat(values(B, "k")).containsExactly("2");
    }

    @Test
    void noWriteIsLostToOneThatItsOwnNodeHasReplacedSince() {
        Versions fast = versions("fast", new Dot(new Replica(A, 1), 1), 100);
        Versions other = versions("other", new Dot(new Replica(B, 1), 1), 50);
        Versions anew = versions("anew", new Dot(new Replica(A, 2), 1), 20);
        MergeStrategy strategy = MergeStrategy.LAST_WRITE_WINS;
        Versions one = MergeRules.merge(MergeRules.merge(other, anew, strategy), fast, strategy);
        Versions two = MergeRules.merge(MergeRules.merge(fast, other, strategy), anew, strategy);
        assertThat(MergeRules.merge(one, two, strategy).present())
                .hasSize(1)
                .isEqualTo(MergeRules.merge(two, one, strategy).present());
    }

    /** Both nodes have got only one of the last writes of c, which follow one that is lost. Their writes go on, so they never look equal. */
    @Test
    void writesThatNodesHoldBackAreNotLostWhenTheirRunHasEnded() {
        start(A, 1);
        start(B, 1);
        MapReplica c = start(C, 1);
        pass(2);
        sendOnly(c, "nowhere", Set.of());
        sendOnly(c, "to-a", Set.of(A));
        sendOnly(c, "to-b", Set.of(B));
        start(C, 2).put("next", bytes("1"), millis);
        for (int i = 0; i < 30; i++) {
            for (NodeId node : NODES) {
                replicas.get(node).put("beat-" + node, bytes("" + i), millis);
            }
            pass(1);
        }
        assertEverywhere("to-a", "1");
        assertEverywhere("to-b", "1");
    }

    private void sendOnly(MapReplica from, String key, Set<NodeId> receivers) {
        from.put(key, bytes("1"), millis);
        from.takeMessages().stream()
                .filter(outgoing -> receivers.contains(outgoing.to()))
                .forEach(outgoing ->
                        replicas.get(outgoing.to()).receive(from.self().node(), outgoing.message()));
    }

    @Test
    void aNodeRepeatsAWriteThatItsOwnForgottenRemovalHides() {
        removeSoThatOnlyBRemembers();
        MapReplica a = restartAlone(2);
        a.put("k", bytes("2"), millis);
        tell(A, C);
        tell(C, B);
        tell(B, C);
        tell(C, A);
        silent.clear();
        connect(A, B);
        connect(A, C);
        pass(5);
        assertEverywhere("k", "2");
    }

    /** Node a restarts with a slower clock, and all members confirm its removal before it has fetched the map. */
    @Test
    void aNodeRepeatsAForgottenRemovalThatItsEarlierValueHides() {
        start(A, 1).put("k", bytes("old"), millis + 30_000);
        replicas.get(A).put("untouched", bytes("old"), millis + 30_000);
        startOthers();
        MapReplica a = start(A, 2);
        a.takeMessages(); // Its requests for the map are lost.
        a.remove("k", millis);
        a.takeMessages().forEach(sent -> replicas.get(sent.to()).receive(A, sent.message()));
        for (NodeId node : List.of(B, C)) {
            replicas.get(node).takeMessages().forEach(sent -> a.receive(node, sent.message()));
        }
        a.tick(millis);
        assertThat(a.removals()).isZero();
        pass(5);
        NODES.forEach(node -> assertThat(replicas.get(node).keys()).containsExactly("untouched"));
    }

    /** One node gets what another knows of the key k, as after a read of several nodes. */
    private void tell(NodeId from, NodeId to) {
        tell(from, to, "k", replicas.get(from).versions("k"));
    }

    private void tell(NodeId from, NodeId to, String key, Versions versions) {
        MapMessage.Item item = new MapMessage.Item(key, versions);
        replicas.get(to).receive(from, new MapMessage.Updates(VersionVector.EMPTY, VersionVector.EMPTY, List.of(item)));
    }

    /** Nodes a and b leave the first write out of the history, since they do not know yet that c is a member. */
    @Test
    void aReadOfAllNodesDropsAValueThatTheOthersHaveReplaced() {
        options = options.withStrategy(MergeStrategy.VERSION_VECTOR);
        NODES.forEach(node -> start(node, 1));
        Dot first = new Dot(new Replica(NodeId.of("removed"), 1), 1);
        Versions replaced = versions("0", first, millis);
        List<MapMessage.Item> items = List.of(new MapMessage.Item("k", replaced));
        for (NodeId node : List.of(A, B)) {
            replicas.get(node).setMembers(List.of(A, B));
            replicas.get(node)
                    .receive(
                            node.equals(A) ? B : A,
                            new MapMessage.Updates(VersionVector.EMPTY, VersionVector.of(first), items));
        }
        tell(B, C);
        pass(2);
        for (NodeId node : List.of(A, B, A, B)) {
            replicas.get(node).put("k", bytes("by " + node), millis);
            silent.add(new Line(node, C));
            pass(1);
        }
        MapReplica c = replicas.get(C);
        long question = c.ask(Optional.of("k"));
        for (NodeId node : List.of(A, B)) {
            MapReplica there = replicas.get(node);
            MapMessage.Item item = new MapMessage.Item("k", there.versions("k"));
            c.receive(node, new MapMessage.KeyState(question, there.seen(), Optional.of(item)));
        }
        assertThat(c.answered(question)).containsExactly(A, B);
        assertThat(values(C, "k")).containsExactly("by b");
    }

    /** The clock of node a stays wrong. Only b knows its second run, and only c is there when the third one begins. */
    @Test
    void twoRunsDoNotTakeTheSameHigherNumber() {
        start(A, 9).put("first", bytes("1"), millis);
        startOthers();
        cut(B, C);
        cut(A, C);
        start(A, 5).put("second", bytes("1"), millis);
        replicas.get(A).disconnected(C);
        silent.add(new Line(C, A));
        pass(2);
        silent.clear();
        start(A, 4).put("third", bytes("1"), millis);
        cut(A, B);
        pass(2);
        connect(A, B);
        connect(B, C);
        pass(5);
        assertEverywhere("second", "1");
        assertEverywhere("third", "1");
    }

    @Test
    void aRunLearnsOfALaterOneThatHasLeftNoKey() {
        start(A, 9).put("k", bytes("1"), millis);
        startOthers();
        replicas.get(A).remove("k", millis);
        pass(3);
        start(A, 5).put("k", bytes("2"), millis);
        pass(30);
        replicas.get(A).put("next", bytes("3"), millis);
        pass(3);
        assertEverywhere("k", "2");
        assertEverywhere("next", "3");
    }

    @Test
    void aRunLearnsOfALaterOneThatOnlyTheHistoryOfARemovedKeyNames() {
        start(A, 1);
        start(B, 1);
        MapReplica c = start(C, 5);
        c.put("k", bytes("1"), millis);
        pass(2);
        tell(B, A, "k", versions("0", new Dot(new Replica(C, 9), 1), millis - 10_000));
        c.remove("k", millis);
        pass(30);
        assertThat(c.self().run()).isGreaterThan(9);
        NODES.forEach(node -> assertThat(replicas.get(node).removals()).isZero());
    }

    private static Versions versions(String value, Dot dot, long time) {
        return new Versions(VersionVector.of(dot), List.of(new Version(dot, new HybridTime(time, 0), bytes(value))));
    }

    @Test
    void aReadOmitsARemovedValueInEitherOrderOfTheResponses() {
        MapReplica c = start(C, 1);
        c.put("key", new byte[1], millis);
        Optional<Item> stale = Optional.of(new Item("key", c.versions("key")));
        for (List<NodeId> order : List.of(List.of(B, C), List.of(C, B))) {
            MapReplica a = restartAlone(1);
            long read = a.ask(Optional.of("key"));
            // Node b has seen the value, and its tombstone has expired.
            order.forEach(
                    node -> a.receive(node, new KeyState(read, c.seen(), node.equals(C) ? stale : Optional.empty())));
            assertThat(a.get("key")).as("%s", order).isEmpty();
        }
    }

    /** Restarts node a after a write that only b still has, and takes steps on the way to a complete copy. */
    private MapReplica restartAndTake(String steps) {
        start(A, 1).put("k", bytes("v"), millis);
        startOthers();
        MapReplica a = restartAlone(2);
        MapReplica emptyC = new MapReplica(new Replica(C, 2), options);
        emptyC.setMembers(NODES);
        for (String step : steps.split(" ", -1)) {
            switch (step) {
                case "connect" -> a.connected(B);
                case "cut" -> a.disconnected(B);
                case "wait" -> a.tick(60_000);
                case "hear" -> {
                    replicas.get(B).connected(A);
                    deliver(replicas.get(B), a);
                }
                case "hear-empty" -> {
                    a.connected(C);
                    emptyC.connected(A);
                    deliver(emptyC, a);
                }
                default -> assertThat(step).isEqualTo("start");
            }
            assertThat(a.isIncomplete()).as(step).isTrue();
        }
        return a;
    }

    /** A rolling restart waits for a complete copy, so each moment counts. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "start connect hear",
                "start hear connect",
                "connect hear cut connect",
                "connect hear wait cut connect",
                "connect hear-empty"
            })
    void aRestartedCopyIsIncompleteUntilItHasTheKeys(String steps) {
        MapReplica a = restartAndTake(steps);

        connect(A, B);
        pass(3);

        assertThat(values(A, "k")).containsExactly("v");
        assertThat(a.isIncomplete()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "connect", "connect hear cut", "connect hear cut connect", "connect hear-empty"})
    void aMemberThatStaysSilentIsAwaitedForFiveSeconds(String steps) {
        MapReplica a = restartAndTake(steps);

        a.tick(4_999);
        assertThat(a.isIncomplete()).isTrue();
        a.tick(5_000);
        assertThat(a.isIncomplete()).isFalse();
    }
}
