package io.balsa.cap.internal.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Maps on up to five nodes, under random writes, cuts, lost messages, restarts and clocks. */
@Tag("slow")
@Tag("full")
class MapReplicaRandomTest {
    private static final int SEEDS = Integer.getInteger("cap.seeds", 60);

    @Test
    void allNodesComeToTheSameAndLoseNothing() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedMaps.violation(seed)).isEmpty();
        }
    }

    @Test
    void copiesThatWereFullCatchUp() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedMaps.violation(seed, true)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1443, false",
        "869, false",
        "630, false",
        "1605, false",
        "675, false",
        "1675, false",
        "1503, true",
        "1527, true",
        "1541, true",
        "1951, true"
    })
    void seedsThatHaveFailedPass(long seed, boolean mayBeFull) {
        assertThat(SimulatedMaps.violation(seed, mayBeFull)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(MergeStrategy.class)
    void mergingIsCommutativeAssociativeAndIdempotent(MergeStrategy strategy) {
        for (long seed = 1; seed <= 500; seed++) {
            List<Versions> states = statesOfOneKey(seed, strategy);
            for (Versions a : states) {
                assertSame(MergeRules.merge(a, a, strategy), a, seed);
                for (Versions b : states) {
                    assertSame(MergeRules.merge(a, b, strategy), MergeRules.merge(b, a, strategy), seed);
                    for (Versions c : states) {
                        assertSame(
                                MergeRules.merge(MergeRules.merge(a, b, strategy), c, strategy),
                                MergeRules.merge(a, MergeRules.merge(b, c, strategy), strategy),
                                seed);
                    }
                }
            }
        }
    }

    private static void assertSame(Versions one, Versions other, long seed) {
        assertThat(one.history()).as("history, seed %d", seed).isEqualTo(other.history());
        assertThat(one.present()).as("versions, seed %d", seed).isEqualTo(other.present());
    }

    /** What three nodes know of a key after some writes of each, and some exchanges between them; also before they started anew. */
    private static List<Versions> statesOfOneKey(long seed, MergeStrategy strategy) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Versions> known = new ArrayList<>();
        long[] numbers = new long[3];
        long[] runs = {1, 1, 1};
        for (int i = 0; i < 3; i++) {
            known.add(new Versions(VersionVector.EMPTY, List.of()));
        }
        for (int step = 0; step < 8; step++) {
            int node = random.nextInt(3);
            if (random.nextInt(6) == 0) {
                runs[node]++;
                numbers[node] = 0;
                known.add(known.set(node, new Versions(VersionVector.EMPTY, List.of())));
            }
            Versions before = known.get(node);
            if (random.nextBoolean()) {
                Dot dot = new Dot(new Replica(NodeId.of("n" + node), runs[node]), ++numbers[node]);
                byte[] value = random.nextInt(3) == 0 ? null : new byte[] {(byte) step};
                HybridTime time = new HybridTime(random.nextInt(5) + 10L * step, 0);
                known.set(
                        node,
                        new Versions(
                                before.history().with(dot),
                                MergeRules.settle(strategy, List.of(new Version(dot, time, value)))));
            } else {
                known.set(node, MergeRules.merge(before, known.get(random.nextInt(3)), strategy));
            }
        }
        return known;
    }
}
