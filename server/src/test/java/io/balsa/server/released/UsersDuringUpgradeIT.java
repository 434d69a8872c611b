package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.ReleasedServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of the last release can't apply the command that prepares a user. */
@Tag("processes")
@Tag("full")
class UsersDuringUpgradeIT {
    private static final String[] PREPARE = {"user", "add", "orders", "--certificate", "--prepare"};

    @Test
    void usersCanBePreparedOnceAllMembersAreUpgraded(@TempDir Path directory) {
        ReleasedServer released = ReleasedServer.last();
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.downgrade("n3", released);
            cluster.startAll();
            cluster.cli("health", "--wait=3m").succeeded();

            cluster.cli("leader", "transfer", "--to=n3").succeeded();
            assertThat(rejection(cluster.cli(PREPARE))).contains("update the server");
            cluster.cli("leader", "transfer", "--to=n1").succeeded();
            assertThat(rejection(cluster.cli(PREPARE))).contains("node n3 may not know. Update that node");
            assertThat(rejection(cluster.cli("user", "add", "orders", "--certificate")))
                    .contains("no user could administer")
                    .doesNotContain("--prepare");
            cluster.put("city", "Lisbon");
            cluster.cli("health", "--wait=3m").succeeded();

            cluster.stop("n3").succeeded();
            cluster.upgrade("n3");
            cluster.start("n3");
            cluster.cli("health", "--wait=3m").succeeded();
            cluster.cli(PREPARE).succeeded();
            assertThat(cluster.cli("user", "list").succeeded()).contains("certificate (prepared)");
            cluster.put("city", "Porto");
        }
    }

    private static String rejection(Cli.Result result) {
        assertThat(result.exitCode()).as(result.err()).isNotZero();
        return result.err();
    }
}
