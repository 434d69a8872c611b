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

    /** Fails unless a follower names the leader, the leader names itself, and both wait for another one on request. */
    private static final String NEXT_LEADER =
            """
            import io.balsa.raft.core.NodeId;
            import io.balsa.raft.port.ClientResponse;
            import io.balsa.raft.internal.health.NextLeader;
            import io.balsa.raft.internal.network.client.*;
            import io.balsa.raft.internal.peers.HostAndPort;
            import io.balsa.raft.internal.port.*;
            import java.util.Optional;
            public class AskForLeader {
                public static void main(String[] args) {
                    try (var leader = connect(args[0]); var follower = connect(args[1])) {
                        var any = NextLeader.after(Optional.empty());
                        var done = (ClientResponse.Done) leader.submit(any).join();
                        NodeId outgoing = leaderIn(follower.submit(any).join());
                        var atLeader = leader.submit(NextLeader.afterReceiver());
                        var atFollower = follower.submit(NextLeader.after(Optional.of(outgoing)));
                        NodeId next = NodeId.of(args[2]);
                        leader.submit(new ClientRequest.TransferLeadership(Optional.of(next))).join();
                        done = (ClientResponse.Done) atFollower.join();
                        if (!leaderIn(atLeader.join()).equals(next)) {
                            throw new AssertionError(atLeader.join());
                        }
                    }
                }
                static NodeId leaderIn(ClientResponse response) {
                    return ((ClientResponse.NotLeader) response).leader().orElseThrow().id();
                }
                static NettyRaftService connect(String address) {
                    return new NettyRaftService(HostAndPort.parse(address), "", ServiceConnectionLimits.DEFAULT
                            .withRequestTimeoutMillis(60_000).withConnectTimeoutMillis(60_000));
                }
            }
            """;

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

    /** Other tests would miss a rejection of this request, since clients then retry by their timers. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serversOfTheOtherVersionNameTheNextLeader(boolean areServersOld) throws Exception {
        ReleasedServer released = ReleasedServer.last();
        if (areServersOld) {
            cluster.ids().forEach(id -> cluster.downgrade(id, released));
        }
        cluster.startAll();
        String follower = follower();
        awaitLeaderAt(follower);
        String[] arguments = {cluster.address(cluster.awaitLeader()), cluster.address(follower), follower};
        Path source = Files.writeString(directory.resolve("AskForLeader.java"), NEXT_LEADER);

        if (areServersOld) {
            ReleasedProgram.compile(source, directory).run(arguments);
        } else {
            released.runSource(directory, source, arguments).succeeded();
        }
    }

    @Test
    void aNewClientPipelinesWritesToOldServers() throws Exception {
        ReleasedServer released = ReleasedServer.last();
        cluster.ids().forEach(id -> cluster.downgrade(id, released));
        cluster.startAll();
        String follower = follower();
        awaitLeaderAt(follower);

        ReleasedProgram.compile(BULK_LOAD, Files.createDirectory(directory.resolve("classes")))
                .run(cluster.address(follower));
        Cli.runAt(cluster.address(follower), "lock", "run", "job", "--timeout=2m", "--", "true")
                .succeeded();
    }

    @Test
    void anOldClientFollowsTheHintOfANewFollower() {
        ReleasedServer released = ReleasedServer.last();
        cluster.startAll();
        String address = cluster.address(follower());

        runReleased(released, address, "txn", "when", "key", "city", "isAbsent", "then", "put", "city", "Oslo");
        assertThat(runReleased(released, address, "kv", "get", "city")).isEqualTo("Oslo\n");
        runReleased(released, address, "lock", "run", "job", "--", "true");
        assertThat(runReleased(released, address, "health", "--wait=2m")).contains("3 of 3 voters work");
        released.runSource(directory, BULK_LOAD, address).succeeded();
    }

    /** A new client reads the reason from an old server's text, and an old client still finds it in a new one's. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientRecognizesTheRejectionsOfTheOtherVersion(boolean isServerOld) throws Exception {
        ReleasedServer released = ReleasedServer.last();
        Path source = MixedProgram.source("Rejections");
        try (JarCluster single = JarCluster.of(Files.createDirectory(directory.resolve("single")), 1)) {
            single.addConfiguration("cap: {availability: {rate_limit: {requests_per_second: 5, burst_size: 5}}}\n");
            if (isServerOld) {
                single.downgrade("n1", released);
            }
            single.startAll();
            String address = single.address(single.awaitLeader());

            if (isServerOld) {
                ReleasedProgram.compile(source, directory).run(address);
            } else {
                released.runSource(directory, source, address).succeeded();
            }
        }
    }

    private String runReleased(ReleasedServer released, String address, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        int afterName = command[0].equals("txn") || command[0].equals("health") ? 1 : 2;
        arguments.addAll(afterName, List.of("--cluster=" + address, "--timeout=2m"));
        return released.run(directory, arguments).succeeded();
    }
}
