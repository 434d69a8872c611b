package io.balsa.backends.internal.redis;

import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.concurrent.CompletionStage;

/** A Redis Cluster. Its client finds the master of each key, and any server sends published messages. */
public final class ClusterServers implements RedisServers {
    private final RedisClusterClient client;

    public ClusterServers(RedisClusterClient client) {
        this.client = client;
    }

    @Override
    public String name() {
        return "the redis cluster";
    }

    @Override
    public CompletionStage<? extends StatefulConnection<String, String>> connect() {
        return topology().thenCompose(known -> client.connectAsync(StringCodec.UTF8));
    }

    @Override
    public CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> connectToChannels() {
        return topology().thenCompose(known -> client.connectPubSubAsync(StringCodec.UTF8));
    }

    /** Loads the list of servers. The client needs it to connect, and loads it automatically only in blocking calls. */
    private CompletionStage<Void> topology() {
        return client.refreshPartitionsAsync();
    }
}
