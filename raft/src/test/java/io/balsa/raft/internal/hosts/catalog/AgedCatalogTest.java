package io.balsa.raft.internal.hosts.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.CatalogCluster.Host;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two hosts with many deleted groups, many former hosts, or late ticks. Their calls have a timeout of 10 s. */
class AgedCatalogTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final List<NodeId> IDS = List.of(N1, N2);
    private static final int TOMBSTONES = 3_000;

    private final CatalogCluster cluster = new CatalogCluster(new SplittableRandom(1));
    private final Host first = cluster.start(N1, IDS, false);
    private final Host second = cluster.start(N2, IDS, false);

    private void restartWithTombstones(Host host) {
        byte[] entry =
                new CatalogEntry(Incarnation.tombstone(0), Optional.empty(), false, Configuration.EMPTY).encode();
        IntStream.range(0, TOMBSTONES).forEach(i -> host.save("g" + i, entry));
        cluster.start(host.id, IDS, false);
    }

    private void tickAfter(Duration delay) {
        cluster.nanos += delay.toNanos();
        cluster.tick(1);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void aStartResendsAllTombstonesWithinAWindow(int lossPercent) {
        cluster.tick(40);
        cluster.lossPercent = lossPercent;
        restartWithTombstones(first);

        for (int left = 1_000; left > 0 && !first.catalog.isSyncedWith(N2); left--) {
            cluster.tick(1);
            // The peer also announces each one that it has saved, and gets a response.
            assertThat(cluster.messagesInFlight()).isLessThan(5 * TombstoneWindow.MAX_IN_FLIGHT);
        }
        assertThat(second.catalog.names()).hasSize(TOMBSTONES);
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"new", "g999"})
    void aCallFromBeforeTheConnectionOvertakesTombstones(String group) {
        cluster.tick(40);
        restartWithTombstones(first);
        cluster.partitioned.add(N1);
        CompletableFuture<Void> call = first.create(group);
        cluster.tick(1);
        cluster.partitioned.clear();

        cluster.complete(call);
        assertThat(second.catalog.names().size()).isLessThan(TOMBSTONES / 2);
    }

    @Test
    @Tag("slow")
    void aChangeOfHostsOutlastsItsTimeoutWhileTombstonesAdvance() {
        cluster.tick(40);
        restartWithTombstones(first);
        Host third = cluster.start(NodeId.of("n3"), IDS, true);
        CompletableFuture<Void> call = first.hostCalls.add(third.id, "n3:7000");
        for (int left = 1_000; left > 0 && !call.isDone(); left--) {
            tickAfter(Duration.ofMillis(600));
        }

        assertThat(call).isCompleted();
        assertThat(third.catalog.names()).hasSize(TOMBSTONES);
        assertThat(Duration.ofNanos(cluster.nanos)).isGreaterThan(Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "delete", "move", "restore", "add", "drain", "remove", "replace", "list"})
    void lateTicksDoNotExtendATimeout(String verb) {
        cluster.partitioned.add(N1);
        cluster.nanos = Duration.ofDays(1).toNanos();
        CompletableFuture<Void> call =
                switch (verb) {
                    case "create" -> first.create("a");
                    case "delete" -> first.calls.delete("a");
                    case "move" -> first.calls.move("a", Optional.empty(), N2, (index, last) -> {});
                    case "restore" -> first.calls.checkRestore("a");
                    case "add" -> first.hostCalls.add(N2, "n2:7000");
                    case "drain" -> first.hostCalls.drain(N2, (moved, total) -> {});
                    case "remove" -> first.remove(N2);
                    case "replace" -> first.replace(N2);
                    default -> first.hostCalls.awaitGroups();
                };

        tickAfter(Duration.ofMillis(9_999));
        assertThat(call).isNotDone();
        tickAfter(Duration.ofMillis(101));
        assertThat(call).isCompletedExceptionally();
    }

    @Test
    void otherCallsThatAreStuckDoNotExtendATimeout() {
        cluster.partitioned.add(N1);
        List<CompletableFuture<Void>> calls =
                IntStream.range(0, 50).mapToObj(i -> first.create("g" + i)).toList();

        tickAfter(Duration.ofMillis(9_999));
        assertThat(calls).noneMatch(CompletableFuture::isDone);
        tickAfter(Duration.ofMillis(101));
        assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    @Tag("slow")
    void hostsAgreeOnARosterWithThousandsOfFormerHosts() {
        cluster.tick(40);
        Roster roster = first.catalog.roster();
        for (int i = 0; i < 2_000; i++) {
            roster = roster.with(
                    NodeId.of("host-" + i),
                    new Roster.Host(0, 3, Roster.State.REMOVED, "", "host-" + i + ".example:7000"));
        }
        first.catalog.hosts.change(roster);

        cluster.complete(first.create("a"));
        assertThat(second.catalog.roster()).isEqualTo(roster);
    }

    @Test
    void aStallSkipsTheCheckOfMembersOnlyAfterHalfOfTheTimeout() {
        CallTimeout timeout = new CallTimeout(first.catalog, Duration.ofSeconds(30));

        cluster.nanos += Duration.ofSeconds(8).toNanos();
        timeout.catchUp(true);
        assertThat(MembersCheck.isOverdue(timeout)).isFalse();

        cluster.nanos += Duration.ofSeconds(8).toNanos();
        timeout.catchUp(true);
        assertThat(MembersCheck.isOverdue(timeout)).isTrue();
    }
}
