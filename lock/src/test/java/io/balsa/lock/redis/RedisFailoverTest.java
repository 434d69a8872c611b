package io.balsa.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.statemachine.internal.node.CuttableLine;
import io.balsa.testrules.TestTimeouts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Redis server hands over to its replica, while clients know only the address of the first. */
@Tag("slow")
@Tag("full")
class RedisFailoverTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String KEY = "orders";
    private static final RedisLockOptions OPTIONS =
            RedisLockOptions.defaults().withRequestTimeout(Duration.ofSeconds(20));

    @TempDir
    private Path directory;

    private final RedisClient client = RedisClient.create();
    private final List<DistributedLock> opened = new ArrayList<>();
    private RedisProcess first;
    private RedisProcess second;

    @BeforeEach
    void start() {
        first = new RedisProcess(directory.resolve("first")).start();
        second = new RedisProcess(directory.resolve("second")).start();
        replicate(first, second);
    }

    @AfterEach
    void stop() {
        opened.forEach(DistributedLock::close);
        client.shutdown();
        first.close();
        second.close();
    }

    private <T> T ask(RedisProcess server, Function<RedisCommands<String, String>, T> request) {
        try (StatefulRedisConnection<String, String> connection = client.connect(server.uri())) {
            return request.apply(connection.sync());
        }
    }

    private String holderAt(RedisProcess server) {
        return ask(server, redis -> redis.get("balsa:lock:" + KEY));
    }

    private void replicate(RedisProcess master, RedisProcess replica) {
        ask(replica, redis -> redis.replicaof("127.0.0.1", master.port()));
        await().atMost(PATIENCE)
                .until(() -> ask(master, redis -> redis.info("replication")).contains("state=online"));
    }

    private DistributedLock open() {
        DistributedLock locks = RedisLock.connect(first.uri(), OPTIONS, LockOptions.defaults());
        opened.add(locks);
        return locks;
    }

    /** As an operator does it: the servers agree on all data, and then change their roles. */
    private void failOver(RedisProcess from, RedisProcess to) {
        from.command("FAILOVER TO 127.0.0.1 " + to.port());
        await().atMost(PATIENCE)
                .until(() -> ask(to, RedisCommands::role).get(0).equals("master")
                        && ask(from, RedisCommands::role).get(0).equals("slave"));
    }

    @Test
    @Tag("case-67")
    void clientsFollowAPlannedFailoverThereAndBack() throws Exception {
        DistributedLock one = open();
        DistributedLock two = open();
        LockLease held = one.acquire(KEY, LONG);
        CompletableFuture<LockLease> waiting = two.acquireAsync(KEY, LONG, PATIENCE);
        failOver(first, second);
        assertThat(held.renew(LONG.multipliedBy(2))).isTrue();
        assertThat(holderAt(second)).startsWith(held.id());
        assertThat(held.release()).isTrue();
        LockLease next = waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(next.token()).isGreaterThan(held.token());

        first.kill();
        assertThat(next.renew(LONG.multipliedBy(2)))
                .as("without the first server")
                .isTrue();
        first.start();
        replicate(second, first);
        failOver(second, first);
        assertThat(next.release()).isTrue();
        second.kill();
        assertThat(one.acquire(KEY, LONG, PATIENCE).token()).isGreaterThan(next.token());
    }

    @Test
    void aReleaseThatIsRepeatedSinceItsAnswerWasLostIsNoLoss() throws Exception {
        for (boolean replays : new boolean[] {true, false}) {
            try (CuttableLine line = new CuttableLine(List.of(first.port()))) {
                RedisURI uri = RedisURI.create("127.0.0.1", line.ports().get(0));
                DistributedLock locks = replays
                        ? RedisLock.on(client, uri, OPTIONS, LockOptions.defaults())
                        : RedisLock.connect(uri, OPTIONS, LockOptions.defaults());
                opened.add(locks);
                // From then on the server knows the script of releases.
                locks.acquire(KEY, LONG, PATIENCE).close();
                LockLease lease = locks.acquire(KEY, LONG, PATIENCE);
                line.loseAnswers();
                CompletableFuture<Boolean> released = lease.releaseAsync();
                await().atMost(PATIENCE).until(() -> holderAt(first) == null);
                assertThat(released).isNotDone();
                line.cut();
                line.restore();
                assertThat(released.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .as("with a client that replays: " + replays)
                        .isTrue();
            }
        }
    }
}
