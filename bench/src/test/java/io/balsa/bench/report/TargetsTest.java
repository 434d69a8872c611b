package io.balsa.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bench.report.Target.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TargetsTest {
    private static final Pattern TRIAL = Pattern.compile("(\\w+) ([^(]*) \\(([^)]*)\\) ?");

    /**
     * In the sample, Balsa makes 731,400 writes a second with fsync over TCP and 256 under way, and 2.6 times as many in memory.
     *
     * @param target part of its text, which no other has
     * @param more what was measured besides the sample: trials, each with its figures in brackets
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            p50 at most 1.15 × | MET | 0.963 × |
            fsync, TCP, 16 under way | MET | 1.58 × jgroups-raft (1.58 to 1.58 in 2 rounds) |
            operations at least 2 × | MISSED | 1.68 × jgroups-raft (1.68 to 1.68 in 2 rounds) |
            p50 at most 0.85 × | MET | 0.75 × jgroups-raft (0.75 to 0.75 in 2 rounds) |
            memory, TCP, 256 under way: strong reads | NOT_MEASURED | '' |
            fsync, TCP, 256 under way: strong reads | MET | 3.5 × | Read durability=FSYNC consistency=LINEARIZABLE outstanding=256 (score=2559900)
            memory, TCP, 256 under way: strong reads | MISSED | 1.35 × | Read durability=MEMORY consistency=LINEARIZABLE outstanding=256 (score=2559900)
            lease reads | MISSED | 7.25 µs | Read durability=FSYNC consistency=LEASE outstanding=1 (p50=7.25)
            fsync, TCP: 4096 | MET | 1.2 × | Balsa durability=FSYNC outstanding=4096 payloadBytes=128 (score=877680)
            fsync, TCP, 256 under way: 1 KB | MISSED | 59% | Balsa durability=FSYNC outstanding=256 payloadBytes=1024 (score=431526)
            fsync, TCP, 256 under way: 1 KB | MET | 25%; 193 MB/s, 81% of what three files take each (239 MB/s) | Balsa durability=FSYNC outstanding=256 payloadBytes=1024 (score=182850) Floor method=writeBandwidth (bandwidth=238.6)
            fsync, TCP, 256 under way: 1 KB | MISSED | 25%; 193 MB/s, 79% of what three files take each (245 MB/s) | Balsa durability=FSYNC outstanding=256 payloadBytes=1024 (score=182850) Floor method=writeBandwidth (bandwidth=244.6)
            memory, TCP, 256 under way: 1 KB | MET | 38.5%; 764 MB/s, 81% of what two receivers take each (943 MB/s) | Balsa durability=MEMORY outstanding=256 payloadBytes=1024 (score=731400) Floor method=loopbackBandwidth (bandwidth=942.7)
            fsync, TCP, 256 under way: at most 500 B | MISSED | 501 B | Allocation durability=FSYNC outstanding=256 (leaderBytes=300 clientBytes=201)
            no full collection | MET | 0 | SmallHeap follower=RUNS (fullCollections=0 inUse=60)
            standing still | MET | 61 MB | SmallHeap follower=HELD (fullCollections=2 inUse=61)
            fsync, TCP, 256 under way: 5 nodes | MET | 60% | Nodes durability=FSYNC nodes=3 (score=100) Nodes durability=FSYNC nodes=5 (score=60)
            memory, TCP, 256 under way in all: 100 groups | MISSED | 69% | Groups durability=MEMORY log=SHARED groups=1 outstanding=256 (score=100) Groups durability=MEMORY log=OWN groups=100 outstanding=256 (score=80) Groups durability=MEMORY log=SHARED groups=100 outstanding=256 (score=69)
            memory, TCP, 256 under way in each: 100 groups | MET | 300% | Groups durability=MEMORY log=SHARED groups=1 outstanding=256 (score=100) Groups durability=MEMORY log=SHARED groups=100 outstanding=25600 (score=300)
            memory, TCP: 100 groups at their best | MET | 75% | Groups durability=MEMORY log=SHARED groups=1 outstanding=4096 (score=400) Groups durability=MEMORY log=SHARED groups=100 outstanding=25600 (score=300)
            256 under way: acquired and released at least 10 × as fast as at ZooKeeper | MET | 10 × | Lock backend=NATIVE outstanding=256 (score=1000) Lock backend=ZOOKEEPER outstanding=256 (score=100)
            256 under way: acquired and released at least 10 × as fast as at Consul | MISSED | 2.5 × | Lock backend=NATIVE outstanding=256 (score=1000) Lock backend=CONSUL outstanding=256 (score=400)
            256 under way: acquired and released not slower | MISSED | 0.8 × | Lock backend=NATIVE outstanding=256 (score=1000) Lock backend=REDIS outstanding=256 (score=1250)
            , 1 under way: acquired and released not slower | NOT_MEASURED | '' | Lock backend=NATIVE outstanding=1 (score=1)
            """)
    void isJudgedByWhatTheRunMeasured(String target, Verdict verdict, String measured, String more) {
        List<Measurement> all = new ArrayList<>(SampleRun.measurements().all());
        TRIAL.matcher(more == null ? "" : more)
                .results()
                .forEach(trial -> all.add(SampleRun.measurement(benchmark(trial), trial.group(3))));
        assertThat(Targets.of(new Measurements(all)))
                .filteredOn(each -> each.text().contains(target))
                .singleElement()
                .extracting(Target::verdict, Target::measured)
                .isEqualTo(List.of(verdict, measured));
    }

    private static String benchmark(MatchResult trial) {
        String balsa = "Replication network=TCP next=THREAD nodes=3 product=balsa";
        return trial.group(1).replace("Balsa", balsa) + " " + trial.group(2);
    }

    @Test
    void anEmptyRunNeitherMeetsNorMissesThem() {
        assertThat(Targets.of(new Measurements(List.of())))
                .isNotEmpty()
                .allMatch(target -> target.verdict() == Verdict.NOT_MEASURED);
    }
}
