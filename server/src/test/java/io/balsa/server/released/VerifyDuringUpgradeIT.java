package io.balsa.server.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.Verification;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.ReleasedServer;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of different versions verify together, but their digests are not compared. */
@Tag("full")
@Tag("processes")
class VerifyDuringUpgradeIT {
    private static final String OLD_MEMBER =
            """
            import io.balsa.raft.*;
            import java.io.*;

            public class Old implements ReplicatedState {
                public byte[] apply(byte[] command) {
                    System.out.println("first command: " + new String(command));
                    Runtime.getRuntime().halt(0);
                    return command;
                }
                public void writeState(DataOutput output) {}
                public void readState(DataInput input) {}
                public static void main(String[] addresses) {
                    RaftGroup.builder("n2").member("n1", addresses[0]).member("n2", addresses[1]).inMemory().join().state(Old::new).start();
                }
            }
            """;

    private final ReleasedServer released = ReleasedServer.last();

    @TempDir
    private Path directory;

    @Test
    void coordinationNodes() {
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.downgrade("n3", released);
            cluster.startAll();
            lead(cluster, "n3");
            assertThat(cluster.cli("verify").out()).containsPattern("n3 +not compared .*it runs Balsa");
            cluster.put("tea", "3");
            lead(cluster, "n1");
            Cli.Result mixed = cluster.cli("verify");
            assertThat(mixed.out())
                    .as("%s", mixed)
                    .containsPattern("n2 +agrees")
                    .containsPattern("n3 +not compared .*it runs Balsa");
            cluster.put("tea", "4");
            cluster.cli("health", "--wait", "1m").succeeded();

            cluster.stop("n3").succeeded();
            cluster.upgrade("n3");
            cluster.start("n3");
            cluster.cli("health", "--wait", "1m").succeeded();
            cluster.cli("verify").succeeded();
        }
    }

    /** On a busy machine a transfer may time out. */
    private static void lead(JarCluster cluster, String id) {
        await().until(() -> cluster.cli("leader", "transfer", "--to", id).out().contains(id + " leads now"));
    }

    @Test
    void theStateOfAnApplicationSeesNoMarker() throws Exception {
        String own = "127.0.0.1:" + LocalPorts.free();
        String other = "127.0.0.1:" + LocalPorts.free();
        Path source = Files.writeString(directory.resolve("Old.java"), OLD_MEMBER);
        FutureTask<Cli.Result> old = new FutureTask<>(() -> released.runSource(directory, source, own, other));
        new Thread(old).start();
        try (RaftGroup<?> group = RaftGroup.builder("n1")
                .member("n1", own)
                .inMemory()
                .requestTimeout(TestTimeouts.DEFAULT)
                .stateMachine(new CoordinationStateMachine())
                .start()) {
            group.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), other))
                    .join();
            await().until(() -> group.status().progress().stream()
                    .anyMatch(member -> !member.id().equals(group.id()) && member.matchIndex() > 0));

            assertThat(group.verify(TestTimeouts.DEFAULT).join().members())
                    .map(Verification.Member::status)
                    .containsExactly(Verification.Status.AGREES, Verification.Status.NOT_COMPARED);
            group.propose("tea".getBytes(UTF_8)).join();
            assertThat(old.get().out()).contains("first command: tea");
        }
    }
}
