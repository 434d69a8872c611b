package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.NodeId;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.NodeView;
import io.balsa.server.support.ReleasedServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of this version and of the last release follow their lists together. */
@Tag("full")
@Tag("processes")
class MembershipDuringUpgradeIT {
    private final ReleasedServer released = ReleasedServer.last();

    @TempDir
    private Path directory;

    @Test
    void aVolumeIsLostAndAnOldNodeIsReplaced() {
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.automateMembership();
            cluster.downgrade("n2", released);
            cluster.downgrade("n3", released);
            cluster.startAll();
            cluster.put("tea", "3");
            cluster.cli("health", "--wait", "1m").succeeded();

            cluster.kill("n1");
            cluster.place("n1", directory.resolve("empty"), List.of());
            cluster.start("n1");
            await().until(() -> voters(cluster).stream().anyMatch(NodeId::isOnNewDisk));
            assertThat(cluster.node("n1").err()).doesNotContain("starts again");

            cluster.unlist("n3");
            cluster.list("n4");
            for (String id : List.of("n1", "n2")) {
                cluster.cli("health", "--wait", "1m").succeeded();
                cluster.stop(id).succeeded();
                cluster.start(id);
            }
            cluster.start("n4");
            await().untilAsserted(() -> {
                cluster.cli("leader", "transfer", "--to", "n2");
                assertThat(voters(cluster)).map(NodeId::name).containsExactly("n1", "n2", "n4");
            });
            assertThat(cluster.cli("kv", "get", "tea").out().strip()).isEqualTo("3");
        }
    }

    private static List<NodeId> voters(JarCluster cluster) {
        try (NodeView view = cluster.view("n1")) {
            return view.status().stream()
                    .flatMap(status -> status.configuration().allVoters().stream())
                    .sorted()
                    .toList();
        }
    }
}
