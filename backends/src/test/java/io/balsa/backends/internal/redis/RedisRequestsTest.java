package io.balsa.backends.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.base.ManualLoop;
import io.balsa.backends.internal.base.TestServers;
import io.balsa.testrules.TestTimeouts;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests to a real server, with a manual clock. */
@Tag("slow")
@Tag("full")
class RedisRequestsTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final RedisScript COUNT =
            new RedisScript(ScriptOutputType.INTEGER, "return redis.call('INCR', KEYS[1])");

    @TempDir
    private static Path directory;

    private static RedisProcess server;
    private static RedisClient client;
    private static RedisCommands<String, String> redis;

    private final ManualLoop loop = new ManualLoop();
    private RedisRequests requests = open(server.uri());

    @BeforeAll
    static void start() {
        server = new RedisProcess(directory).start();
        client = RedisClient.create(server.uri());
        redis = client.connect().sync();
    }

    @AfterAll
    static void stop() {
        client.shutdown();
        server.close();
    }

    @AfterEach
    void close() {
        requests.close();
    }

    private RedisRequests open(RedisURI uri) {
        return new RedisRequests(MasterServer.following(client, uri, true), loop, TIMEOUT, () -> {});
    }

    private CompletableFuture<Long> count(String key) {
        return requests.repeat(COUNT.with(new String[] {key}));
    }

    private void awaitRefusal() {
        await("its repetition, beside its timeout").atMost(PATIENCE).until(() -> loop.pending() == 2);
    }

    private static void assertFailure(CompletableFuture<?> answer, boolean mayHaveEffect, String... words) {
        assertThat(answer).isCompletedExceptionally();
        RedisFailure failure =
                RedisFailure.from(answer.handle((value, cause) -> cause).join());
        assertThat(failure).hasMessageContainingAll(words);
        assertThat(failure.mayHaveEffect()).isEqualTo(mayHaveEffect);
    }

    @Test
    void sendsAScriptAgainThatTheServerForgot() {
        for (long times = 1; times <= 2; times++) {
            assertThat(count("forgotten")).succeedsWithin(PATIENCE).isEqualTo(times);
            redis.scriptFlush();
        }
    }

    @Test
    void saysWhyItReachedNoServer() throws IOException {
        requests.close();
        try (Socket refusing = TestServers.refusing()) {
            int port = refusing.getLocalPort();
            requests = open(RedisURI.create("127.0.0.1", port));
            CompletableFuture<Long> answer = count("unreached");
            awaitRefusal();
            loop.advanceMillis(TIMEOUT.toMillis());
            assertFailure(answer, false, "redis at 127.0.0.1:" + port + " was not reached: ", "refused");
            requests.close();
        }
    }

    @Test
    void doesNotResendASettingsCheckThatMayHaveBrokenTheConnection() {
        try (StatefulRedisConnection<String, String> open = client.connect()) {
            long id = open.sync().clientId();
            // The check waits behind this command until the connection is killed.
            Future<?> blocking = open.async().blpop(0, "never");
            new RedisSettings(MasterServer.fixed(client, server.uri()), "data").checkPersistence(open);
            await().until(() -> redis.clientList().contains("cmd=blpop"));
            blocking.cancel(true);
            redis.clientKill(KillArgs.Builder.id(id));
            await().ignoreExceptions().until(() -> open.sync().clientId() != id);
            assertThat(redis.info("commandstats")).doesNotContain("config|get", "cmdstat_info");
        }
    }

    @Test
    void saysWhatToDoAfterItsClose() {
        requests.close();
        assertFailure(count("closed"), false, "the connection was closed, so open a new one");
    }

    @Test
    void aRefusalSaysMoreThanTheMissingAnswerAfterIt() {
        redis.configSet("maxmemory", "1");
        try {
            CompletableFuture<Long> answer = count("refused");
            awaitRefusal();
            server.pause(true);
            loop.advanceMillis(TIMEOUT.toMillis());
            assertFailure(answer, true, "refused: OOM");
        } finally {
            server.pause(false);
            redis.configSet("maxmemory", "0");
        }
    }

    @Test
    void leavesAConnectionThatDoesNotAnswer() {
        long first = requests.read((commands, isWhole) -> commands.clientId()).join();
        loop.advanceMillis(1);
        server.pause(true);
        try {
            CompletableFuture<Long> answer = count("unanswered");
            loop.advanceMillis(TIMEOUT.toMillis());
            assertFailure(answer, true, "did not answer");
        } finally {
            server.pause(false);
        }
        assertThat(requests.read((commands, isWhole) -> commands.clientId()))
                .succeedsWithin(PATIENCE)
                .isNotEqualTo(first);
    }
}
