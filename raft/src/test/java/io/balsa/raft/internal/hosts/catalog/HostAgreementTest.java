package io.balsa.raft.internal.hosts.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.CatalogCluster.Host;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** However the hosts change, a name belongs to one group, and they keep a quorum. */
class HostAgreementTest {
    private static final List<NodeId> IDS = IntStream.rangeClosed(1, 6)
            .mapToObj(number -> NodeId.of("n" + number))
            .toList();
    private static final List<NodeId> THREE = IDS.subList(0, 3);

    private final CatalogCluster cluster = threeHosts(new SplittableRandom(1));

    private static CatalogCluster threeHosts(SplittableRandom random) {
        CatalogCluster three = new CatalogCluster(random);
        THREE.forEach(id -> three.start(id, THREE, false));
        three.tick(40);
        return three;
    }

    private static NodeId id(int number) {
        return IDS.get(number - 1);
    }

    private Host host(int number) {
        return cluster.hosts.get(id(number));
    }

    @Test
    void aSettledCatalogVisitsNoReplicaUntilOneHasAppliedMembers() {
        cluster.complete(host(1).create("a"));
        cluster.tick(40);
        host(1).replicaLookups = 0;
        cluster.tick(40);
        assertThat(host(1).replicaLookups).isZero();
        host(1).catalog.membersApplied();
        cluster.tick(40);
        assertThat(host(1).replicaLookups).isOne();
    }

    @Test
    void twoHostsThatLeaveAtOnceHandTheQuorumToTheThird() {
        cluster.complete(CompletableFuture.allOf(host(2).remove(id(2)), host(3).remove(id(3))));
        cluster.partitioned.add(id(1));
        cluster.complete(host(1).create("a"));
    }

    @Test
    void aReplacedDiskCountsAsSoonAsTheCallReturns() {
        cluster.complete(host(1).create("a"));
        for (int number = 1; number <= 3; number++) {
            cluster.hosts.remove(id(number));
            cluster.start(id(number), THREE, false);
            cluster.complete(host(number % 3 + 1).replace(id(number)));
        }
        assertThat(host(1).catalog.placement()).containsOnlyKeys("a");
    }

    @Test
    void aJoiningHostThatListsOnlyItselfWaitsToBeAdded() {
        cluster.partitioned.add(id(4));
        cluster.start(id(4), List.of(), true);
        cluster.tick(40);
        cluster.partitioned.clear();
        cluster.complete(host(1).hostCalls.add(id(4), "n4:7000"));
    }

    @Test
    void newHostsThatWereTheirOwnMajorityDeleteNoGroupOfTheCluster() {
        cluster.complete(host(1).create("a"));
        cluster.partitioned.addAll(THREE);
        List.of(id(4), id(5)).forEach(id -> cluster.start(id, List.of(id(1), id(4), id(5)), false));
        cluster.complete(host(4).create("a"));
        // Its voters are elsewhere, so the call would wait for them.
        host(4).catalog.name("a").known = Incarnation.tombstone(0);

        cluster.partitioned.clear();
        cluster.tick(40);
        assertThat(host(1).catalog.placement()).containsOnlyKeys("a");
        assertThat(HostsView.of(host(1).catalog).hostProblems()).anyMatch(text -> text.contains("another cluster"));
    }

    @Test
    @Tag("slow")
    @Tag("full")
    void noChangesOfHostsAndListsGiveOneNameToTwoGroups() {
        long seeds = Long.getLong("balsa.hostSeeds", 25);
        long groups = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            CatalogCluster changing = threeHosts(random);
            changing.lossPercent = random.nextInt(20);
            for (int step = 0; step < 100; step++) {
                CompletableFuture<?> unused = step(changing, random, "g" + step / 25);
                changing.tick(random.nextInt(12));
            }
            assertThat(changing.created.values()).as("seed %d", seed).allMatch(rivals -> rivals.size() == 1);
            groups += changing.created.size();
        }
        assertThat(groups).isGreaterThan(seeds);
    }

    private static CompletableFuture<?> step(CatalogCluster changing, SplittableRandom random, String group) {
        Host caller = List.copyOf(changing.hosts.values()).get(random.nextInt(changing.hosts.size()));
        NodeId id = IDS.get(random.nextInt(IDS.size()));
        List<NodeId> some = IDS.stream().filter(any -> random.nextBoolean()).toList();
        int kind = random.nextInt(40);
        if (kind < 10) {
            return caller.create(group);
        } else if (kind < 14) {
            return caller.remove(id);
        } else if (kind < 22) {
            return caller.replace(id);
        } else if (kind < 32) {
            changing.partitioned.clear();
            changing.partitioned.addAll(random.nextBoolean() ? some : List.of());
        } else {
            if (kind == 32
                    && changing.hosts.values().stream()
                            .allMatch(host -> host.catalog.roster().epoch() > 0)) {
                changing.hosts.remove(id);
            }
            boolean hasRoster = changing.hosts.containsKey(id)
                    && changing.hosts.get(id).catalog.roster().epoch() > 0;
            changing.start(id, hasRoster ? some : THREE, true);
        }
        return CompletableFuture.completedFuture(null);
    }
}
