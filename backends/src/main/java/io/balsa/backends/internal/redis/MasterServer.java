package io.balsa.backends.internal.redis;

import io.balsa.raft.internal.base.logging.Log;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The configured server; or, after a planned failover, the one that it named as its master. */
public final class MasterServer implements RedisServers {
    private static final Log LOG = Log.of(MasterServer.class);

    private final RedisClient client;
    private final RedisURI configured;
    private final boolean follows;
    private final boolean remembersOther;
    // Guarded by this.
    private RedisURI present;
    /** The last master other than the configured server; null if there was none. */
    private RedisURI other;

    private int moves;

    private MasterServer(RedisClient client, RedisURI configured, boolean follows, boolean remembersOther) {
        this.client = client;
        this.configured = configured;
        this.follows = follows;
        this.remembersOther = remembersOther;
        this.present = configured;
    }

    /**
     * A server that may hand over to a replica.
     *
     * @param remembersOther whether the other server is still tried after the configured one has become the master again. It may
     *     be a server of its own by then, which would grant locks that are held at the configured one
     */
    public static MasterServer following(RedisClient client, RedisURI configured, boolean remembersOther) {
        return new MasterServer(client, configured, true, remembersOther);
    }

    /** One certain server, as in a quorum. */
    public static MasterServer fixed(RedisClient client, RedisURI configured) {
        return new MasterServer(client, configured, false, false);
    }

    /** The address of a server, without user and password. */
    public static String nameOf(RedisURI uri) {
        if (uri.getSocket() != null) {
            return uri.getSocket();
        }
        if (!uri.getSentinels().isEmpty()) {
            return "the master '" + uri.getSentinelMasterId() + "'";
        }
        return uri.getHost() + ":" + uri.getPort() + (uri.getDatabase() == 0 ? "" : "/" + uri.getDatabase());
    }

    @Override
    public String name() {
        return "redis at " + nameOf(present());
    }

    private synchronized RedisURI present() {
        return present;
    }

    @Override
    public synchronized boolean hasOther() {
        return other != null;
    }

    @Override
    public synchronized int moves() {
        return moves;
    }

    private synchronized void move(RedisURI from, RedisURI to) {
        if (present.equals(from) && !from.equals(to)) {
            present = to;
            moves++;
        }
    }

    @Override
    public CompletionStage<? extends StatefulConnection<String, String>> connect() {
        RedisURI address = present();
        return client.connectAsync(StringCodec.UTF8, address).whenComplete((open, failure) -> {
            if (failure != null) {
                tryOther(address);
            }
        });
    }

    /** Switches to the other known server, because the master may have changed again. */
    private synchronized void tryOther(RedisURI unreachable) {
        if (other != null) {
            move(unreachable, unreachable.equals(configured) ? other : configured);
        }
    }

    @Override
    public CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> connectToChannels() {
        return client.connectPubSubAsync(StringCodec.UTF8, present());
    }

    @Override
    public CompletableFuture<Void> follow(StatefulConnection<String, String> replica) {
        RedisURI address = present();
        try {
            return ((StatefulRedisConnection<String, String>) replica)
                    .async()
                    .role()
                    .toCompletableFuture()
                    .thenAccept(role -> follow(address, role))
                    .exceptionally(failure -> null);
        } catch (RedisException e) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** @param role the replica's answer to {@code ROLE}: a word for its role, host and port of its master */
    private synchronized void follow(RedisURI address, List<Object> role) {
        if (!follows || role.size() < 3 || !(role.get(2) instanceof Long port)) {
            return;
        }
        String host = String.valueOf(role.get(1));
        boolean isConfigured = host.equals(configured.getHost()) && port == configured.getPort();
        RedisURI master = isConfigured ? configured : at(configured, host, port.intValue());
        if (!isConfigured) {
            other = master;
        } else if (!remembersOther) {
            other = null;
        }
        if (master.equals(present)) {
            // Another request has already found the new master.
            return;
        }
        LOG.info("{} is a replica now; its master is at {}", name(), nameOf(master));
        move(address, master);
    }

    /** Another server with the same settings. */
    static RedisURI at(RedisURI configured, String host, int port) {
        RedisURI uri = RedisURI.Builder.redis(host, port)
                .withDatabase(configured.getDatabase())
                .withTimeout(configured.getTimeout())
                .withSsl(configured)
                .withAuthentication(configured)
                .build();
        uri.setClientName(configured.getClientName());
        return uri;
    }
}
