package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes with a cluster key and users behind HAProxy, in the configuration that is shipped. Nothing listens at
 * the addresses that the nodes advertise, so all clients stay behind the balancer.
 */
@Tag("processes")
@Tag("full")
class LoadBalancerIT {
    /** Longer than any pause of a busy machine. */
    private static final Duration TTL = Duration.ofMinutes(2);

    /** Each session has a connection of its own, so that some are on a follower whichever node leads. */
    private static final int SESSIONS = 3;

    private static final String PASSWORD = "correct horse";

    @TempDir
    private Path directory;

    private final String address = "127.0.0.1:" + LocalPorts.free();
    private final List<String> options = new ArrayList<>();
    private final List<Session> sessions = new ArrayList<>();
    private final List<LockLease> held = new ArrayList<>();
    private final Queue<String> watched = new ConcurrentLinkedQueue<>();
    private Path publicPart;
    private JarCluster cluster;
    private Process haproxy;
    private CompletableFuture<LockLease> waiter;
    private int count;

    @BeforeEach
    void start() throws IOException {
        Host.requireCommand("haproxy");
        Path key = directory.resolve("cluster.key");
        Cli.run("key", "create", key.toString()).succeeded();
        publicPart = Files.writeString(
                directory.resolve("public.pem"),
                Cli.run("key", "public", key.toString()).succeeded());
        options.addAll(List.of("--timeout=2m", "--cluster-key=" + key));
        cluster = JarCluster.of(directory, 3);
        cluster.runAsInstalled();
        cluster.advertise("127.0.0.2");
        for (String id : cluster.ids()) {
            cluster.place(id, cluster.dataDirectory(id), List.of("env", "BALSA_CLUSTER_KEY=" + key));
        }
        cluster.startAll();
        startHaproxy();
        awaitHealth();

        Path password = Files.writeString(directory.resolve("password"), PASSWORD);
        cli("user", "add", "alice", "--role=admin", "--new-password-file=" + password)
                .succeeded();
        options.addAll(List.of("--user=alice", "--password-file=" + password));
        cli("role", "add", "seller", "--write=shop/", "--lock=shop/").succeeded();
        cli("user", "add", "shop", "--role=seller", "--new-password-file=" + password)
                .succeeded();
    }

    private void startHaproxy() throws IOException {
        String configuration = String.join("\n", Repository.lines("deploy/haproxy/haproxy.cfg"))
                .replace("bind :7201", "bind " + address);
        for (String id : cluster.ids()) {
            configuration = configuration.replace(
                    "balsa-" + id.substring(1) + ".example.com:7201 port 7301",
                    cluster.address(id) + " port "
                            + HostAndPort.parse(cluster.httpAddress(id)).port());
        }
        assertThat(configuration).doesNotContain("example.com", ":7201 ");
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), configuration + "\n");
        haproxy = new ProcessBuilder(
                        "sh", "-c", "PATH=$PATH:/usr/sbin exec haproxy -db -n 200 -f \"$0\"", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("haproxy.log").toFile())
                .start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        try {
            sessions.forEach(Session::close);
        } finally {
            if (haproxy != null) {
                haproxy.destroyForcibly().waitFor();
            }
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    private Cli.Result cli(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        int end = all.indexOf("--");
        all.addAll(end < 0 ? all.size() : end, options);
        return Cli.runAt(address, all.toArray(String[]::new));
    }

    /** Waits until all voters work, and returns the leader. */
    private String awaitHealth() {
        Map<String, Object> health = await("a healthy cluster")
                .atMost(JarProcess.PATIENCE)
                .until(() -> cli("health", "--output=json"), result -> result.exitCode() == 0)
                .json();
        assertThat(health).containsEntry("working", 3);
        assertThat((List<?>) health.get("warnings"))
                .anyMatch(warning -> warning.toString().contains("can't be reached from here"));
        return (String) health.get("leader");
    }

    @Test
    void locksWatchesTransactionsAndStatusSurviveLeaderChangesAndARollingRestart() throws Exception {
        SessionOptions shop = SessionOptions.builder()
                .ttl(TTL)
                .requestTimeout(JarProcess.PATIENCE)
                .credentials(Credentials.password("shop", PASSWORD))
                .tls(TlsOptions.clusterKey(publicPart))
                .build();
        for (int i = 0; i < SESSIONS; i++) {
            sessions.add(Session.connect(address, shop));
            held.add(NativeLock.on(sessions.get(i), LockOptions.renewing()).acquire("shop/" + i, TTL, TTL));
        }
        waiter =
                NativeLock.on(sessions.get(1), LockOptions.renewing()).acquireAsync("shop/0", TTL, Duration.ofHours(1));
        long before = sessions.get(2).keyValues().put("shop/count", "0");
        sessions.get(2)
                .keyValues()
                .watchFrom(KeyRange.ofKey("shop/count").withValues(), before, changes -> changes.changes()
                        .forEach(change ->
                                watched.add(change.value().orElseThrow().text())));
        work();

        String first = awaitHealth();
        // A transfer may be given up on a busy machine.
        await("another node leads")
                .atMost(JarProcess.PATIENCE)
                .until(() -> cli("leader", "transfer").exitCode() == 0
                        && !awaitHealth().equals(first));
        work();

        String killed = awaitHealth();
        cluster.kill(killed);
        work();
        await("status misses only the killed node").atMost(JarProcess.PATIENCE).untilAsserted(() -> assertThat(
                        cli("status", "--output=json").json())
                .containsEntry("silent", List.of(killed)));
        cluster.start(killed);

        for (String id : cluster.ids()) {
            awaitHealth();
            cluster.stop(id).succeeded();
            work();
            cluster.start(id);
        }
        awaitHealth();
        cli("lock", "run", "shop/job", "--", "true").succeeded();

        assertThat(held.get(0).release()).isTrue();
        LockLease next = waiter.get(JarProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(next.token()).isGreaterThan(held.get(0).token());
    }

    /** Each session counts once, in a transaction. No count is lost or repeated, the watch sees each, and all locks are still held. */
    private void work() {
        for (int i = 0; i < SESSIONS; i++) {
            Session session = sessions.get(i);
            int counted = session.transact(transaction -> {
                int next = Integer.parseInt(transaction
                                .get("shop/count")
                                .map(KeyValue::text)
                                .orElseThrow())
                        + 1;
                transaction.put("shop/count", Integer.toString(next));
                return next;
            });
            assertThat(counted).isEqualTo(++count);
            assertThat(held.get(i).isValid()).as("the lock is held").isTrue();
            assertThat(session.locks().show("shop/" + i).holders()).hasSize(1);
        }
        assertThat(waiter).as("the lock has no second holder").isNotDone();
        await("the watch has caught up").atMost(JarProcess.PATIENCE).until(() -> watched.size() >= count);
        assertThat(watched)
                .containsExactlyElementsOf(IntStream.rangeClosed(1, count)
                        .mapToObj(Integer::toString)
                        .toList());
    }
}
