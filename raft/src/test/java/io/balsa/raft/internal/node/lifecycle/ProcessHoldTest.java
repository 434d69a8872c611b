package io.balsa.raft.internal.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.node.RaftHost;
import io.balsa.raft.internal.node.TestCluster;
import io.balsa.raft.internal.node.TestGroupNetworks;
import io.balsa.raft.internal.node.TestHardState;
import io.balsa.raft.internal.node.TestLog;
import io.balsa.raft.internal.node.TestMachine;
import io.balsa.raft.internal.port.SystemClock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A process ends when only daemons are left, so exactly one thread of a node must not be a daemon. */
class ProcessHoldTest {
    @Test
    void aNodeKeepsTheProcessGoingUntilItIsClosed() {
        try (TestCluster cluster = new TestCluster(1)) {
            TestCluster.Server server = cluster.only();
            cluster.build(server);
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            server.node.start();
            assertThat(holdsSince(before)).containsExactly("balsa-process-n1");
            server.node.close();
            assertThat(holdsSince(before)).isEmpty();
        }
    }

    /** So that the application can end the process with an exit code of its own. */
    @Test
    void afterAHaltTheProcessEndsWhenTheApplicationKnows() {
        try (TestCluster cluster = new TestCluster(1)) {
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            TestCluster.Server server = cluster.start().awaitLeader();
            List<Thread> hold = threadsSince(before);
            CompletableFuture<List<String>> heldWhileTold = new CompletableFuture<>();
            CompletableFuture<?> unused =
                    server.node.halted().whenComplete((end, failure) -> heldWhileTold.complete(holdsSince(before)));
            server.propose("crash");
            assertThat(heldWhileTold.orTimeout(30, TimeUnit.SECONDS).join()).containsExactly("balsa-process-n1");
            assertThatThrownBy(() -> server.node.halted().join()).isInstanceOf(CompletionException.class);
            assertThat(hold).singleElement().satisfies(thread -> {
                thread.join(TestCluster.PATIENCE.toMillis());
                assertThat(thread.isAlive()).isFalse();
            });
        }
    }

    @Test
    void aHostKeepsTheProcessGoingWithOneThreadForAllGroups() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        NodeId id = NodeId.of("n1");
        try (RaftHost host = new RaftHost(id, new TestGroupNetworks().of(id), SystemClock.INSTANCE)) {
            for (String group : List.of("a", "b")) {
                host.start(group, node -> node.log(new TestLog())
                        .hardState(new TestHardState())
                        .stateMachine(new TestMachine()));
            }
            assertThat(holdsSince(before)).containsExactly("balsa-process-n1");
        }
        assertThat(holdsSince(before)).isEmpty();
    }

    private static List<String> holdsSince(Set<Thread> before) {
        return threadsSince(before).stream().map(Thread::getName).toList();
    }

    private static List<Thread> threadsSince(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread ->
                        !thread.isDaemon() && thread.getName().startsWith("balsa-") && !before.contains(thread))
                .toList();
    }
}
