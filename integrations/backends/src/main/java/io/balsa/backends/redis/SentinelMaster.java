package io.balsa.backends.redis;

import io.balsa.backends.Loop;
import io.balsa.backends.LoopThread;
import io.balsa.backends.redis.Sentinel.Failover;
import io.balsa.backends.redis.Sentinel.View;
import io.balsa.raft.logging.Log;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The master that sentinels name. While they promote a replica, there is none.
 *
 * <p>Lettuce's own support does not suffice. It asks only when it connects, though a deposed master accepts writes for about ten
 * more seconds. And it asks one sentinel after the other, so a frozen one hides the rest.
 */
final class SentinelMaster implements RedisServers {
    private static final Log LOG = Log.of(SentinelMaster.class);

    private final RedisClient client;
    private final RedisURI configured;
    private final Loop loop = new LoopThread("balsa-redis-sentinels");
    private final List<Sentinel> sentinels;

    // Guarded by this.
    private boolean isStarted;
    private View named;
    /** Null while no server may get requests. */
    private MasterServer master;

    private String whyNoMaster = "its sentinels have not responded yet";
    private int earlierMoves;

    SentinelMaster(RedisClient client, RedisURI configured, Duration requestTimeout) {
        this.client = client;
        this.configured = configured;
        // The first request may have to wait for a silent sentinel, and still needs time for the master.
        Duration timeout = requestTimeout.dividedBy(2);
        sentinels = configured.getSentinels().stream()
                .map(uri -> new Sentinel(
                        MasterServer.fixed(client, uri), configured.getSentinelMasterId(), loop, timeout, this::decide))
                .toList();
    }

    private synchronized void decide() {
        List<View> current = sentinels.stream()
                .filter(Sentinel::isResponding)
                .map(Sentinel::view)
                .toList();
        boolean isMajority = 2 * current.size() > sentinels.size();
        if (!isMajority && sentinels.stream().anyMatch(each -> each.view() == null && each.failure() == null)) {
            return;
        }
        // A minority may have missed a failover. A majority may lower the epoch, as after a reinstallation.
        Stream<View> candidates = isMajority
                ? current.stream()
                : sentinels.stream().map(Sentinel::view).filter(Objects::nonNull);
        Optional<View> newest = candidates.max(Comparator.comparingLong(View::epoch)
                .thenComparing(View::failover)
                .thenComparingLong(
                        view -> current.stream().filter(view::hasMasterOf).count()));
        if (newest.isEmpty()) {
            whyNoMaster = "no sentinel names it: "
                    + sentinels.stream().map(Sentinel::failure).collect(Collectors.joining("; "));
        } else if (newest.get().failover() == Failover.PROMOTING
                && current.stream().anyMatch(view -> view.failover() == Failover.PROMOTING)) {
            whyNoMaster = "its sentinels are promoting a replica";
            switchTo(null);
        } else if (master == null || !newest.get().hasMasterOf(named)) {
            named = newest.get();
            switchTo(MasterServer.following(client, MasterServer.at(configured, named.host(), named.port()), false));
            LOG.info("the sentinels name {} as {}", master.name(), MasterServer.nameOf(configured));
        }
    }

    private void switchTo(MasterServer next) {
        earlierMoves = moves() + 1;
        master = next;
    }

    @Override
    public String name() {
        return "redis at " + MasterServer.nameOf(configured);
    }

    private synchronized CompletableFuture<MasterServer> master() {
        if (!isStarted) {
            isStarted = true;
            sentinels.forEach(sentinel -> loop.execute(sentinel::poll));
        }
        return master == null
                ? CompletableFuture.failedFuture(new RedisException(whyNoMaster))
                : CompletableFuture.completedFuture(master);
    }

    @Override
    public CompletionStage<? extends StatefulConnection<String, String>> connect() {
        return master().thenCompose(MasterServer::connect);
    }

    @Override
    public CompletionStage<? extends StatefulRedisPubSubConnection<String, String>> connectToChannels() {
        return master().thenCompose(MasterServer::connectToChannels);
    }

    /** Sentinels notice a {@code FAILOVER} between the servers only much later. */
    @Override
    public CompletableFuture<Void> follow(StatefulConnection<String, String> replica) {
        return master().thenCompose(server -> server.follow(replica)).exceptionally(noMaster -> null);
    }

    @Override
    public synchronized boolean hasOther() {
        return master != null && master.hasOther();
    }

    @Override
    public synchronized int moves() {
        return earlierMoves + (master == null ? 0 : master.moves());
    }

    @Override
    public void close() {
        loop.close();
        sentinels.forEach(Sentinel::close);
    }
}
