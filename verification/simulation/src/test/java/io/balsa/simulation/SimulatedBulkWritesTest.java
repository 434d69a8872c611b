package io.balsa.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Role;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bulk writers fill the links of a leader, and a quiet session still gets its turn. All times are virtual. */
@Tag("slow")
@Tag("background")
class SimulatedBulkWritesTest {
    private static final long MEGABIT = 125_000;
    private static final int VALUE_BYTES = 100_000;

    /** As many values as a session may have in flight. */
    private static final int GREEDY = 80;

    /** Without a limit, the quiet session would wait for all that the writers have in flight: 0.6 s at least. */
    @ParameterizedTest(name = "{0} Mbit/s, round trip {1} ms, sync {2} ms: {3} writers of {5} times {4} bytes")
    @CsvSource({
        "100,  0,  1,  1,  100000,   80,  100",
        " 50,  0,  1,  2,  100000,   80,  150",
        " 50,  0,  1, 20,  100000,   20,  150",
        "100, 40,  1,  1,  100000,   80,  200",
        "100,  0, 20,  1,  100000,   80,  200",
        " 10,  0,  1,  1,    1000, 4096,  300",
        "100, 40,  1,  1, 1048576,    8,  400",
        " 50,  0,  1,  8, 1048576,    4,  500"
    })
    void writersShareTheWholeLinkAndDelayAQuietSessionLittle(
            int megabits, int roundTripMillis, int syncMillis, int count, int bytes, int inFlight, int maxMillis) {
        NarrowCluster cluster = new NarrowCluster(1, megabits * MEGABIT, roundTripMillis);
        cluster.syncMillis = syncMillis;
        NarrowCluster.Client quiet = cluster.quiet(0);
        List<NarrowCluster.Client> writers = IntStream.range(0, count)
                .mapToObj(i -> cluster.bulk(0, bytes, inFlight))
                .toList();

        cluster.pass(10_000);

        assertThat(quiet.percentileMillis(100)).isLessThan(maxMillis);
        assertThat(writers.stream().mapToDouble(NarrowCluster.Client::share).sum())
                .isGreaterThan(0.9);
        assertThat(writers).allSatisfy(writer -> assertThat(writer.share()).isGreaterThan(0.8 / count));
        assertThat(cluster.leader(0).status().role()).isEqualTo(Role.LEADER);
        assertThat(cluster.leader(0).health().findings())
                .allMatch(finding -> finding.part().equals("network") && !finding.isProblem());
    }

    @Test
    void aGreedyWriterDelaysAQuietSessionAtMostTwiceAsMuchAsOneThatFillsTheLink() {
        assertThat(medianBeside(GREEDY)).isLessThanOrEqualTo(2 * medianBeside(4));
    }

    private static long medianBeside(int inFlight) {
        NarrowCluster cluster = new NarrowCluster(1, 100 * MEGABIT, 0);
        NarrowCluster.Client quiet = cluster.quiet(0);
        NarrowCluster.Client writer = cluster.bulk(0, VALUE_BYTES, inFlight);
        cluster.pass(5_000);
        assertThat(writer.share()).isGreaterThan(0.95);
        return quiet.percentileMillis(50);
    }

    @Test
    void manyRenewalsDoNotKeepOtherCommandsOut() {
        NarrowCluster cluster = new NarrowCluster(1, 100 * MEGABIT, 200);
        NarrowCluster.Client quiet = cluster.quiet(0);
        for (int i = 0; i < 4; i++) {
            cluster.renewals(0, 1_000);
            cluster.pass(50);
        }
        cluster.pass(3_000);
        quiet.reset();

        cluster.pass(2_000);

        assertThat(quiet.percentileMillis(100)).isLessThan(300);
    }

    static Stream<Named<Consumer<NarrowCluster>>> disturbances() {
        return Stream.of(
                Named.of("one follower stalls", cluster -> cluster.stall(1, 1_500)),
                Named.of("both followers stall", cluster -> {
                    cluster.stall(1, 1_500);
                    cluster.stall(2, 1_500);
                }),
                Named.of("snapshots take most of both links for a while", cluster -> {
                    for (int chunk = 0; chunk < 30; chunk++) {
                        cluster.stall(1, 80);
                        cluster.stall(2, 80);
                        cluster.pass(100);
                    }
                }),
                Named.of("the disks are slow for a while", cluster -> {
                    cluster.syncMillis = 300;
                    cluster.pass(2_000);
                    cluster.syncMillis = 1;
                }),
                Named.of("the disks stay a little slower", cluster -> cluster.syncMillis = 15),
                Named.of("the disks stay much slower", cluster -> cluster.syncMillis = 80),
                Named.of("the link becomes narrower", cluster -> cluster.bytesPerSecond /= 4),
                Named.of("the link becomes wider", cluster -> cluster.bytesPerSecond *= 3));
    }

    @ParameterizedTest
    @MethodSource("disturbances")
    void theLimitFollowsAChange(Consumer<NarrowCluster> disturbance) {
        NarrowCluster cluster = new NarrowCluster(1, 100 * MEGABIT, 0);
        NarrowCluster.Client quiet = cluster.quiet(0);
        NarrowCluster.Client writer = cluster.bulk(0, VALUE_BYTES, GREEDY);
        cluster.pass(1_000);

        disturbance.accept(cluster);
        cluster.pass(4_000);
        quiet.reset();
        writer.reset();
        cluster.pass(4_000);

        assertThat(writer.share()).isGreaterThan(0.9);
        assertThat(quiet.percentileMillis(50)).isLessThan(100 + 3 * cluster.syncMillis);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void importsIntoOtherGroupsOfTheHostDelayAGroupLittle(int imports) {
        NarrowCluster cluster = new NarrowCluster(1 + imports, 100 * MEGABIT, 0);
        NarrowCluster.Client quiet = cluster.quiet(0);
        List<NarrowCluster.Client> writers = IntStream.rangeClosed(1, imports)
                .mapToObj(group -> cluster.bulk(group, VALUE_BYTES, GREEDY))
                .toList();

        cluster.pass(10_000);

        assertThat(quiet.percentileMillis(50)).isLessThan(100L * imports);
        assertThat(writers.stream().mapToDouble(NarrowCluster.Client::share).sum())
                .isGreaterThan(0.9);
    }
}
