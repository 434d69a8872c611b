package io.balsa.backends.redis;

import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The servers that have the same data: one server with its replicas, or a Redis Cluster. Thread-safe. */
public interface RedisServers {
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
}
