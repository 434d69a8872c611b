package io.balsa.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The calls of a session take effect in their order, while the processes of the servers are killed. */
@Tag("processes")
class CallOrderIT {
    private static final SessionOptions OPTIONS = SessionOptions.builder()
            .ttl(JarProcess.PATIENCE)
            .requestTimeout(JarProcess.PATIENCE)
            .build();
    private static final int KEYS = 2_000;
    private static final byte[] LARGE = new byte[4 << 10];

    /** How a client reaches the leader. */
    enum Route {
        DIRECT,
        FORWARDED,
        EMBEDDED
    }

    @TempDir
    private Path directory;

    private JarCluster cluster;
    private CoordinationNode embedded;

    @AfterEach
    void stop() {
        if (embedded != null) {
            embedded.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private void start(Route route) {
        cluster = JarCluster.of(directory, 3);
        if (route == Route.FORWARDED) {
            // Nothing listens there.
            cluster.advertise("127.0.0.2");
        }
        if (route != Route.EMBEDDED) {
            cluster.startAll();
            return;
        }
        CoordinationNode.Builder node =
                CoordinationNode.builder("n3").clusterId("test").dataDirectory(cluster.dataDirectory("n3"));
        cluster.ids().forEach(id -> node.member(id, cluster.peerAddress(id)));
        embedded = node.start();
        cluster.launch("n1");
        cluster.launch("n2");
        embedded.awaitReady(JarProcess.PATIENCE);
    }

    private Session open(Route route, String victim) {
        return switch (route) {
            case DIRECT -> Session.connect(cluster.addresses(), OPTIONS);
            case FORWARDED -> Session.connect(cluster.address(victim.equals("n1") ? "n2" : "n1"), OPTIONS);
            case EMBEDDED -> embedded.openSession(OPTIONS);
        };
    }

    @ParameterizedTest
    @EnumSource(Route.class)
    void writesAReleaseAndTheCloseKeepTheirOrderWhenTheLeaderIsKilled(Route route) throws Exception {
        start(route);
        String victim = leaderInAnotherProcess(route);
        List<CompletableFuture<Long>> writes = new ArrayList<>();
        try (Session next = open(route, victim)) {
            CompletableFuture<Optional<LockGrant>> handover;
            try (Session session = open(route, victim)) {
                LockId lock = session.locks()
                        .acquire("job", JarProcess.PATIENCE, Duration.ZERO)
                        .orElseThrow()
                        .id();
                handover = next.locks().acquireAsync("job", JarProcess.PATIENCE, JarProcess.PATIENCE);
                for (int key = 0; key < KEYS; key++) {
                    writes.add(session.keyValues().putAsync("key/" + key, LARGE));
                    writes.add(session.keyValues().putAsync("key/" + key, "ready".getBytes(StandardCharsets.UTF_8)));
                    if (key == KEYS / 2) {
                        writes.get(0).join();
                        cluster.kill(victim);
                    }
                }
                CompletableFuture<Boolean> unused = session.locks().releaseAsync(lock);
                for (int i = 0; i < 10; i++) {
                    writes.add(session.keyValues().putAsync("after the release", new byte[] {(byte) i}));
                }
            }

            List<Long> revisions = writes.stream().map(CompletableFuture::join).toList();
            assertThat(revisions).isSorted();
            assertThat(handover.get().orElseThrow().token())
                    .isBetween(revisions.get(2 * KEYS - 1), revisions.get(2 * KEYS));
            assertThat(next.keyValues().list(KeyRange.of("key/").withValues()))
                    .hasSize(KEYS)
                    .allMatch(key -> key.text().equals("ready"));
        }
    }

    private String leaderInAnotherProcess(Route route) {
        if (route != Route.EMBEDDED) {
            return cluster.awaitLeader();
        }
        await().atMost(JarProcess.PATIENCE)
                .until(() -> Cli.runAt(cluster.address("n1"), "leader", "transfer", "--to=n1")
                                .exitCode()
                        == 0);
        return "n1";
    }
}
