package io.balsa.bench.lock;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.List;

/** Makes Redis servers replicas of another. That one does not wait for them, so it promises less than a group of Raft. */
final class RedisReplicas {
    private static final Duration START_LIMIT = Duration.ofSeconds(30);

    private RedisReplicas() {}

    /**
     * Returns when all replicas follow.
     *
     * @param primary an address such as {@code redis://127.0.0.1:6379}, as are the replicas
     * @throws IllegalStateException if one does not follow in time
     */
    static void attach(String primary, List<String> replicas) {
        RedisURI address = RedisURI.create(primary);
        try (RedisClient client = RedisClient.create()) {
            RedisCommands<String, String> commands = client.connect(address).sync();
            // Otherwise it waits some seconds for further replicas.
            commands.configSet("repl-diskless-sync-delay", "0");
            for (String replica : replicas) {
                client.connect(RedisURI.create(replica)).sync().replicaof(address.getHost(), address.getPort());
            }
            long following = commands.waitForReplication(replicas.size(), START_LIMIT.toMillis());
            if (following < replicas.size()) {
                throw new IllegalStateException("only " + following + " replicas follow " + primary + " after "
                        + START_LIMIT.toSeconds() + " s");
            }
        }
    }
}
