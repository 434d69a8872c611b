package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.bench.cluster.ServerJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Each benchmark runs as shortly as can be, gives figures, and leaves nothing behind. What the figures are is not a test's
 * business. Of the services that are compared only Balsa's own is measured: the others need not be installed.
 */
@Tag("slow")
@Tag("full")
class BenchmarksTest {
    /** What may not happen at all, and the share of a client that is served last. */
    private static final Set<String> MAY_BE_ZERO = Set.of("fullCollections", "leastShare", WarmUp.FLAT, "warm-up");

    @TempDir
    private Path jars;

    @TempDir
    private Path directory;

    @BeforeEach
    void nameTheJar() throws IOException {
        ServerJar.name(jars);
        System.setProperty("balsa.bench.directory", directory.toString());
        System.setProperty("balsa.bench.warmUpSeconds", "0");
    }

    @AfterEach
    void forgetTheJar() {
        ServerJar.forget();
    }

    /**
     * @param benchmark a regular expression for its package, class and method
     * @param parameters each with a value or several; those that are not named have all their values
     * @param figures what it tells besides its score
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            FloorBenchmark                          |                                                          | max
            ReplicationBenchmark                    | outstanding=256 product=balsa rate=500 durability=FSYNC network=TCP | max
            ReplicationBenchmark                    | product=balsa outstanding=16 payloadBytes=128            | max
            ReplicationBenchmark                    | product=balsa-group,jgroups-raft outstanding=16 durability=MEMORY next=VIRTUAL_THREADS | max
            ReplicationBenchmark                    | product=typed outstanding=16 durability=MEMORY next=CONTINUATION,VIRTUAL_THREADS | max
            ReplicationBenchmark                    | product=balsa-chronicle outstanding=1 durability=FSYNC network=TCP payloadBytes=128 |
            ReplicationBenchmark                    | product=microraft outstanding=16 durability=MEMORY network=SAME_JVM payloadBytes=128 |
            ReplicationBenchmark                    | product=balsa outstanding=16 nodes=1,5                   |
            growth.GroupsBenchmark                  | groups=5 outstanding=16                                  |
            growth.GroupsBenchmark                  | groups=2 outstanding=16 durability=FSYNC log=OWN         |
            growth.ObjectsBenchmark                 | objects=100000                                           | bytesPerObject
            growth.KeysBenchmark                    | keys=100000                                              | bytesPerKey
            growth.AllocationBenchmark              | outstanding=16                                           | leaderBytes clientBytes othersBytes
            growth.SmallHeapBenchmark               | outstanding=64                                           | fullCollections inUse
            parts.LogBenchmark                      | entries=16                                               | max
            parts.LogReopenBenchmark                | entries=1000                                             |
            parts.LogRollBenchmark                  | log=SEGMENT                                              |
            parts.CodecBenchmark                    |                                                          |
            parts.ApplyBenchmark                    | locks=0                                                  |
            parts.ApplyBenchmark                    | locks=100000                                             | bytesPerLock
            parts.RightsBenchmark                   |                                                          |
            parts.SnapshotBenchmark.cut             | megabytes=1                                              |
            parts.SnapshotBenchmark.write           | megabytes=1                                              | rate
            parts.SnapshotBenchmark.install         | megabytes=1                                              | rate
            parts.ChoiceBenchmark                   |                                                          |
            parts.ReadBenchmark                     | outstanding=16                                           |
            parts.ReadBenchmark                     | outstanding=16 library=balsa-group member=FOLLOWER consistency=LEASE durability=MEMORY |
            calls.ReadRateBenchmark.sixteenCallers  | call=READ_SHARED,LOCKED_MAP member=LEADER consistency=LOCAL writePercent=5 |
            calls.RoundTripBenchmark.oneCaller      | call=READ,REMOTE_GET member=FOLLOWER consistency=LINEARIZABLE roundTripMillis=2 | max
            parts.ElectionBenchmark                 |                                                          |
            parts.FailoverBenchmark                 |                                                          |
            parts.GroupGapBenchmark.kill            | library=balsa-group                                      | gap
            parts.GroupGapBenchmark.freeze          | library=balsa-group                                      | gap
            parts.GroupGapBenchmark.stop            | library=sofa-jraft                                       | gap
            cap.ConvergenceBenchmark                | instances=100                                            | sentMegabytes
            cap.CapWriteBenchmark                   |                                                          |
            cap.RateLimitBenchmark                  |                                                          |
            cluster.ClusterBenchmark                | operation=LOCK outstanding=16                            |
            cluster.TwoGroupsBenchmark              | work=TRANSACTION outstanding=16                          |
            cluster.ClusterBenchmark                | operation=STRONG_GET backend=NATIVE outstanding=16       | max
            cluster.ClusterBenchmark                | operation=PUT backend=NATIVE outstanding=16 keys=2       | max
            keyvalue.KeyWatchersBenchmark           | backend=NATIVE watchers=100 clients=2                    |
            lock.LockBenchmark                      | backend=NATIVE outstanding=16                            | max
            lock.ContendedLockBenchmark             | backend=NATIVE clients=4                                 | max leastShare mostShare longestWait
            lock.LockGapBenchmark.stop              | backend=NATIVE                                           | gap
            lock.RenewalBenchmark                   | backend=NATIVE outstanding=16                            |
            discovery.DiscoverBenchmark             | backend=NATIVE outstanding=16 request=REGISTER           | max
            discovery.WatchersBenchmark             | backend=NATIVE watchers=100 clients=2                    |
            discovery.FullListBenchmark             | instances=2000                                           |
            discovery.LocalCopyBenchmark            | instances=10                                             |
            """)
    void aBenchmarkGivesItsFigures(String benchmark, String parameters, String figures) throws Exception {
        assumeTrue(OS.LINUX.isCurrentOs() || !benchmark.contains("RoundTrip"), "only Linux has 127.0.0.2 by default");
        Collection<RunResult> results = run(benchmark, words(parameters));
        assertThat(results).isNotEmpty().allSatisfy(result -> {
            assertThat(result.getPrimaryResult().getScore()).isPositive();
            assertThat(result.getSecondaryResults().keySet()).containsAll(List.of(words(figures)));
            result.getSecondaryResults().forEach((name, figure) -> assertThat(figure.getScore())
                    .as(name)
                    .isGreaterThanOrEqualTo(MAY_BE_ZERO.contains(name) ? 0 : Double.MIN_VALUE));
        });
        assertThat(directory).isEmptyDirectory();
    }

    /** Runs the benchmarks whose names match, and returns the figures of each trial. */
    private static Collection<RunResult> run(String benchmark, String... parameters) throws RunnerException {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include("^io.balsa.bench." + benchmark)
                .forks(0)
                .warmupIterations(0)
                .measurementIterations(1)
                .measurementTime(TimeValue.milliseconds(100))
                .addProfiler(LatencyProfiler.class)
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT);
        if (benchmark.contains("Gap")) {
            // The second failover needs the restarted member.
            options.measurementIterations(2);
        } else if (benchmark.matches("(calls|cluster|keyvalue|lock)\\..*")) {
            // Not for a fixed time, which a busy machine may need for a single operation.
            options.mode(Mode.SingleShotTime).measurementBatchSize(100);
        }
        if (List.of(parameters).contains("rate=500")) {
            // It does not wait for answers, and needs at least one.
            options.measurementTime(TimeValue.seconds(1));
        }
        for (String parameter : parameters) {
            String[] nameAndValues = parameter.split("=", 2);
            options.param(nameAndValues[0], nameAndValues[1].split(",", -1));
        }
        return new Runner(options.build()).run();
    }

    private static String[] words(String text) {
        return text == null ? new String[0] : text.split(" ", -1);
    }
}
