package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapClient;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.ReleasedServer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maps exist only in memory, so each upgraded node gets them from the others. */
@Tag("processes")
@Tag("full")
class MapsDuringUpgradeIT {
    private static final int KEYS = 6_000;
    private static final int BATCH = 200;

    @Test
    void allKeysSurviveARollingUpgrade(@TempDir Path directory) {
        ReleasedServer released = ReleasedServer.last();
        try (JarCluster cluster = JarCluster.of(directory, 3)) {
            cluster.addConfiguration("cap: {maps: {carts: ap}}\n");
            cluster.ids().forEach(id -> cluster.downgrade(id, released));
            cluster.startAll();
            cluster.awaitLeader();
            try (CapClient client = CapClient.connect(cluster.address("n3"), JarProcess.PATIENCE)) {
                for (int first = 0; first < KEYS; first += BATCH) {
                    IntStream.range(first, first + BATCH)
                            .mapToObj(i -> client.put("carts", "k" + i, new byte[] {'v'}))
                            .toList()
                            .forEach(CompletableFuture::join);
                }
            }

            for (String id : cluster.ids()) {
                cluster.stop(id).succeeded();
                cluster.upgrade(id);
                cluster.start(id);
                cluster.cli("health", "--wait=3m").succeeded();
                assertThat(Cli.runAt(cluster.address(id), "map", "list", "carts", "--timeout=3m")
                                .succeeded()
                                .lines()
                                .count())
                        .as("the heading and the keys of %s", id)
                        .isEqualTo(1 + KEYS);
            }
        }
    }
}
