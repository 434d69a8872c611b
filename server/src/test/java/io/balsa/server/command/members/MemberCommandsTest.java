package io.balsa.server.command.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line adds nodes to a cluster in this JVM, and removes nodes. */
@Tag("slow")
class MemberCommandsTest {
    /** On a busy machine, heartbeats may be late by more than the usual half of a second. Then another node would lead. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

    private final String first = "127.0.0.1:" + LocalPorts.free();
    private final String second = "127.0.0.1:" + LocalPorts.free();

    private CoordinationNode.Builder builder(String id) {
        return CoordinationNode.builder(id)
                .member("n1", first)
                .clusterId("members")
                .electionTimeout(ELECTION_TIMEOUT)
                .inMemory();
    }

    @Test
    @Tag("case-44")
    void aNodeIsAddedPromotedHandedTheLeadershipAndTheOldLeaderIsRemoved() {
        try (CoordinationNode n1 = builder("n1").start();
                CoordinationNode n2 = builder("n2").member("n2", second).join().start()) {
            await().atMost(JarProcess.PATIENCE).until(() -> n1.status().leader().isPresent());
            run(n1, "kv", "put", "k", "v").succeeded();
            assertThat(run(n1, "member", "add", "n2", second).out()).startsWith("n2 is a learner now");
            assertThat(run(n1, "member", "add", "n7", second).err())
                    .contains("n2 is reached at " + second + " already");
            assertThat(run(n1, "member", "add", "n2", first).err()).contains("n2 is a member already, at " + second);
            assertThat(run(n1, "member", "promote", "n2", "--timeout", "30s").out())
                    .isEqualTo("n2 votes now; name n2 under `nodes` in the files of the other nodes too, which need no"
                            + " restart for that\n");
            // The leader knows the state of the others with a short delay.
            await().atMost(JarProcess.PATIENCE)
                    .untilAsserted(() -> assertThat(run(n1, "member", "list").out())
                            .contains("n1    voter  " + first + "  leader")
                            .contains("n2    voter  " + second + "  replicate"));
            assertThat(run(n1, "leader", "transfer", "--to", "n2", "--timeout", "30s"))
                    .isEqualTo(new Cli.Result(0, "n2 leads now\n", ""));
            Map<String, Object> back = run(n2, "leader", "transfer", "--output", "json", "--timeout", "30s")
                    .json();
            assertThat(back).containsEntry("done", true).containsEntry("leader", "n1");
            assertThat(run(n1, "leader", "transfer", "--timeout", "30s").out()).isEqualTo("n2 leads now\n");
            assertThat(run(n2, "leader", "transfer", "--to", "n2").out()).isEqualTo("n2 leads now\n");
            Cli.Result removal = run(n2, "member", "remove", "n1", "--timeout", "30s");
            assertThat(removal.succeeded()).isEqualTo("n1 is not a member any more, and may be stopped\n");
            assertThat(removal.err()).contains("if n1 restarts with cluster.follow_node_list", "To remove it for good");
            Map<String, Object> members =
                    run(n2, "member", "list", "--output", "json").json();
            assertThat(members).containsEntry("leader", "n2").containsEntry("removed", List.of("n1"));
            assertThat(run(n2, "kv", "get", "k").out()).isEqualTo("v\n");
        }
    }

    @Test
    @Tag("case-38")
    void aLearnerThatLostItsDataComesBackAsALearner(@TempDir Path directory) {
        try (CoordinationNode n1 = builder("n1").start()) {
            await().atMost(JarProcess.PATIENCE).until(() -> n1.status().leader().isPresent());
            try (CoordinationNode n2 = learner(directory.resolve("former"))) {
                run(n1, "member", "add", "n2", second).succeeded();
                await().atMost(JarProcess.PATIENCE).until(() -> n2.members().isLearner(n2.id()));
            }
            try (CoordinationNode wiped = learner(directory.resolve("new"))) {
                await().atMost(JarProcess.PATIENCE).until(wiped::mustStartAgain);
            }
            try (CoordinationNode back = learner(directory.resolve("new"))) {
                assertThat(run(n1, "member", "restore", "n2", "--timeout", "30s")
                                .out())
                        .startsWith("n2 is a learner again");
                assertThat(n1.members().learners()).containsExactly(back.id());
                assertThat(n1.members().voters()).containsExactly(n1.id());
            }
        }
    }

    @Test
    void addingANodeThatTheLeaderHasAddedSucceedsWithAnotherSpelling() {
        try (CoordinationNode n1 = builder("n1").followMemberList().start();
                CoordinationNode n2 = builder("n2")
                        .member("n2", second)
                        .followMemberList()
                        .join()
                        .start()) {
            n2.awaitReady(JarProcess.PATIENCE);
            run(n1, "member", "add", "n2", second.replace("127.0.0.1", "localhost"), "--timeout", "30s")
                    .succeeded();
            assertThat(run(n1, "member", "add", "n2", first).err()).contains("n2 is a member already, at " + second);
            run(n1, "member", "promote", "n2", "--timeout", "30s").succeeded();
        }
    }

    @Test
    void restoringAWorkerThatHasRejoinedSucceeds(@TempDir Path directory) {
        try (CoordinationNode n1 = builder("n1").worker("n2", second).start()) {
            try (CoordinationNode n2 = worker(directory.resolve("former"))) {
                n2.awaitReady(JarProcess.PATIENCE);
            }
            run(n1, "member", "remove", "n2", "--timeout", "30s").succeeded();
            try (CoordinationNode back = worker(directory.resolve("new"))) {
                back.awaitReady(JarProcess.PATIENCE);
                assertThat(run(n1, "member", "restore", "n2", "--timeout", "30s")
                                .succeeded())
                        .startsWith("n2 is a worker again");
                assertThat(n1.members().learners()).containsExactly(back.id());
            }
        }
    }

    private CoordinationNode worker(Path data) {
        return CoordinationNode.builder("n2")
                .clusterId("members")
                .member("n1", first)
                .worker("n2", second)
                .dataDirectory(data)
                .start();
    }

    private CoordinationNode learner(Path data) {
        return node("n2", second, data).member("n1", first).join().start();
    }

    /** Both nodes have other addresses than before, so neither finds the other. */
    @Test
    void aNodeThatMovedIsFoundAgainIfItHasItsData(@TempDir Path directory) {
        String nowhere = "127.0.0.1:" + LocalPorts.free();
        try (CoordinationNode n1 = node("n1", first, directory.resolve("n1")).start();
                CoordinationNode n2 = node("n2", second, directory.resolve("n2"))
                        .member("n1", first)
                        .join()
                        .start()) {
            await().atMost(JarProcess.PATIENCE).until(() -> n1.status().leader().isPresent());
            run(n1, "member", "add", "n2", second).succeeded();
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> n2.members().isLearner(n2.id())
                            && n2.status().leader().isPresent());
        }
        String moved = "127.0.0.1:" + LocalPorts.free();
        try (CoordinationNode n1 = node("n1", "127.0.0.1:" + LocalPorts.free(), directory.resolve("n1"))
                .start()) {
            await().atMost(JarProcess.PATIENCE).until(() -> n1.status().leader().isPresent());
            try (CoordinationNode other = node("n2", moved, directory.resolve("other"))
                    .member("n1", nowhere)
                    .join()
                    .start()) {
                await().atMost(JarProcess.PATIENCE).untilAsserted(() -> {
                    Cli.Result refused = run(n1, "member", "update", "n2", moved, "--timeout", "3s");
                    assertThat(refused.exitCode()).isEqualTo(90);
                    assertThat(refused.err())
                            .contains("n2 is not reached at " + moved)
                            .contains("is not the one that this cluster knows under this id");
                });
                assertThat(other.members().isEmpty()).isTrue();
            }
            try (CoordinationNode n2 = node("n2", moved, directory.resolve("n2"))
                    .member("n1", nowhere)
                    .join()
                    .start()) {
                assertThat(run(n1, "member", "update", "n2", moved, "--timeout", "30s"))
                        .isEqualTo(new Cli.Result(0, "the other nodes reach n2 at " + moved + " now\n", ""));
                await().atMost(JarProcess.PATIENCE)
                        .until(() -> n2.status().leader().isPresent());
                assertThat(n1.members().addresses()).containsEntry(n2.id(), moved);
                assertThat(run(n1, "member", "update", "n1", moved).err()).contains("n1 leads");
                assertThat(run(n1, "member", "update", "n7", moved).err()).contains("n7 is not a member");
            }
        }
    }

    private static CoordinationNode.Builder node(String id, String address, Path data) {
        return CoordinationNode.builder(id)
                .member(id, address)
                .clusterId("members")
                .dataDirectory(data);
    }

    @Test
    void aNodeThatIsDownCanBeRemovedUnlessTheMajorityNeedsIt() {
        String third = "127.0.0.1:" + LocalPorts.free();
        try (CoordinationNode n1 = builder("n1")
                        .member("n2", second)
                        .member("n3", third)
                        .unsafeFoundWithout("n3")
                        .start();
                CoordinationNode n2 = builder("n2")
                        .member("n2", second)
                        .member("n3", third)
                        .unsafeFoundWithout("n3")
                        .start()) {
            await().atMost(JarProcess.PATIENCE).until(() -> Stream.of(n1, n2).anyMatch(node -> isSilent(node, "n3")));
            CoordinationNode leader = isSilent(n1, "n3") ? n1 : n2;
            assertThat(run(leader, "member", "list").out()).containsPattern("n3 .* [0-9]+ (s|min)\\R");
            String follower = n1.status().role() == Role.LEADER ? "n2" : "n1";
            await().atMost(JarProcess.PATIENCE).untilAsserted(() -> {
                Cli.Result refused = run(n1, "member", "remove", follower, "--timeout", "2s");
                assertThat(refused.exitCode()).isEqualTo(90);
                assertThat(refused.err())
                        .startsWith("balsa: refused up to now: ")
                        .contains("[n3] don't answer")
                        .contains("start them again, or remove them first");
            });
            run(n1, "member", "remove", "n3", "--timeout", "30s").succeeded();
        }
    }

    /** Whether the leader has heard nothing from a node for longer than its election timeout. */
    private static boolean isSilent(CoordinationNode leader, String id) {
        return leader.status().progress().stream()
                .anyMatch(other -> other.id().value().equals(id) && other.silentMillis() > ELECTION_TIMEOUT.toMillis());
    }

    private static Cli.Result run(CoordinationNode node, String... arguments) {
        return Cli.runAt(node.clientAddress(), arguments);
    }
}
