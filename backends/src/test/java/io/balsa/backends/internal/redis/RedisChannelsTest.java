package io.balsa.backends.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.base.LoopThread;
import io.balsa.backends.internal.redis.RedisChannels.Subscription;
import io.balsa.testrules.TestTimeouts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages while a connection is being replaced. */
@Tag("slow")
@Tag("full")
class RedisChannelsTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    /** One server, whose second connection opens when the test says so. */
    private record Moving(
            RedisClient client, RedisProcess server, CompletableFuture<Void> moved, CompletableFuture<Void> open)
            implements RedisServers {
        @Override
        public String name() {
            return "redis";
        }

        @Override
        public CompletionStage<StatefulConnection<String, String>> connect() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<StatefulRedisPubSubConnection<String, String>> connectToChannels() {
            return (moved.isDone() ? open : CompletableFuture.<Void>completedFuture(null))
                    .thenCompose(done -> client.connectPubSubAsync(StringCodec.UTF8, server.uri()));
        }

        @Override
        public int moves() {
            return moved.isDone() ? 1 : 0;
        }
    }

    @Test
    void aSubscriptionThatOvertakesItsOwnEndIsRepeated(@TempDir Path directory) throws Exception {
        RedisClient client = RedisClient.create();
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        Subscription subscription = new Subscription("x", false);
        try (RedisProcess server = new RedisProcess(directory).start();
                Loop loop = new LoopThread("test")) {
            Moving servers = new Moving(client, server, new CompletableFuture<>(), new CompletableFuture<>());
            RedisChannels channels = new RedisChannels(servers, loop, PATIENCE, new RedisChannels.Listener() {
                @Override
                public void published(Subscription from, String channel, String message) {
                    heard.add(message);
                }

                @Override
                public void subscribed(Subscription to) {
                    heard.add("subscribed");
                }
            });
            loop.execute(() -> channels.subscribe(subscription));
            assertThat(next(heard)).isEqualTo("subscribed");
            servers.moved().complete(null);
            CompletableFuture<Void> asked = new CompletableFuture<>();
            loop.execute(() -> {
                channels.unsubscribe(subscription);
                channels.subscribe(subscription);
                asked.complete(null);
            });
            asked.join();
            servers.open().complete(null);
            assertThat(next(heard)).isEqualTo("subscribed");
            assertThat(next(heard)).as("after the end").isEqualTo("subscribed");
            client.connect(server.uri()).sync().publish("x", "a message");
            assertThat(next(heard)).isEqualTo("a message");
            channels.close();
        } finally {
            client.shutdown();
        }
    }

    private static String next(BlockingQueue<String> heard) throws InterruptedException {
        return heard.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
