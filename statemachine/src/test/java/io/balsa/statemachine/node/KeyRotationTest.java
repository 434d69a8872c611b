package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Rotate the cluster key" in docs/operations/security.md on three nodes, while a client writes. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class KeyRotationTest {
    private static final Duration LONG = TestTimeouts.DEFAULT;
    private static final byte[] VALUE = {7};

    @TempDir
    private Path directory;

    private final String oldKey = ClusterKey.create();
    private final String newKey = ClusterKey.create();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicBoolean isOver = new AtomicBoolean();

    @Test
    void noWriteFailsOrIsLostAndTheOldKeyEndsUpRejected() throws IOException {
        Path ofNodes = replace("cluster.key", oldKey);
        Path ofWriter = replace("writer.pem", clientFile(oldKey));
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            List<String> ids = List.of("n1", "n2", "n3");
            cluster.describe(node -> node.tls(TlsOptions.clusterKey(ofNodes)));
            ids.forEach(cluster::start);
            try (StateClient writer = connect(cluster.clientAddresses(), ofWriter, LONG)) {
                CompletableFuture<Void> writing =
                        CompletableFuture.runAsync(() -> write(writer), work -> new Thread(work, "writer").start());
                try {
                    awaitMoreWrites(writing);

                    replace("cluster.key", oldKey + newKey);
                    awaitAdmitted(cluster, clientFile(newKey + oldKey));
                    awaitMoreWrites(writing);

                    replace("writer.pem", clientFile(newKey + oldKey));

                    // A client that trusts only the new key connects once that key signs.
                    replace("cluster.key", newKey + oldKey);
                    awaitAdmitted(cluster, clientFile(newKey));
                    awaitMoreWrites(writing);

                    replace("cluster.key", newKey);
                    awaitRejected(cluster, clientFile(oldKey + newKey));
                    awaitMoreWrites(writing);

                    replace("writer.pem", clientFile(newKey));
                    for (String id : ids) {
                        cluster.stop(id);
                        CoordinationNode restarted = cluster.start(id);
                        restarted.awaitReady(LONG);
                        await().until(() -> restarted.reachableMembers().size() == 3);
                        awaitMoreWrites(writing);
                    }
                } finally {
                    isOver.set(true);
                }
                writing.join();
                assertThat(writer.keyValues().list(KeyRange.of("written/"))).hasSize(acknowledged.get());
            }
        }
    }

    private void write(StateClient writer) {
        while (!isOver.get()) {
            writer.keyValues().put("written/" + acknowledged.get(), VALUE);
            acknowledged.incrementAndGet();
        }
    }

    private void awaitMoreWrites(CompletableFuture<Void> writing) {
        int before = acknowledged.get();
        await().until(() -> writing.isDone() || acknowledged.get() > before + 1);
        assertThatCode(() -> writing.getNow(null)).doesNotThrowAnyException();
    }

    private void awaitAdmitted(TestCluster cluster, String clientFile) throws IOException {
        Path file = replace("probe.pem", clientFile);
        for (CoordinationNode node : cluster.nodes()) {
            await().untilAsserted(() -> assertThatCode(() -> read(node, file)).doesNotThrowAnyException());
        }
    }

    private void awaitRejected(TestCluster cluster, String clientFile) throws IOException {
        Path file = replace("probe.pem", clientFile);
        for (CoordinationNode node : cluster.nodes()) {
            await().untilAsserted(
                            () -> assertThatThrownBy(() -> read(node, file)).hasMessageContaining("certificate"));
        }
    }

    /** Uses a new connection, since an open one outlives its key. */
    private static void read(CoordinationNode node, Path file) {
        try (StateClient client = connect(node.clientAddress(), file, Duration.ofSeconds(1))) {
            client.keyValues().get("written/0");
        }
    }

    private static StateClient connect(String addresses, Path file, Duration timeout) {
        return StateClient.connect(
                addresses,
                SessionOptions.builder()
                        .tls(TlsOptions.clusterKey(file))
                        .requestTimeout(timeout)
                        .build());
    }

    private String clientFile(String keys) throws IOException {
        return ClusterKey.read(replace("issuer.key", keys)).issueForClient("shop", Optional.empty());
    }

    private Path replace(String name, String text) throws IOException {
        Path next = Files.writeString(directory.resolve(name + ".next"), text);
        return Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
