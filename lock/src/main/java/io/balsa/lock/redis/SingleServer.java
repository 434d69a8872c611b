package io.balsa.lock.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.redis.RedisChannels;
import io.balsa.backends.internal.redis.RedisChannels.Subscription;
import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.backends.internal.redis.RedisServers;
import io.balsa.lock.Capability;
import io.balsa.lock.backend.Holding;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** One server, with or without replicas. Waiters hear of releases by messages. */
final class SingleServer implements Servers, RedisChannels.Listener {
    /** Processes that wait for the end of the same TTL spread their requests over this time. */
    private static final long JITTER_MILLIS = 20;

    private final RedisServers master;
    private final LockServer server;
    private final RedisChannels channels;
    private final RedisKeys keys;
    private final User user;
    private final Loop loop;
    private final long pollNanos;

    SingleServer(RedisClient client, RedisURI uri, RedisLockOptions options, Loop loop, User user) {
        this.master = RedisServers.of(client, uri, false, options.requestTimeout());
        this.server = new LockServer(master, options, loop);
        this.channels = new RedisChannels(master, loop, options.requestTimeout(), this);
        this.keys = new RedisKeys(options.keyPrefix());
        this.user = user;
        this.loop = loop;
        this.pollNanos = options.pollInterval().toNanos();
    }

    @Override
    public String name() {
        return server.name();
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.FENCING, Capability.SERVER_TTL);
    }

    /** Uses the same owner each time, so that the server recognizes a grant whose answer was lost. */
    @Override
    public CompletableFuture<Attempt> acquire(Acquisition acquisition) {
        long sentNanos = loop.nanoTime();
        String key = acquisition.key();
        return server.acquire(key, acquisition.owner(), Ttl.millis(key, acquisition.ttl()))
                .handle((answer, failure) -> {
                    if (failure != null) {
                        return new Attempt.Failed(RedisFailure.from(failure));
                    }
                    return switch (answer.kind()) {
                        case GRANTED ->
                            new Attempt.Granted(new Holding(
                                    key, acquisition.owner(), answer.number(), acquisition.ttl(), sentNanos));
                        case HELD -> new Attempt.Busy(untilFree(answer.number()));
                        // The caller has cancelled this acquisition.
                        case ABANDONED -> new Attempt.Busy(pollNanos);
                    };
                });
    }

    /** @param restMillis the rest of the TTL; negative if the lock has no TTL */
    private long untilFree(long restMillis) {
        if (restMillis < 0) {
            return pollNanos;
        }
        long jitterNanos = ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(JITTER_MILLIS));
        return Math.min(pollNanos, TimeUnit.MILLISECONDS.toNanos(restMillis + 1)) + jitterNanos;
    }

    @Override
    public CompletableFuture<?> abandon(Acquisition acquisition) {
        if (!server.isUnsettled(acquisition.owner())) {
            return CompletableFuture.completedFuture(null);
        }
        long untilNanos = loop.nanoTime() + acquisition.ttl().toNanos();
        return server.release(acquisition.key(), acquisition.owner(), untilNanos, true);
    }

    @Override
    public CompletableFuture<Boolean> renew(Holding holding, long ttlMillis) {
        return server.renew(holding.key(), holding.id(), ttlMillis);
    }

    @Override
    public CompletableFuture<Boolean> release(Holding holding) {
        return server.release(holding);
    }

    @Override
    public CompletableFuture<Boolean> isLocked(String key) {
        return server.isLocked(key);
    }

    @Override
    public void listen(String key) {
        channels.subscribe(new Subscription(keys.released(key), false));
    }

    @Override
    public void ignore(String key) {
        channels.unsubscribe(new Subscription(keys.released(key), false));
    }

    @Override
    public void published(Subscription subscription, String channel, String message) {
        user.mayBeFree(keys.ofReleased(channel));
    }

    /** The lock may have been released just before the subscription. */
    @Override
    public void subscribed(Subscription subscription) {
        user.mayBeFree(keys.ofReleased(subscription.name()));
    }

    @Override
    public void close() {
        channels.close();
        server.close();
        master.close();
    }
}
