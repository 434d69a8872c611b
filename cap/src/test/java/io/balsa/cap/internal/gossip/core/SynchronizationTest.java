package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.MapOptions;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What two nodes send each other, by how a map is synchronized. */
class SynchronizationTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final MapOptions EACH_SECOND = MapOptions.DEFAULT.withSynchronization(Synchronization.DELTA, 1_000);

    private MapReplica a;
    private MapReplica b;
    private long millis;

    private void start(MapOptions options) {
        a = new MapReplica(new Replica(A, 1), options);
        b = new MapReplica(new Replica(B, 1), options);
        for (MapReplica replica : List.of(a, b)) {
            replica.setMembers(List.of(A, B));
            replica.connected(replica == a ? B : A);
        }
        pass(0);
    }

    /** Lets time pass, and gives the names of the messages that were sent, except digests. */
    private List<String> pass(long moreMillis) {
        millis += moreMillis;
        a.tick(millis);
        b.tick(millis);
        List<String> sent = new ArrayList<>();
        boolean any = true;
        while (any) {
            boolean toB = pass(a, A, b, sent);
            any = pass(b, B, a, sent) || toB;
        }
        return sent;
    }

    private static boolean pass(MapReplica from, NodeId sender, MapReplica to, List<String> sent) {
        List<MapReplica.Outgoing> messages = from.takeMessages();
        for (MapReplica.Outgoing outgoing : messages) {
            MapMessage message = outgoing.message();
            if (message instanceof MapMessage.Updates updates) {
                sent.add("updates of " + updates.items().size());
            } else if (message instanceof MapMessage.Bucket bucket
                    && !bucket.items().isEmpty()) {
                sent.add("part of " + bucket.items().size());
            }
            to.receive(sender, message);
        }
        return !messages.isEmpty();
    }

    @Test
    void deltasLeaveAtOnceAndNothingElse() {
        start(EACH_SECOND);
        a.put("k", new byte[1], 1);
        assertThat(pass(0)).containsExactly("updates of 1");
        assertThat(b.keys()).containsExactly("k");
        assertThat(pass(1_000)).isEmpty();
    }

    @Test
    void snapshotsLeaveAtEachIntervalAndHaveEachKeyOnce() {
        start(EACH_SECOND.withSynchronization(Synchronization.SNAPSHOT, 1_000));
        for (int i = 0; i < 100; i++) {
            a.put("k", new byte[] {(byte) i}, 1);
        }
        assertThat(pass(999)).isEmpty();
        assertThat(pass(1)).containsExactly("part of 1");
        assertThat(b.get("k").get(0).value()).containsExactly(99);
        assertThat(pass(1_000)).as("nothing differs").isEmpty();
    }

    @Test
    void allLeavesAtEachIntervalAlsoWhenNothingDiffers() {
        start(EACH_SECOND.withSynchronization(Synchronization.FULL, 1_000));
        a.put("k", new byte[1], 1);
        a.put("l", new byte[1], 1);
        assertThat(pass(999)).isEmpty();
        assertThat(pass(1)).contains("part of 1");
        assertThat(b.keys()).containsExactlyInAnyOrder("k", "l");
        assertThat(pass(1_000)).as("each takes both keys from the other").hasSize(4);
    }

    @Test
    void aFullSynchronizationTakesNoRoundTripForEmptyBuckets() {
        start(EACH_SECOND.withSynchronization(Synchronization.FULL, 1_000));
        a.put("k", new byte[1], 1);
        b.put("l", new byte[1], 1);
        b.tick(1_000);
        int roundTrips = 0;
        while (pass(b, B, a, new ArrayList<>()) && pass(a, A, b, new ArrayList<>())) {
            roundTrips++;
        }
        assertThat(b.keys()).containsExactlyInAnyOrder("k", "l");
        assertThat(roundTrips).isLessThan(10);
    }

    @Test
    void theIntervalSaysWhenALostWriteIsSentAgain() {
        start(EACH_SECOND.withSynchronization(Synchronization.DELTA, 5_000));
        a.put("k", new byte[1], 1);
        a.takeMessages();
        assertThat(pass(4_999)).isEmpty();
        // The first question may have crossed the write on its way.
        List<String> sent = new ArrayList<>(pass(1));
        sent.addAll(pass(5_000));
        assertThat(sent).containsExactly("updates of 1");
    }

    @Test
    void aNodeThatLacksMoreThanABatchComparesPartByPart() {
        start(EACH_SECOND.withMaxItems(10));
        a.disconnected(B);
        for (int i = 0; i < 11; i++) {
            a.put("k" + i, new byte[1], 1);
        }
        a.connected(B);
        assertThat(pass(1_000)).allMatch(message -> message.startsWith("part of"));
        pass(1_000);
        assertThat(b.keys()).hasSize(11);
    }

    @Test
    void removedKeysAreForgottenWhenAllKnowOrThereAreTooMany() {
        start(EACH_SECOND.withRemovals(Long.MAX_VALUE, 5));
        a.put("k", new byte[1], 1);
        a.remove("k", 1);
        pass(0);
        assertThat(a.removals()).isOne();
        pass(1_000);
        pass(1_000);
        assertThat(a.removals()).isZero();
        a.disconnected(B);
        b.disconnected(A);
        for (int i = 0; i < 20; i++) {
            a.put("k" + i, new byte[1], 1);
            a.remove("k" + i, 1);
        }
        assertThat(a.removals()).isEqualTo(20);
        pass(1_000);
        assertThat(a.removals()).isEqualTo(5);
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOT", "FULL"})
    void aFlushSendsOnlyTheMissingWrites(Synchronization synchronization) {
        start(EACH_SECOND.withSynchronization(synchronization, 1_000));
        a.put("compared", new byte[1], 1);
        pass(1_000);
        a.put("unsent", new byte[1], 1);
        a.put("awaited", new byte[1], 1);
        a.flush();
        assertThat(pass(0)).containsExactly("updates of 2");
        assertThat(a.confirmed(2)).isEqualTo(3);
        a.flush();
        assertThat(pass(0)).isEmpty();
        a.put("later", new byte[1], 1);
        assertThat(pass(0)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOT", "FULL"})
    void aFlushOfMoreThanABatchIsConfirmedAlsoDuringAComparison(Synchronization synchronization) {
        start(EACH_SECOND.withSynchronization(synchronization, 1_000).withMaxItems(2));
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 10; i++) {
                a.put("k" + i, new byte[1], 1);
            }
            a.flush();
            pass(a, A, b, new ArrayList<>());
            pass(b, B, a, new ArrayList<>());
        }
        pass(0);
        assertThat(a.confirmed(2)).isEqualTo(30);
    }

    @Test
    void aFlushIncludesARemovalWhoseTombstoneIsGone() {
        start(EACH_SECOND.withSynchronization(Synchronization.SNAPSHOT, 1_000).withRemovals(1, 5));
        a.put("removed", new byte[1], 1);
        pass(1_000);
        a.remove("removed", 1);
        a.tick(2_000);
        a.takeMessages();
        assertThat(a.removals()).isZero();

        a.put("awaited", new byte[1], 1);
        a.flush();
        pass(0);
        assertThat(a.confirmed(2)).isEqualTo(3);
        assertThat(b.keys()).containsExactly("awaited");
    }

    @ParameterizedTest
    @EnumSource
    void writesThatALaterRunRenumbersAreSentAtOnce(Synchronization synchronization) {
        start(EACH_SECOND.withSynchronization(synchronization, 1_000));
        for (int i = 0; i < 5; i++) {
            a.put("k", new byte[1], 1);
        }
        a.flush();
        pass(0);

        VersionVector laterRun = VersionVector.of(new Dot(new Replica(A, 7), 1));
        a.receive(B, new MapMessage.Digest(MapMessage.Purpose.CONFIRM, laterRun, 0, HybridTime.ZERO, 0));
        pass(0);
        assertThat(a.confirmed(2)).isEqualTo(1);

        a.put("next", new byte[1], 1);
        a.flush();
        pass(0);
        assertThat(a.confirmed(2)).isEqualTo(2);
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"DELTA, true", "DELTA, false", "SNAPSHOT, true", "SNAPSHOT, false", "FULL, true", "FULL, false"})
    void aSlowFirstComparisonLosesNoKeyOfAnEndedRun(Synchronization synchronization, boolean hasWriterLeft) {
        MapOptions options =
                EACH_SECOND.withSynchronization(synchronization, 1_000).withMaxItems(2);
        start(options);
        NodeId writer = hasWriterLeft ? NodeId.of("gone") : B;
        List<NodeId> former = hasWriterLeft ? List.of(writer) : List.of();
        restartB(new Replica(writer, 2), options, List.of());
        for (int i = 0; i < 30; i++) {
            b.put("k" + i, new byte[1], 1);
        }
        pass(1_000);
        restartB(new Replica(B, 3), options, former);
        for (int i = 0; i < 15; i++) {
            pass(1_000);
        }
        assertThat(a.seen().get(new Replica(writer, 2))).isEqualTo(ALL);

        restartB(new Replica(B, 4), options, former);
        passSlowly(15);
        pass(1_000);
        pass(1_000);

        assertThat(a.keys()).hasSize(31).containsExactlyInAnyOrderElementsOf(b.keys());
    }

    @Test
    void aSlowFirstComparisonLosesNoUnconfirmedKey() {
        MapOptions options = EACH_SECOND.withMaxItems(2);
        start(options);
        for (int i = 0; i < 30; i++) {
            a.put("a" + i, new byte[1], 1);
            b.put("b" + i, new byte[1], 1);
        }
        // A has fetched most keys of B, but counts none as seen before the comparison ends.
        passSlowly(40);
        List<String> keys = a.keys();
        assertThat(keys).hasSizeGreaterThan(40);
        assertThat(a.seen().get(new Replica(B, 1))).isZero();

        a.disconnected(B);
        b = new MapReplica(new Replica(B, 2), options);
        b.setMembers(List.of(A));
        b.connected(A);
        a.connected(B);
        passSlowly(10);
        b.put("started", new byte[1], millis);
        passSlowly(3);
        // A hears nothing for a while, so B is the first that could close the earlier run.
        for (int i = 0; i < 5; i++) {
            millis += 1_000;
            a.tick(millis);
            b.tick(millis);
            pass(a, A, b, new ArrayList<>());
            b.takeMessages();
        }
        for (int i = 0; i < 15; i++) {
            pass(1_000);
        }

        assertThat(a.keys()).containsAll(keys).containsExactlyInAnyOrderElementsOf(b.keys());
        assertThat(b.seen().get(new Replica(B, 1))).isEqualTo(ALL);
    }

    /** Each interval has one round trip. */
    private void passSlowly(int intervals) {
        for (int i = 0; i < intervals; i++) {
            millis += 1_000;
            a.tick(millis);
            b.tick(millis);
            pass(a, A, b, new ArrayList<>());
            pass(b, B, a, new ArrayList<>());
        }
    }

    private void restartB(Replica run, MapOptions options, List<NodeId> former) {
        b = new MapReplica(run, options);
        b.setMembers(List.of(A));
        b.setFormer(former);
        b.connected(A);
        a.connected(B);
        b.put("started", new byte[1], millis);
    }
}
