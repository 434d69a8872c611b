package io.balsa.server.command.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.StateClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of three is saved by a follower while clients write, and a cluster of two grows from the backup. */
@Tag("slow")
class BackupOfBusyClusterTest {
    @TempDir
    Path temporary;

    private final Map<String, String> addresses = new TreeMap<>(Map.of(
            "n1", "127.0.0.1:" + LocalPorts.free(),
            "n2", "127.0.0.1:" + LocalPorts.free(),
            "n3", "127.0.0.1:" + LocalPorts.free()));

    private CoordinationNode.Builder builder(String id, String clusterId) {
        CoordinationNode.Builder builder = CoordinationNode.builder(id)
                .clusterId(clusterId)
                // Otherwise late heartbeats could end the leadership, and a write have an unknown outcome.
                .electionTimeout(Duration.ofSeconds(3))
                .dataDirectory(temporary.resolve(clusterId + "-" + id));
        addresses.forEach(builder::member);
        return builder;
    }

    private static String run(CoordinationNode node, String... arguments) {
        return Cli.runAt(node.clientAddress(), arguments).succeeded();
    }

    private Path config() throws Exception {
        StringBuilder yaml = new StringBuilder("cluster: {id: young}\nnode: {id: n1, data_directory: \""
                + temporary.resolve("young-n1") + "\"}\nnodes:\n");
        addresses.forEach((id, address) -> yaml.append("  - {id: " + id + ", address: 127.0.0.1, port: "
                + address.substring(address.indexOf(':') + 1) + "}\n"));
        return Files.writeString(temporary.resolve("n1.yaml"), yaml);
    }

    @Test
    void aBackupHasAllThatWasAcknowledgedBeforeIt() throws Exception {
        Path backup = temporary.resolve("backup");
        long acknowledged;
        try (CoordinationNode n1 = builder("n1", "old").start();
                CoordinationNode n2 = builder("n2", "old").start();
                CoordinationNode n3 = builder("n3", "old").start()) {
            List<CoordinationNode> nodes = List.of(n1, n2, n3);
            await().atMost(JarProcess.PATIENCE).until(() -> nodes.stream()
                    .allMatch(node -> node.status().leader().isPresent()));
            CoordinationNode follower = nodes.stream()
                    .filter(node -> node.status().role() != Role.LEADER)
                    .findFirst()
                    .orElseThrow();
            AtomicLong written = new AtomicLong();
            AtomicBoolean enough = new AtomicBoolean();
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                try (StateClient client = StateClient.connect(n1.clientAddress())) {
                    while (!enough.get()) {
                        client.counters().add("written", 1);
                        written.incrementAndGet();
                    }
                }
            });
            await().atMost(JarProcess.PATIENCE).until(() -> written.get() > 20);
            acknowledged = written.get();
            run(follower, "backup", "save", backup.toString());
            enough.set(true);
            writer.join();
        }
        Cli.run("backup", "restore", backup.toString(), "--config", config().toString())
                .succeeded();
        try (CoordinationNode n1 = builder("n1", "young").start();
                CoordinationNode n2 = builder("n2", "young").join().start()) {
            await().atMost(JarProcess.PATIENCE).until(() -> n1.status().leader().isPresent());
            run(n1, "member", "add", "n2", addresses.get("n2"), "--timeout=30s");
            run(n1, "member", "promote", "n2", "--timeout=30s");
            assertThat(Long.parseLong(run(n2, "counter", "get", "written").strip()))
                    .isGreaterThanOrEqualTo(acknowledged);
        }
    }
}
