package io.balsa.bench.keyvalue;

import io.balsa.bench.lock.Backend;
import io.balsa.bench.lock.LockService;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One value that changes, and its watchers. */
interface ToldValues extends AutoCloseable {
    /** Adds a watcher, which is told each later value, perhaps not those in between. Returns when it is told from now on. */
    void watch(Consumer<String> watcher);

    /** Writes the next value. A watcher may know it before the writer has its response. */
    CompletableFuture<?> write(String value);

    @Override
    void close();

    /**
     * Connects to running servers.
     *
     * @param clients share the watchers of Balsa evenly. At Redis, each subscriber has a connection of its own
     * @throws IllegalArgumentException if this backend is not measured
     */
    static ToldValues connect(Backend backend, LockService servers, int clients) {
        return switch (backend) {
            case NATIVE, EMBEDDED, EMBEDDED_FOLLOWER -> new Balsa(servers, clients);
            case REDIS -> new Redis(servers.address());
            default -> throw new IllegalArgumentException("values are watched at NATIVE and REDIS, not at " + backend);
        };
    }

    /** Watches of a key. */
    final class Balsa implements ToldValues {
        private static final String KEY = "watched";

        private final List<StateClient> clients = new ArrayList<>();
        private final StateClient writer;
        private int watchers;

        Balsa(LockService servers, int count) {
            SessionOptions options = SessionOptions.builder()
                    .requestTimeout(Duration.ofMinutes(2))
                    .build();
            for (int i = 0; i < count; i++) {
                clients.add(servers.client(options, false));
            }
            writer = servers.client(options, true);
        }

        @Override
        public void watch(Consumer<String> watcher) {
            clients.get(watchers++ % clients.size())
                    .watchKey(KEY, value -> value.ifPresent(there -> watcher.accept(there.text())));
        }

        @Override
        public CompletableFuture<?> write(String value) {
            return writer.keyValues().putAsync(KEY, value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void close() {
            writer.close();
            clients.forEach(StateClient::close);
        }
    }

    /** Subscribers of a channel, to which each value is published after it was stored. */
    final class Redis implements ToldValues {
        private static final String NAME = "watched";

        private final RedisClient client;
        private final RedisCommands<String, String> commands;

        Redis(String address) {
            client = RedisClient.create(address);
            commands = client.connect().sync();
        }

        @Override
        public void watch(Consumer<String> watcher) {
            StatefulRedisPubSubConnection<String, String> connection = client.connectPubSub();
            connection.addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String channel, String message) {
                    watcher.accept(message);
                }
            });
            connection.sync().subscribe(NAME);
        }

        @Override
        public CompletableFuture<?> write(String value) {
            commands.set(NAME, value);
            return CompletableFuture.completedFuture(commands.publish(NAME, value));
        }

        @Override
        public void close() {
            client.shutdown();
        }
    }
}
