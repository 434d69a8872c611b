package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.NotReadyException;
import io.balsa.statemachine.internal.local.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose peers start later, or never. */
class AwaitReadyTest {
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void endsWhenTheOthersHaveStarted() throws Exception {
        try (TestCluster cluster = TestCluster.stopped(3, directory)) {
            CoordinationNode first = cluster.start("n1");
            CompletableFuture<Void> ready = CompletableFuture.runAsync(() -> first.awaitReady(LONG));
            assertThatThrownBy(() -> first.awaitReady(SHORT)).isInstanceOf(NotReadyException.class);
            cluster.start("n2");
            assertThatThrownBy(() -> first.awaitReady(SHORT)).hasMessageContaining("node n3 at 127.0.0.1:");
            assertThat(ready).isNotDone();
            cluster.start("n3");
            ready.get(60, TimeUnit.SECONDS);
            cluster.nodes().forEach(node -> node.awaitReady(LONG));
        }
    }

    @Test
    void namesEachMemberThatIsMissingWithItsAddressAndWhy() {
        List<Integer> ports = LocalPorts.free(2);
        try (CoordinationNode node = CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + ports.get(0))
                .member("n2", "127.0.0.1:" + ports.get(1))
                .member("n3", "no-such-host.invalid:7101")
                .inMemory()
                .start()) {
            // The reason is known when the first attempt to connect has failed.
            await().atMost(LONG).until(node::reachableMembers, Set.of(node.id())::equals);
            NotReadyException failure =
                    catchThrowableOfType(NotReadyException.class, () -> node.awaitReady(Duration.ofSeconds(2)));
            assertThat(failure)
                    .hasMessageStartingWith("node n1 is not ready after 2 s: ")
                    .hasMessageContaining("node n2 at 127.0.0.1:" + ports.get(1) + " (connection refused; ")
                    .hasMessageContaining("node n3 at no-such-host.invalid:7101 (no such host: no-such-host.invalid; ")
                    .hasMessageContaining("Start them, or correct their addresses")
                    .hasNoCause();
        }
    }

    @Test
    void endsAtOnceWhenTheNodeIsClosed() {
        try (TestCluster cluster = TestCluster.stopped(2, directory)) {
            CoordinationNode node = cluster.start("n1");
            CompletableFuture<Void> ready = CompletableFuture.runAsync(() -> node.awaitReady(LONG));
            cluster.stop("n1");
            assertThatThrownBy(() -> ready.get(30, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(NotReadyException.class)
                    .hasMessageContaining("node n1 was closed");
        }
    }

    @Test
    void anInterruptedThreadStaysInterrupted() {
        try (TestCluster cluster = TestCluster.stopped(2, directory)) {
            CoordinationNode node = cluster.start("n1");
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> node.awaitReady(LONG))
                    .isInstanceOf(NotReadyException.class)
                    .hasMessageContaining("interrupted");
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
