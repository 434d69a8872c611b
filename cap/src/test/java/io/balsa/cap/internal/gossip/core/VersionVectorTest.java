package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.beyond;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares vectors with plain lists of writes, around the runs that mark a departure. */
class VersionVectorTest {
    private static final long END = DepartedRuns.AFTER_THE_END;
    private static final long[] NUMBERS = {1, 2, ALL};
    private static final List<Replica> RUNS = Stream.of("a", "b")
            .flatMap(node -> Stream.of(1L, 2L, END - 1, END, END + 1).map(run -> new Replica(NodeId.of(node), run)))
            .toList();

    private final SplittableRandom random = new SplittableRandom(1);

    private List<Dot> dots() {
        return Stream.generate(
                        () -> new Dot(RUNS.get(random.nextInt(RUNS.size())), NUMBERS[random.nextInt(NUMBERS.length)]))
                .limit(random.nextInt(6))
                .toList();
    }

    private static long lastWrite(List<Dot> dots, Replica run) {
        return dots.stream()
                .filter(dot -> dot.replica().node().equals(run.node()))
                .filter(dot -> dot.replica().equals(run)
                        || (dot.number() == ALL && dot.replica().run() > run.run()))
                .mapToLong(Dot::number)
                .max()
                .orElse(0);
    }

    @Test
    void theSameWritesGiveTheSameVectorInAnyOrder() {
        for (int i = 0; i < 2_000; i++) {
            List<Dot> first = dots();
            List<Dot> second = dots();
            List<Dot> both = Stream.concat(first.stream(), second.stream()).toList();
            VersionVector one = VersionVector.EMPTY.withAll(first);
            VersionVector other = VersionVector.EMPTY.withAll(second);
            VersionVector merged = one.merge(other);

            assertThat(RUNS).as("%s", both).allMatch(run -> merged.get(run) == lastWrite(both, run));
            assertThat(merged)
                    .isEqualTo(other.merge(one))
                    .isEqualTo(one.merge(beyond(other, one)))
                    .isEqualTo(merged.departed().merge(merged.withoutDeparted()))
                    .isEqualTo(both.stream().reduce(VersionVector.EMPTY, VersionVector::with, VersionVector::merge));
            assertThat(one.containsAll(other))
                    .isEqualTo(RUNS.stream().allMatch(run -> lastWrite(first, run) >= lastWrite(second, run)));
        }
    }
}
