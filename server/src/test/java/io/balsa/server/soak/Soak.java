package io.balsa.server.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Agreement;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.NodeView;
import io.balsa.testrules.TestSeeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes with heaps of 256 MiB serve fast, slow and stalled clients, while two of them are killed again and again. Their
 * resources must stay flat, none may halt, and no acknowledged write may be lost.
 *
 * <p>Its name keeps it out of every build. To run it:
 *
 * <pre>mvn verify -Pslow -pl server -Dit.test=Soak -Dtest=NONE -Dsurefire.failIfNoSpecifiedTests=false</pre>
 *
 * <p>{@code -Dsoak.minutes} is 60 unless set. {@code -Dsoak.seed=N} repeats each client's choices and the kills, but not their
 * interleaving. {@code -Dsoak.speed=4} makes all clients four times as fast. The table grows in {@code target/soak-SEED.txt} during the
 * run.
 */
@Tag("processes")
class Soak {
    /** Never killed, so that a leak has the whole run to show. */
    private static final String SURVIVOR = "n1";

    private static final List<String> VICTIMS = List.of("n2", "n3");
    private static final int MAX_ROUNDS = 30;
    private static final int MIN_ROUNDS = 9;
    private static final Duration MIN_ROUND = Duration.ofSeconds(15);

    private final long seed = Long.getLong("soak.seed", TestSeeds.seed());
    private final Duration duration = Duration.ofMinutes(Long.getLong("soak.minutes", 60));
    private final Random random = new Random(seed);
    private final Samples samples = new Samples();
    private final Ledger ledger = new Ledger();
    private final List<String> events = new ArrayList<>();
    private final Path reportFile = Path.of("target", "soak-" + seed + ".txt");

    @TempDir
    private Path directory;

    @Test
    void resourcesStayFlatAndNothingIsLost(TestReporter reporter) throws Exception {
        reporter.publishEntry("soak.seed", Long.toString(seed));
        Clients clients = new Clients(seed, Integer.getInteger("soak.speed", 1));
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.runAsInstalled();
            // Each sample forces a full collection, and the machine may have other work.
            cluster.addConfiguration("network:\n  election_timeout: 3s\n");
            cluster.startAll();
            // A new cluster needs all of its nodes once, so none may be killed before it works.
            cluster.put("start", "");
            try (clients) {
                new JavaLoad(cluster, clients, ledger, directory).start();
                new HttpLoad(cluster, clients, ledger).start();
                runRounds(cluster, clients);
            } finally {
                reporter.publishEntry("soak", "\n" + report(clients));
            }
            cluster.startAll();
            assertNothingIsLost(cluster);
            assertNoneHalted(cluster);
        }
        samples.assertFlat(SURVIVOR);
        samples.assertDiskIsBounded();
    }

    private void runRounds(JarCluster cluster, Clients clients) throws IOException, InterruptedException {
        long rounds = Math.max(MIN_ROUNDS, Math.min(MAX_ROUNDS, duration.dividedBy(MIN_ROUND)));
        long roundNanos = duration.toNanos() / rounds;
        long startNanos = System.nanoTime();
        for (int round = 1; round <= rounds; round++) {
            long endNanos = startNanos + round * roundNanos;
            clients.runUntil(endNanos - random.nextLong(roundNanos / 3, roundNanos));
            disturb(cluster, round);
            clients.runUntil(endNanos);
            assertNoneHalted(cluster);
            samples.take(cluster, Duration.ofNanos(System.nanoTime() - startNanos));
            report(clients);
            if (round == rounds / 2 || round == rounds) {
                clients.assertAllMadeProgress();
            }
        }
    }

    /** Restarts the node that is down, or perhaps kills one. It stays down for about a round, and then often needs a snapshot. */
    private void disturb(JarCluster cluster, int round) {
        assertNoneHalted(cluster);
        String victim = VICTIMS.get(random.nextInt(VICTIMS.size()));
        int choice = random.nextInt(3);
        if (!VICTIMS.stream().allMatch(cluster::isRunning)) {
            cluster.startAll();
        } else if (choice > 0) {
            // Otherwise the survivor would soon lead for good, and no leader would die.
            boolean leads = choice == 2
                    && cluster.cli("leader", "transfer", "--to=" + victim).exitCode() == 0;
            cluster.kill(victim);
            events.add(victim + (leads ? " as leader" : "") + " in round " + round);
        }
    }

    private void assertNoneHalted(JarCluster cluster) {
        for (String id : cluster.ids()) {
            if (cluster.isRunning(id)) {
                String log = cluster.node(id).err() + cluster.node(id).out();
                boolean isWell = cluster.node(id).isAlive() && !log.matches("(?s).*OutOf(Direct)?MemoryError.*");
                assertThat(isWell)
                        .as("%s runs and has memory; seed %d; its log:%n%s", id, seed, log)
                        .isTrue();
            }
        }
    }

    private void assertNothingIsLost(JarCluster cluster) {
        // Commits whatever is still in the log of the leader.
        cluster.put("end", "");
        Agreement.await(cluster);
        for (String id : cluster.ids()) {
            try (NodeView view = cluster.view(id)) {
                ledger.keys()
                        .forEach(key ->
                                ledger.check(key, view.local(key).getValue().toStringUtf8()));
            }
        }
    }

    private String report(Clients clients) throws IOException {
        String report = "seed " + seed + "\n\n" + samples.table() + "\nkilled: " + String.join(", ", events) + "\n\n"
                + clients.table();
        Files.writeString(reportFile, report);
        return report;
    }
}
