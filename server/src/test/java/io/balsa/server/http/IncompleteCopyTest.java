package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.port.MemoryBudget.Use;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a rolling restart waits for, while a node lacks a part of the maps. */
class IncompleteCopyTest {
    @Test
    void theNodeIsNotHealthyAndBecomesReadyOnlyOnce(@TempDir Path directory) {
        try (ServedNode node = ServedNode.alone(directory)) {
            AtomicBoolean isIncomplete = new AtomicBoolean(true);
            CoordinationNodeAccess.running(node.node()).memory().share(Use.MAPS).trackCopy(isIncomplete::get);
            Probes probes = new Probes();
            probes.show(node.node());

            Cli.Result health = node.run("health", "--survives=0", "--timeout=1m");
            assertThat(health.exitCode()).isEqualTo(ExitCode.UNHEALTHY.code());
            assertThat(health.out()).contains("node n1 has an incomplete copy of the maps");
            assertThat(probes.ready().join().status()).isEqualTo(503);

            isIncomplete.set(false);
            node.run("health", "--wait=1m").succeeded();
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> probes.ready().join().status() == 200);

            isIncomplete.set(true);
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> probes.ready().join().status() == 200);
        }
    }
}
