package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.support.AcknowledgedWrites;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.NodeView;
import io.balsa.server.support.ReleasedServer;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes of the last release are upgraded one at a time. Meanwhile a client of that release pipelines
 * increments, and clients of this version write keys, hold a lock and wait for it.
 */
@Tag("case-93")
@Tag("processes")
class RollingUpgradeIT {
    /** Longer than any pause of a busy machine, so the holder keeps the lock. */
    private static final Duration TTL = Duration.ofMinutes(2);

    private static final int WRITES = 20;

    /** The load exceeds it while a node restarts, so snapshots also travel between the versions. */
    private static final int SNAPSHOT_ENTRIES = 1_000;

    @TempDir
    private Path directory;

    private ReleasedServer released;
    private JarCluster cluster;
    private AcknowledgedWrites writes;
    private MixedProgram increments;
    private Session holderSession;
    private Session waiterSession;
    private LockLease held;
    private CompletableFuture<LockLease> next;

    @BeforeEach
    void startReleasedNodes() {
        released = ReleasedServer.last();
        cluster = JarCluster.of(directory, 3);
        cluster.setSnapshotEntries(SNAPSHOT_ENTRIES);
        cluster.ids().forEach(id -> cluster.downgrade(id, released));
        cluster.startAll();
        cluster.awaitLeader();
        assertThat(cluster.ids()).allSatisfy(id -> assertThat(isUpdated(id)).isFalse());

        increments = MixedProgram.ofLastRelease(directory, "CounterLoad", cluster.addresses(), "visits");
        writes = AcknowledgedWrites.begin(cluster, "w");
        SessionOptions patient = SessionOptions.builder()
                .ttl(TTL)
                .requestTimeout(JarProcess.PATIENCE)
                .build();
        holderSession = Session.connect(cluster.addresses(), patient);
        waiterSession = Session.connect(cluster.addresses(), patient);
        held = locks(holderSession).acquire("orders", TTL, JarProcess.PATIENCE);
        next = locks(waiterSession).acquireAsync("orders", TTL, Duration.ofMinutes(10));
        increments.awaitProgress();
    }

    @AfterEach
    void endAll() {
        if (increments != null) {
            increments.close();
        }
        if (writes != null) {
            writes.close();
        }
        for (Session session : new Session[] {holderSession, waiterSession}) {
            if (session != null) {
                session.close();
            }
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Tag("full")
    void theLeaderIsUpdatedLast() throws Exception {
        String leader = cluster.awaitLeader();
        for (String id : cluster.ids()) {
            if (!id.equals(leader)) {
                update(id);
            }
        }
        // On a busy machine the leadership may have moved by itself, and a transfer may be given up.
        await("another leads")
                .atMost(JarProcess.PATIENCE)
                .until(() -> !cluster.awaitLeader().equals(leader)
                        || cluster.cli("leader", "transfer").exitCode() == 0);
        update(leader);
        assertNothingIsLost();
    }

    @Test
    void theLeaderIsUpdatedFirstAndGoesBackOnce() throws Exception {
        String leader = cluster.awaitLeader();
        update(leader);
        restart(leader, false);
        for (String id : cluster.ids()) {
            update(id);
        }
        assertNothingIsLost();
    }

    private void update(String id) {
        restart(id, true);
    }

    /** Replaces the program of a node, and waits until the node has caught up. */
    private void restart(String id, boolean isUpdated) {
        cluster.stop(id).succeeded();
        if (isUpdated) {
            cluster.upgrade(id);
        } else {
            cluster.downgrade(id, released);
        }
        cluster.start(id);
        writes.awaitMore(WRITES);
        increments.awaitProgress();
        long committed = statusOf(cluster.awaitLeader()).orElseThrow().commitIndex();
        await(id + " has caught up").atMost(JarProcess.PATIENCE).until(() -> statusOf(id)
                .filter(status -> status.lastApplied() >= committed)
                .isPresent());
        assertThat(isUpdated(id)).isEqualTo(isUpdated);

        assertThat(held.isValid()).as("the lock is held").isTrue();
        assertThat(next).as("the lock has no second holder").isNotDone();
    }

    private void assertNothingIsLost() throws Exception {
        // With the last update, the cluster takes the newest format of commands.
        cluster.put("after", "the update");
        writes.stop();
        increments.stop();
        writes.verify();
        assertThat(holderSession.counters().get("visits").value()).isEqualTo(increments.acknowledged());
        // All nodes have the same state, whether it came from their log or from a snapshot of either version.
        cluster.cli("verify", "--timeout=2m").succeeded();

        assertThat(held.release()).isTrue();
        LockLease second = next.get(JarProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(second.token()).isGreaterThan(held.token());
        second.close();
    }

    private static DistributedLock locks(Session session) {
        return NativeLock.on(session, LockOptions.renewing());
    }

    /** Released nodes report no version, since they are not built by Maven. */
    private boolean isUpdated(String id) {
        return statusOf(id).orElseThrow().version().isPresent();
    }

    private Optional<NodeStatus> statusOf(String id) {
        try (NodeView view = cluster.view(id)) {
            return view.status();
        }
    }
}
