package io.balsa.backends.internal.redis;

import io.balsa.raft.internal.base.logging.Log;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Warns once about each setting with which a server loses acknowledged writes. Skips what the user may not read. Thread-safe. */
// A denied request is no reason for a warning.
@SuppressWarnings("FutureReturnValueIgnored")
public final class RedisSettings {
    private static final Log LOG = Log.of(RedisSettings.class);

    private final RedisServers servers;
    private final String data;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** @param data what would be lost, such as "held locks" */
    public RedisSettings(RedisServers servers, String data) {
        this.servers = servers;
        this.data = data;
    }

    /** Uses {@code INFO}, because hosted servers often disable {@code CONFIG}. */
    public void checkEviction(StatefulConnection<String, String> open) {
        ask(open, redis -> redis.info("memory")).thenAccept(info -> {
            String policy = field(info, "maxmemory_policy").orElse("noeviction");
            if (!policy.equals("noeviction") && !field(info, "maxmemory").equals(Optional.of("0"))) {
                warn("maxmemory-policy " + policy, "when its memory is full", "'maxmemory-policy noeviction'");
            }
        });
    }

    /** Checks that each write is on disk before it is acknowledged. */
    public void checkPersistence(StatefulConnection<String, String> open) {
        ask(open, redis -> redis.info("persistence")).thenAccept(info -> {
            if (field(info, "aof_enabled").equals(Optional.of("0"))) {
                warn("appendonly no", "in a restart", "'appendonly yes' and 'appendfsync always'");
            }
        });
        ask(open, redis -> redis.configGet("append*")).thenAccept(config -> {
            String sync = config.getOrDefault("appendfsync", "always");
            if ("yes".equals(config.get("appendonly")) && !sync.equals("always")) {
                warn("appendfsync " + sync, "in a crash", "'appendfsync always'");
            }
        });
    }

    /** A proxy may close the connection on a command that it does not support. Lettuce would resend that after each reconnect. */
    private static <T> RedisFuture<T> ask(
            StatefulConnection<String, String> open,
            Function<RedisClusterAsyncCommands<String, String>, RedisFuture<T>> command) {
        RedisFuture<T> response = command.apply(RedisRequests.commandsOf(open));
        open.addListener(new RedisConnectionStateListener() {
            @Override
            public void onRedisDisconnected(RedisChannelHandler<?, ?> broken) {
                response.cancel(true);
            }
        });
        return response;
    }

    private static Optional<String> field(String info, String name) {
        return info.lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1))
                .findFirst();
    }

    private void warn(String setting, String when, String remedy) {
        if (warned.add(setting)) {
            LOG.warn("{} has '{}', so it can lose {} {}; set {}", servers.name(), setting, data, when, remedy);
        }
    }
}
