package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.AcknowledgedWrites;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that has reached its limit of open files. */
@Tag("processes")
class FileLimitIT {
    @TempDir
    private Path directory;

    @Test
    @Tag("case-94")
    void aNodeThatCanOpenNoFileEndsAndComesBackWithAHigherLimit() {
        try (JarCluster cluster = JarCluster.start(directory, 3);
                AcknowledgedWrites writes = AcknowledgedWrites.begin(cluster, "w")) {
            writes.awaitMore(10);
            String leader = cluster.awaitLeader();
            List<String> followers = new ArrayList<>(cluster.ids());
            followers.remove(leader);
            String limited = followers.get(0);
            cluster.node(limited).forbidMoreOpenFiles();

            // The limited node can't save the new term. On a busy machine, the other one may not take over in time.
            await().atMost(JarProcess.PATIENCE).untilAsserted(() -> Cli.run(
                            "leader", "transfer", "--to", followers.get(1), "--cluster", cluster.address(leader))
                    .succeeded());
            Cli.Result ended = cluster.awaitEnd(limited);
            assertThat(ended.exitCode()).as(ended.err()).isEqualTo(ExitCode.NODE_HALTED.code());
            assertThat(ended.err()).contains("node " + limited + " halted: ").contains("Too many open files");

            writes.awaitMore(10);
            writes.stop();
            cluster.start(limited);
            writes.verify();
        }
    }
}
