package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.NodeView;
import io.balsa.server.support.ReleasedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that know one follower of another version. {@link RollingUpgradeIT} has this client with all addresses of released servers. */
@Tag("processes")
class MixedClientsIT {
    /** Pipelines more writes than the window of a session holds, and checks their order. */
    private static final Path BULK_LOAD = MixedProgram.source("BulkLoad");

    private static final Path TWINS = MixedProgram.source("Twins");

    /** Other programs would miss a rejection of its request, since clients then retry by their timers. */
    private static final Path NEXT_LEADER = MixedProgram.source("AskForLeader");

    @TempDir
    private Path directory;

    private JarCluster cluster;

    @BeforeEach
    void describe() {
        cluster = JarCluster.of(directory, 3);
        // The tests depend on who follows, so a busy machine must not cost the leadership.
        cluster.addConfiguration("network: {election_timeout: 3s}\n");
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private String follower() {
        String leader = cluster.awaitLeader();
        return cluster.ids().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private void awaitLeaderAt(String id) {
        try (NodeView view = cluster.view(id)) {
            await().atMost(JarProcess.PATIENCE)
                    .until(() ->
                            view.status().flatMap(status -> status.leader()).isPresent());
        }
    }

    /** The advertised addresses are unreachable, so each request for the leader passes through the follower. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void aFollowerForwardsToALeaderOfTheOtherVersion(boolean isLeaderOld) {
        ReleasedServer released = ReleasedServer.last();
        cluster.advertise("127.0.0.2");
        if (isLeaderOld) {
            cluster.ids().forEach(id -> cluster.downgrade(id, released));
        }
        cluster.startAll();
        String follower = follower();
        cluster.stop(follower).succeeded();
        if (isLeaderOld) {
            cluster.upgrade(follower);
        } else {
            cluster.downgrade(follower, released);
        }
        cluster.start(follower);

        String address = cluster.address(follower);
        Cli.runAt(address, "lock", "run", "job", "--timeout=2m", "--", "true").succeeded();
        Cli.runAt(address, "kv", "put", "city", "Oslo", "--timeout=2m").succeeded();
        assertThat(Cli.runAt(address, "health", "--wait=2m").succeeded()).contains("3 of 3 voters work");
    }

    @Test
    void aNewClientWorksWithOldServers() throws Exception {
        ReleasedServer released = ReleasedServer.last();
        cluster.ids().forEach(id -> cluster.downgrade(id, released));
        cluster.startAll();
        String follower = follower();
        awaitLeaderAt(follower);
        String address = cluster.address(follower);
        Path classes = Files.createDirectory(directory.resolve("classes"));

        ReleasedProgram.compile(TWINS, classes).run(address);
        ReleasedProgram.compile(BULK_LOAD, classes).run(address);
        Cli.runAt(address, "lock", "run", "job", "--timeout=2m", "--", "true").succeeded();
        ReleasedProgram.compile(NEXT_LEADER, classes).run(leaderAndFollower());
    }

    @Test
    void anOldClientWorksWithNewServers() {
        ReleasedServer released = ReleasedServer.last();
        cluster.startAll();
        String address = cluster.address(follower());

        runReleased(released, address, "txn", "when", "key", "city", "isAbsent", "then", "put", "city", "Oslo");
        assertThat(runReleased(released, address, "kv", "get", "city")).isEqualTo("Oslo\n");
        runReleased(released, address, "lock", "run", "job", "--", "true");
        assertThat(runReleased(released, address, "health", "--wait=2m")).contains("3 of 3 voters work");
        released.runSource(directory, TWINS, address).succeeded();
        released.runSource(directory, BULK_LOAD, address).succeeded();
        released.runSource(directory, NEXT_LEADER, leaderAndFollower()).succeeded();
    }

    /** The arguments of {@link #NEXT_LEADER}. */
    private String[] leaderAndFollower() {
        String follower = follower();
        awaitLeaderAt(follower);
        return new String[] {cluster.address(cluster.awaitLeader()), cluster.address(follower), follower};
    }

    private String runReleased(ReleasedServer released, String address, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        int afterName = command[0].equals("txn") || command[0].equals("health") ? 1 : 2;
        arguments.addAll(afterName, List.of("--cluster=" + address, "--timeout=2m"));
        return released.run(directory, arguments).succeeded();
    }
}
