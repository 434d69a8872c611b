package io.balsa.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.redis.RedisProcess;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.raft.client.RequestException;
import io.balsa.testrules.TestTimeouts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks at three independent servers, some of which fail. */
@Tag("slow")
@Tag("full")
class RedisQuorumTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final String KEY = "orders";
    private static final String LOCK = "balsa:lock:" + KEY;
    private static final RedisLockOptions OPTIONS =
            RedisLockOptions.defaults().withRequestTimeout(Duration.ofSeconds(20));

    @TempDir
    private Path directory;

    private final List<RedisProcess> servers = new ArrayList<>();
    private final List<DistributedLock> opened = new ArrayList<>();
    private final RedisClient client = RedisClient.create();

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) {
            servers.add(new RedisProcess(directory.resolve("redis" + i)).start());
        }
    }

    @AfterEach
    void stop() {
        opened.forEach(DistributedLock::close);
        client.shutdown();
        servers.forEach(RedisProcess::close);
    }

    private List<RedisURI> uris() {
        return servers.stream().map(RedisProcess::uri).toList();
    }

    private DistributedLock open() {
        return open(OPTIONS);
    }

    private DistributedLock open(RedisLockOptions options) {
        DistributedLock locks = RedisLock.quorum(uris(), options, LockOptions.defaults());
        opened.add(locks);
        return locks;
    }

    private <T> T ask(int server, Function<RedisCommands<String, String>, T> request) {
        try (StatefulRedisConnection<String, String> connection =
                client.connect(servers.get(server).uri())) {
            return request.apply(connection.sync());
        }
    }

    private String holderAt(int server) {
        return ask(server, redis -> redis.get(LOCK));
    }

    @Test
    void oneOfThreeMayBeDown() {
        DistributedLock one = open();
        DistributedLock two = open();
        servers.get(1).kill();
        LockLease lease = one.acquire(KEY, LONG, PATIENCE);
        assertThat(holderAt(0)).startsWith(lease.id());
        assertThat(holderAt(2)).startsWith(lease.id());
        assertThat(two.tryAcquire(KEY, LONG)).isEmpty();
        assertThat(two.isLocked(KEY)).isTrue();
        assertThat(lease.renew(LONG)).isTrue();
        servers.get(1).start();
        assertThat(two.tryAcquire(KEY, LONG))
                .as("the one that came back does not decide")
                .isEmpty();
        assertThat(lease.release()).isTrue();
        assertThat(two.acquire(KEY, LONG, PATIENCE).isValid()).isTrue();
    }

    @Test
    void withTwoOfThreeDownNothingIsGrantedAndNothingLeft() {
        DistributedLock locks = open(OPTIONS.withRequestTimeout(Duration.ofSeconds(2)));
        servers.get(0).kill();
        servers.get(1).kill();
        // On a slow host the first requests may time out, also at the server that stays.
        await().atMost(PATIENCE).untilAsserted(() -> assertThatThrownBy(() -> locks.acquire(KEY, LONG))
                .isInstanceOf(RequestException.class)
                .hasMessageContainingAll("2 of 3", "127.0.0.1:" + servers.get(0).port()));
        await().atMost(PATIENCE).until(() -> holderAt(2) == null);
        servers.get(0).start();
        servers.get(1).start();
        assertThat(locks.acquire(KEY, LONG, PATIENCE).isValid()).isTrue();
    }

    @Test
    void releasesALockThatOnlyAMinorityGranted() throws Exception {
        ask(0, redis -> redis.set(LOCK, "another:1"));
        ask(1, redis -> redis.set(LOCK, "another:1"));
        DistributedLock locks = open();
        assertThat(locks.tryAcquire(KEY, LONG)).isEmpty();
        await().atMost(PATIENCE).until(() -> holderAt(2) == null);
        assertThat(holderAt(0)).isEqualTo("another:1");
        CompletableFuture<LockLease> waiting = locks.acquireAsync(KEY, LONG, PATIENCE);
        ask(0, redis -> redis.del(LOCK));
        LockLease lease = waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(holderAt(0)).startsWith(lease.id());
        assertThat(holderAt(1)).isEqualTo("another:1");
        assertThat(lease.release()).isTrue();
        await().atMost(PATIENCE).until(() -> holderAt(0) == null && holderAt(2) == null);
        assertThat(holderAt(1)).isEqualTo("another:1");
    }

    @Test
    void aMajorityThatAnswersAfterTheTtlIsAskedAgainAndNotTakenForAnotherHolder() {
        DistributedLock locks = open();
        // The servers learn the script that releases, so that the second attempt can't overtake the release.
        LockLease first = locks.acquire(KEY, LONG);
        await().atMost(PATIENCE).until(() -> IntStream.range(0, 3).allMatch(i -> holderAt(i) != null));
        first.close();
        await().atMost(PATIENCE).until(() -> IntStream.range(0, 3).allMatch(i -> holderAt(i) == null));
        List<RedisProcess> late = servers.subList(1, 3);
        late.forEach(server -> server.pause(true));
        CompletableFuture<LockLease> lease;
        try {
            lease = locks.acquireAsync(KEY, Duration.ofSeconds(1), Duration.ZERO);
            await().atMost(PATIENCE)
                    .until(() -> !ask(0, redis -> redis.info("stats")).contains("expired_keys:0"));
        } finally {
            late.forEach(server -> server.pause(false));
        }
        assertThat(lease).succeedsWithin(PATIENCE);
    }

    @Test
    void aServerThatDoesNotAnswerHoldsNothingUp() {
        DistributedLock locks = open();
        servers.get(0).pause(true);
        try {
            LockLease lease = locks.acquire(KEY, LONG);
            assertThat(lease.isValid()).isTrue();
            assertThat(lease.release()).isTrue();
        } finally {
            servers.get(0).pause(false);
        }
        await().atMost(PATIENCE).until(() -> holderAt(0) == null);
        assertThat(locks.isLocked(KEY)).isFalse();
    }

    @Test
    @Tag("case-72")
    void isLostWhenAMajorityKnowsNothingOfIt() {
        DistributedLock locks = open();
        LockLease lease = locks.acquire(KEY, LONG);
        // It is granted by two of them, and the third may be asked yet.
        await().atMost(PATIENCE).until(() -> IntStream.range(0, 3).allMatch(server -> holderAt(server) != null));
        ask(0, redis -> redis.del(LOCK));
        assertThat(lease.renew(LONG)).as("two still know").isTrue();
        ask(1, redis -> redis.del(LOCK));
        assertThat(lease.renew(LONG)).isFalse();
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void needsThreeDifferentServers() {
        assertThatThrownBy(() -> RedisLock.quorum(uris().subList(0, 2)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 3");
        assertThatThrownBy(() -> RedisLock.quorum(List.of(uris().get(0), uris().get(1), uris().get(0))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("named twice");
    }

    @Test
    void aSplitVoteDoesNotWaitForAFrozenServer() {
        DistributedLock locks = open(OPTIONS.withRequestTimeout(Duration.ofMinutes(1)));
        ask(1, redis -> redis.set(LOCK, "another:1"));
        servers.get(0).pause(true);
        try {
            CompletableFuture<LockLease> waiting = locks.acquireAsync(KEY, LONG, PATIENCE);
            // Each attempt draws a token. The request timeout leaves time for only one that waits for all servers.
            Set<String> tokens = new HashSet<>();
            await().until(() -> tokens.add(ask(2, redis -> redis.get("balsa:token"))) && tokens.size() > 5);
            ask(1, redis -> redis.del(LOCK));
            assertThat(waiting).succeedsWithin(PATIENCE);
        } finally {
            servers.get(0).pause(false);
        }
    }

    @Test
    void aSlowServerStillDecidesASplitVoteForACallerWithoutAWait() {
        DistributedLock locks = open();
        ask(1, redis -> redis.set(LOCK, "another:1"));
        servers.get(0).command("CLIENT PAUSE 1500");
        assertThat(locks.tryAcquire(KEY, LONG)).isPresent();
    }
}
