package io.balsa.bench.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs from their first line to their report, with the shortest trials. Exit code 0 means that every trial had a score. */
@Tag("processes")
@Tag("full")
class BenchCommandIT {
    @TempDir
    private Path directory;

    private String run(String arguments) {
        StringWriter output = new StringWriter();
        // Forks inherit the heap limit of this JVM, which is below the initial heap of GroupsBenchmark.
        String shortly = " --jvm=-Xmx3g --rounds=1 --warm-up=0 --settle=0 --measure=0.4 --directory=" + directory;
        assertThat(BenchCommand.commandLine()
                        .setOut(new PrintWriter(output))
                        .execute((arguments + shortly).split(" ", -1)))
                .as("%s", output)
                .isZero();
        if (System.getenv("CI") != null) {
            assertThat(output.toString()).doesNotContain("is not installed");
        }
        return output.toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    --only=^free.lock                                        ; but not the loss of that server|install-test-servers
                    --preset=one-caller                                      ; (?s)idle, % of a core.*floor.*its watcher
                    --preset=neighbors --only=writers                        ; (?s)ZooKeeper +. lock lost.*quiet put
                    --only=^registration                                     ; Consul, no adapter
                    --only=embedded.node:.balsa|core.commit                  ; Chronicle Queue log
                    as-users --only=(each|leader|users):.balsa,.(64|256)     ; put, TLS and users, 256 in flight
                    as-users --only=^put:.(three.redis|etcd),.16             ; three redis
                    as-users --only=(follower|encrypted|bare|^16.*),.256     ; 16 busy groups, 256 in flight
                    compare ../server/target/balsa.jar --only=^put:.*,.16.in ; (?s)allocated bytes.*server 3
                    rocksdb --megabytes=10 --restarts=1 --only=MB|16         ; peak outside the store
                    partitions --counts=8 --sessions=3 --only=JOIN           ; ^partitions +event.*\\s+8 +join +2\\s
                    """)
    void aPresetRuns(String arguments, String pattern) {
        assertThat(run(arguments)).containsPattern(pattern);
    }

    @Test
    void aResumedRunRepeatsOnlyIncompleteRows() throws IOException {
        Path page = Files.writeString(
                directory.resolve("page.md"), "above\n<!-- results: begin -->\nstale\n<!-- results: end -->\n");
        run("as-users --only=memory:.balsa,.256");
        Files.writeString(Harness.factsFile(directory, "as-users"), "Run\tA long one.\nMachine\tA busy one.\n");

        assertThat(run("as-users --only=memory:.(balsa|jgroups).*256 --resume --page=" + page))
                .startsWith("2 trials");
        assertThat(run("as-users --only=memory:.(balsa|jgroups).*256 --resume")).startsWith("0 trials");
        assertThat(page)
                .content()
                .startsWith("above\n")
                .contains("| Balsa |", "| jgroups-raft |", "| Balsa ÷ product |")
                .contains("A long one. Resumed: ", "A busy one. Resumed: ")
                .doesNotContain("stale");
        assertThat(directory.resolve("results.json")).content().contains("balsa-group", "jgroups-raft");
        assertThat(directory.resolve("results.tsv")).content().contains("balsa\tREPLICATE_IN_MEMORY:256/rate\t1\t");
    }

    @Test
    void aTrialRunsWithSlowSyncs() {
        assumeTrue(Files.exists(Path.of("/usr/include/linux/seccomp.h")), "needs Linux and a C compiler");

        assertThat(run("--only=^Raft.commit -p rate=0,1000 --sync-delay=1")).contains("ops/s");
    }
}
