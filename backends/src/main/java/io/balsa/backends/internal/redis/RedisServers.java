package io.balsa.backends.internal.redis;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The servers that have the same data: one server with its replicas, or a Redis Cluster. Thread-safe. */
public interface RedisServers {
    /**
     * The server of a URI, or the master that its sentinels name.
     *
     * @param remembersOther see {@link MasterServer#following}
     */
    static RedisServers of(RedisClient client, RedisURI uri, boolean remembersOther, Duration requestTimeout) {
        return uri.getSentinels().isEmpty()
                ? MasterServer.following(client, uri, remembersOther)
                : new SentinelMaster(client, uri, requestTimeout);
    }

    /** The servers' name for messages, without user and password. */
    String name();

    /** Connects to the master. */
    CompletionStage<? extends StatefulConnection<String, String>> connect();

    /** Connects to a server that sends published messages. */
    CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> connectToChannels();

    /** Asks a server that has become a replica for its master. Always completes normally. */
    default CompletableFuture<Void> follow(StatefulConnection<String, String> replica) {
        return CompletableFuture.completedFuture(null);
    }

    /** Whether another server may be the master if this one can't be reached, so that a new connection may help. */
    default boolean hasOther() {
        return false;
    }

    /** A number that grows when {@link #connect} switches to another server. */
    default int moves() {
        return 0;
    }

    /** Closes the connections that it has opened to find the master. */
    default void close() {}
}
