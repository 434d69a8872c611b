package io.balsa.bench.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bench.Products;
import io.balsa.bench.ReplicationBenchmark;
import io.balsa.bench.replication.Setting;
import io.balsa.bench.replication.Setting.Durability;
import io.balsa.bench.replication.Setting.Network;
import io.balsa.bench.report.ScriptFormats;
import io.microraft.RaftNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import picocli.CommandLine;

class BenchCommandTest {
    private final StringWriter output = new StringWriter();

    private int run(String arguments) {
        return BenchCommand.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    -f 2                                          ; 108 trials
                    --only ^free -p outstanding=16 -prof gc       ; free lock: consul, 16 in flight
                    --only virtual.threads                        ; jgroups-raft, 256 blocking callers on virtual threads
                    --only typed                                  ; Raft commit: typed, 256 in flight
                    --only ^free -p rate=50                       ; free lock: balsa, 256 in flight, rate=50
                    --only ^free -p backend=NATIVE,REDIS          ; 2 trials
                    --only fsync.*16.outst.*:.ratis$              ; fsync, TCP, 16 outstanding: ratis
                    --only ^locks:.acquire                        ; release, outstanding=1, next=CONTINUATION, backend=REDIS
                    --preset one-caller                           ; 6 trials
                    --preset failover --before pom.xml            ; Raft commit, gap after a graceful stop: before
                    --preset failover -p backend=DEFAULT_CONSUL   ; lock, gap after kill -9: default consul
                    --preset neighbors --before pom.xml           ; 24 trials
                    --preset neighbors -p backend=NATIVE          ; 6 trials, about 3 minutes
                    --preset neighbors -p roundTripMillis=40      ; at 50 Mbps: etcd, roundTripMillis=40
                    --preset latency                              ; free lock: redis, 5000 per second
                    --only parts:.elect                           ; parts: elect
                    --quick                                       ; memory, same JVM, 256 outstanding: microraft
                    --targets                                     ; fsync, TCP, 256 outstanding, by continuations: jgroups-raft
                    --quick --only fsync.*:.balsa|round.trip      ; 8 trials
                    --quick --only fsync.*:.balsa --rounds 2      ; 6 trials
                    --targets --only continuations:.balsa         ; 7 trials
                    --full --only JVM,.1.outstanding:|round.trip  ; 7 trials
                    as-users --only ^put:.balsa,.16 --warm-up 200 ; 5 trials, about 77 minutes
                    --full                                        ; fsync, TCP, 4096 outstanding, 16384 B: zookeeper
                    as-users --only ^put:.redis$                  ; put: redis, 16 in flight
                    as-users --only busy.group                    ; 256 busy groups: balsa, 4096 in flight
                    compare pom.xml -prof jfr                     ; put: before, 256 in flight
                    compare pom.xml                               ; replicate, fsync: before, 256 in flight
                    compare pom.xml                               ; replicate on a follower: before, 256 in flight
                    compare pom.xml                               ; 256 busy groups: before, 256 in flight
                    compare pom.xml                               ; embedded node: before, 256 in flight
                    rocksdb --megabytes 50                        ; restart with 5 MB: balsa
                    partitions --counts 7,8 --sessions 4          ; partitions, count=7, instances=4, event=CRASH
                    """)
    void optionsSelectTrials(String arguments, String listed) {
        assertThat(run(arguments + " --list")).as("%s", output).isZero();
        assertThat(output.toString()).contains(listed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    --only memcached           ; fsync, TCP, 16 outstanding: jgroups-raft
                    --only (                   ; --only takes a regular expression
                    --quick --full             ; mutually exclusive
                    --preset none              ; there are [comparison,
                    --rounds 0                 ; must be positive
                    --warm-up 1 --max-warm-up 2 ; mutually exclusive
                    --roudns 1                 ; roudns
                    --page pom.xml             ; must have the lines <!-- comparison: begin -->
                    LockBenchmark --rounds 1   ; goes only with JMH
                    compare                    ; takes the earlier balsa.jar
                    compare none.jar           ; there is no jar at none.jar
                    """)
    void mistakesAreRejectedBeforeAnyTrial(String arguments, String message) {
        assertThat(run(arguments)).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(output.toString()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    UserBenchmark -rf json                                          ; 1 ; put: balsa, 256 in flight
                    -p product=redis,etcd -p cases=LOCK:16,PUT:1 UserBenchmark      ; 4 ; lock and release: etcd, 16 in flight
                    UserBenchmark -p cases=ONE_GROUP:4096 -p measuredSeconds=600    ; 1 ; about 11 minutes
                    LargeStoreBenchmark -p product=ratis -p megabytes=20            ; 1 ; for 20 MB, no rate limit: ratis
                    LargeStoreBenchmark.measure -p restarts=2                       ; 3 ; restart with 100 MB: balsa
                    """)
    void releasedBenchmarksKeepTheirParameters(String line, int trials, String listed) throws Exception {
        String[] words = line.split(" ", -1);
        String[] preset =
                Aliases.asPreset(new CommandLineOptions(words), List.of(words)).orElseThrow();

        BenchCommand.commandLine()
                .setOut(new PrintWriter(output))
                .execute(Stream.concat(Stream.of(preset), Stream.of("--list")).toArray(String[]::new));

        assertThat(output.toString()).startsWith(trials + " trials").contains(listed);
    }

    @Test
    void theDefaultRunWarmsUpAsLongAsAPublishedOne() {
        run("--published --rounds 1 --measure 5 --list");
        String published = output.toString();
        output.getBuffer().setLength(0);

        run("--list");

        assertThat(output).hasToString(published);
    }

    @Test
    void everyRowOfTheComparisonHasAColumnForAnEarlierBuild() throws IOException {
        run("--before pom.xml --list");

        assertThat(new Presets(name -> List.of()).trials("comparison"))
                .allSatisfy(trial -> assertThat(output.toString().lines())
                        .contains(trial.inColumn(Trial.BEFORE).name()));
    }

    @Test
    void everyReleasedCaseHasItsTrial() {
        run("as-users --only . --list");

        assertThat(("READ:1 LOCK:1 LEASE:16 HANDOVER:16 PUT:1024 SESSIONS:64 MANY_KEYS:256 NEW_LEADER:256 SECURED:16"
                                + " EMBEDDED_LEASE:16 REPLICATE_DURABLY:1 REPLICATE_IN_MEMORY:1 REPLICATE_STORE:1"
                                + " ONE_GROUP:256 SOME_GROUPS:256 MANY_GROUPS:4096")
                        .split(" ", -1))
                .allSatisfy(key -> assertThat(output.toString().lines()).contains(ScriptFormats.trialOf(key, "balsa")));
    }

    @Test
    void thePresetsReachEveryBenchmarkWithParametersThatItSupports() throws IOException {
        List<Trial> trials =
                new Presets(name -> List.of()).trials(Presets.lines().keySet().toArray(String[]::new));

        assertThat(trials.stream().map(Trial::benchmark)).containsAll(Presets.benchmarks());
        assertThat(trials.stream()
                        .filter(Trial::canPause)
                        .collect(Collectors.groupingBy(
                                trial -> List.of(trial.row(), trial.setup()),
                                Collectors.mapping(Trial::column, Collectors.toSet())))
                        .values())
                .as("the columns that would need one JVM at once")
                .allMatch(columns -> columns.size() == 1);
        for (Trial trial : trials) {
            Map<String, String> values = trial.parameters();
            assertThat(values.keySet())
                    .as(trial.name())
                    .isEqualTo(trial.benchmark().getParams().orElse(Map.of()).keySet());
            if (values.containsKey("product") && values.containsKey("network")) {
                assertSupported(values.get("product"), values.get("durability"), values.get("network"));
            }
        }
    }

    @Test
    void everyDefaultCombinationOfReplicationIsSupported() throws NoSuchFieldException {
        for (String product : defaults("product")) {
            for (String durability : defaults("durability")) {
                for (String network : defaults("network")) {
                    assertSupported(product, durability, network);
                }
            }
        }
    }

    private static String[] defaults(String parameter) throws NoSuchFieldException {
        return ReplicationBenchmark.class
                .getField(parameter)
                .getAnnotation(Param.class)
                .value();
    }

    private static void assertSupported(String product, String durability, String network) {
        Setting setting = new Setting(3, Durability.valueOf(durability), Network.valueOf(network), Path.of(""));
        assertThat(Products.named(product).supports(setting))
                .as("%s with %s", product, setting)
                .isTrue();
    }

    @Test
    void everyProductHasAVersionForTheReport() {
        assertThat(Products.all())
                .allSatisfy(product -> assertThat(product.version()).isNotBlank());
        assertThat(Products.named("microraft").version())
                .isEqualTo(RaftNode.class.getPackage().getImplementationVersion());
    }

    @Test
    void theReadmeNamesEveryOption() throws IOException {
        assertThat(Files.readString(Path.of("README.md")))
                .contains(BenchCommand.commandLine().getCommandSpec().options().stream()
                        .filter(option -> !option.usageHelp() && !option.versionHelp())
                        .map(option -> option.longestName())
                        .toList());
    }
}
