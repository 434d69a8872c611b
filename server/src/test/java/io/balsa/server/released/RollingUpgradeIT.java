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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three processes of a released version are updated one after the other. Meanwhile a client writes, a second one holds a lock, and a
 * third one waits for this lock.
 */
@Tag("case-93")
@Tag("processes")
class RollingUpgradeIT {
    private static final String FIRST_PREVIEW = "eef267a";

    /** Longer than any pause of a busy machine, so the holder keeps the lock. */
    private static final Duration TTL = Duration.ofMinutes(2);

    private static final int WRITES = 20;

    @TempDir
    private Path directory;

    private ReleasedServer released;
    private JarCluster cluster;
    private AcknowledgedWrites writes;
    private Session holderSession;
    private Session waiterSession;
    private LockLease held;
    private CompletableFuture<LockLease> next;

    private void startReleasedNodes(String commit) {
        released = ReleasedServer.of(commit);
        cluster = JarCluster.of(directory, 3);
        cluster.ids().forEach(id -> cluster.downgrade(id, released));
        cluster.startAll();
        cluster.awaitLeader();
        assertThat(cluster.ids()).allSatisfy(id -> assertThat(isUpdated(id)).isFalse());

        writes = AcknowledgedWrites.begin(cluster, "w");
        SessionOptions patient = SessionOptions.builder()
                .ttl(TTL)
                .requestTimeout(JarProcess.PATIENCE)
                .build();
        holderSession = Session.connect(cluster.addresses(), patient);
        waiterSession = Session.connect(cluster.addresses(), patient);
        held = locks(holderSession).acquire("orders", TTL, JarProcess.PATIENCE);
        next = locks(waiterSession).acquireAsync("orders", TTL, Duration.ofMinutes(10));
    }

    @AfterEach
    void endAll() {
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
        startReleasedNodes(FIRST_PREVIEW);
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
        assertAnOlderNodeStopsOnlyItself(leader);
    }

    /** The node announces its older format before it reaches the entry that halts it. */
    private void assertAnOlderNodeStopsOnlyItself(String mistaken) {
        List<String> others =
                cluster.ids().stream().filter(id -> !id.equals(mistaken)).toList();
        cluster.stop(mistaken).succeeded();
        cluster.downgrade(mistaken, released);
        cluster.launch(mistaken);
        assertThat(cluster.awaitEnd(mistaken).err()).contains("this version of Balsa knows only");
        cluster.cli("kv", "put", "offer", "today", "--ttl", "1h", "--timeout", "2m")
                .succeeded();

        others.forEach(cluster::kill);
        others.forEach(cluster::start);
        cluster.awaitLeader();
        cluster.cli("kv", "put", "offer", "tomorrow", "--ttl", "1h", "--timeout", "2m")
                .succeeded();
    }

    @Test
    void theLatestReleaseIsUpgraded() throws Exception {
        theLeaderIsUpdatedFirstAndGoesBackOnce(Release.LATEST);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FIRST_PREVIEW,
                "8b0d93f3",
                "66cdc909",
                "ff76745f",
                "3e736401",
                "6494c31e",
                "83ad7930",
                "d329f2d6",
                "6cdfc01b"
            })
    @Tag("full")
    void theLeaderIsUpdatedFirstAndGoesBackOnce(String commit) throws Exception {
        startReleasedNodes(commit);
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
        writes.verify();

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
