package io.balsa.backends.internal.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.base.LoopThread;
import io.balsa.backends.internal.redis.Sentinel.View;
import io.balsa.raft.internal.base.logging.Log;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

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

    /** Connections wait for this, because a failed subscription would be retried only seconds later. */
    private final CompletableFuture<Void> firstDecision = new CompletableFuture<>();

    // Guarded by this.
    private boolean isStarted;
    private View named;
    /** Null while no server may get requests. */
    private MasterServer master;

    private String whyNoMaster;
    private int earlierMoves;

    SentinelMaster(RedisClient client, RedisURI configured, Duration requestTimeout) {
        this.client = client;
        this.configured = configured;
        // The first request may have to wait for a silent sentinel, and still needs time for the master.
        Duration timeout = requestTimeout.dividedBy(2);
        sentinels = configured.getSentinels().stream()
                // A sentinel rejects SELECT.
                .map(uri -> RedisURI.builder(uri).withDatabase(0).build())
                .map(uri -> new Sentinel(
                        MasterServer.fixed(client, uri),
                        configured.getSentinelMasterId(),
                        loop,
                        timeout,
                        this::onResult))
                .toList();
    }

    private void onResult() {
        List<View> views =
                sentinels.stream().map(Sentinel::view).filter(Objects::nonNull).toList();
        List<String> failures = sentinels.stream()
                .map(Sentinel::failure)
                .filter(Objects::nonNull)
                .toList();
        boolean isMajority = 2 * views.size() > sentinels.size();
        if (isMajority || views.size() + failures.size() == sentinels.size()) {
            decide(views, isMajority, failures);
            firstDecision.complete(null);
        }
    }

    private synchronized void decide(List<View> views, boolean isMajority, List<String> failures) {
        View last = named;
        named = choose(views, isMajority, last);
        if (named == null) {
            whyNoMaster = "no sentinel names it: " + String.join("; ", failures);
        } else if (named.isPromoting()) {
            whyNoMaster = "its sentinels are promoting a replica";
            switchTo(null);
        } else if (master == null || !named.hasMasterOf(last)) {
            switchTo(MasterServer.following(client, MasterServer.at(configured, named.host(), named.port()), false));
            LOG.info("the sentinels name {} as {}", master.name(), MasterServer.nameOf(configured));
        }
    }

    /**
     * The view to act on; null if there is none.
     *
     * @param views of the sentinels that respond
     * @param last the previous choice, or null
     */
    static View choose(List<View> views, boolean isMajority, View last) {
        List<View> candidates = new ArrayList<>(views);
        // A minority may have missed a failover. A majority may lower the epoch, as after a reinstallation.
        if (!isMajority && last != null) {
            candidates.add(new View(last.host(), last.port(), last.epoch(), false));
        }
        return candidates.stream()
                .max(Comparator.comparingLong(View::epoch)
                        .thenComparing(View::isPromoting)
                        .thenComparingLong(
                                view -> views.stream().filter(view::hasMasterOf).count())
                        .thenComparing(view -> view.hasMasterOf(last)))
                .orElse(null);
    }

    private void switchTo(MasterServer next) {
        if (master != null) {
            earlierMoves = moves() + 1;
        }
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
        return firstDecision.thenApply(decided -> requireMaster());
    }

    private synchronized MasterServer requireMaster() {
        if (master == null) {
            throw new RedisException(whyNoMaster);
        }
        return master;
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
