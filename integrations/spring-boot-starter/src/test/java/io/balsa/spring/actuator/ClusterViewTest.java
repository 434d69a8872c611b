package io.balsa.spring.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.MemoryBudget.Use;
import io.balsa.spring.OneNode;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class ClusterViewTest {
    @Test
    void aNodeIsReadyOnceItsCopyHasBeenComplete() {
        try (CoordinationNode node = OneNode.start();
                Session session = node.openSession()) {
            AtomicBoolean isIncomplete = new AtomicBoolean(true);
            CoordinationNodeAccess.running(node).memory().share(Use.MAPS).trackCopy(isIncomplete::get);
            ClusterView cluster = new ClusterView(Optional.of(node), session);
            Awaitility.await().until(() -> cluster.obstacle().orElse("").contains("incomplete copy of the maps"));

            isIncomplete.set(false);
            Awaitility.await().until(() -> cluster.obstacle().isEmpty());
            isIncomplete.set(true);
            Awaitility.await().until(() -> cluster.obstacle().isEmpty());
        }
    }

    @Test
    void onlyANodeThatHaltedIsNotAlive() {
        IOException cause = new IOException("disk full");
        assertThat(ClusterView.failure(CompletableFuture.failedFuture(cause).copy()))
                .contains(cause);
        assertThat(ClusterView.failure(new CompletableFuture<>())).isEmpty();

        CoordinationNode node = OneNode.start();
        try (Session session = node.openSession()) {
            ClusterView cluster = new ClusterView(Optional.of(node), session);
            // Each look waits for half a second only.
            Awaitility.await().until(() -> cluster.obstacle().isEmpty());
            assertThat(cluster.halt()).isEmpty();
            node.close();
            assertThat(cluster.obstacle()).contains("node n1 was closed");
            assertThat(cluster.halt()).isEmpty();
        }
    }
}
