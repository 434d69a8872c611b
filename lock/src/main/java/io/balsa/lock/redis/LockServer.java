package io.balsa.lock.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.base.Repeated;
import io.balsa.backends.internal.redis.RedisFailure;
import io.balsa.backends.internal.redis.RedisRequests;
import io.balsa.backends.internal.redis.RedisServers;
import io.balsa.backends.internal.redis.RedisSettings;
import io.balsa.lock.backend.Holding;
import io.balsa.raft.internal.base.logging.Log;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The locks of one server. Remembers the owners of unanswered requests until these requests can no longer take effect.
 *
 * <p>Thread-safe. Futures fail only with {@link RedisFailure}.
 */
// Each continuation passes its failure to the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class LockServer implements AutoCloseable {
    private static final Log LOG = Log.of(LockServer.class);

    /**
     * The server gets a TTL that is longer by this, because it counts whole milliseconds from a clock that it has read earlier.
     */
    static final long GRAIN_MILLIS = 2;

    /** How long a server refuses requests of an owner that cancelled. Far longer than a request can be in transit. */
    private static final long ABANDONED_MILLIS = TimeUnit.MINUTES.toMillis(2);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(25);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

    private final RedisRequests requests;
    private final RedisKeys keys;
    private final Loop loop;
    private final Repeated repeated;
    private final ServerSilence silence;

    /** Owners of requests with an unknown outcome. They may have a lock now, or may still get it. */
    private final Set<String> unsettled = ConcurrentHashMap.newKeySet();

    /** Owners of requests without an answer yet. A release may reach the server before such a request. */
    private final Set<String> asking = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    LockServer(RedisServers server, RedisLockOptions options, Loop loop) {
        RedisSettings settings = new RedisSettings(server, "held locks");
        this.requests = new RedisRequests(server, loop, options.requestTimeout(), () -> {}, open -> {
            settings.checkEviction(open);
            settings.checkPersistence(open);
        });
        this.keys = new RedisKeys(options.keyPrefix());
        this.loop = loop;
        this.repeated = new Repeated(loop, FIRST_PAUSE, LONGEST_PAUSE);
        this.silence = new ServerSilence(options.requestTimeout().toNanos());
    }

    /** For messages. */
    String name() {
        return requests.name();
    }

    /**
     * Requests a lock once. If an earlier request of the same owner was granted, this one gets the same grant.
     *
     * @param owner unique to this holding
     */
    CompletableFuture<LockAnswer> acquire(String key, String owner, long ttlMillis) {
        String[] names = {keys.lock(key), keys.token(), keys.abandoned(owner)};
        asking.add(owner);
        return once(Scripts.ACQUIRE.<List<Object>>with(names, owner, Long.toString(ttlMillis + GRAIN_MILLIS)))
                .handle((answer, failure) -> {
                    try {
                        return answered(owner, answer, failure);
                    } finally {
                        asking.remove(owner);
                    }
                });
    }

    private <T> CompletableFuture<T> once(RedisRequests.Sender<T> request) {
        long sentNanos = loop.nanoTime();
        silence.sent(sentNanos);
        CompletableFuture<T> response = requests.once(request);
        response.thenRun(() -> silence.responded(sentNanos, loop.nanoTime()));
        return response;
    }

    /** See {@link ServerSilence#untilSilentFor}. */
    long nanosUntilSilentFor(long durationNanos) {
        return silence.untilSilentFor(durationNanos, loop.nanoTime());
    }

    private LockAnswer answered(String owner, List<Object> answer, Throwable failure) {
        if (failure == null) {
            return LockAnswer.parse(answer);
        }
        RedisFailure cause = RedisFailure.from(failure);
        if (cause.mayHaveEffect()) {
            remember(owner);
        }
        throw cause;
    }

    /** Remembers an owner for as long as its request can be in transit. */
    private void remember(String owner) {
        if (unsettled.add(owner)) {
            loop.schedule(TimeUnit.MILLISECONDS.toNanos(ABANDONED_MILLIS), () -> unsettled.remove(owner));
        }
    }

    /** Whether a request of this owner may have taken effect, or may still do so. */
    boolean isUnsettled(String owner) {
        return unsettled.contains(owner);
    }

    /** Extends a lock. Repeats the request until the request timeout. */
    CompletableFuture<Boolean> renew(String key, String owner, long ttlMillis) {
        String[] names = {keys.lock(key)};
        return requests.repeat(Scripts.RENEW.<Long>with(names, owner, Long.toString(ttlMillis + GRAIN_MILLIS)))
                .thenApply(answer -> answer == 1);
    }

    /** Whether a lock is held. */
    CompletableFuture<Boolean> isLocked(String key) {
        return requests.read((commands, isWhole) -> commands.exists(keys.lock(key)))
                .thenApply(count -> count > 0);
    }

    /**
     * Releases a holding. Repeats the request until it is confirmed or the TTL is over.
     *
     * @return whether the lock was held until now; fails if that remains unknown
     */
    CompletableFuture<Boolean> release(Holding holding) {
        long now = loop.nanoTime();
        boolean wasValid = holding.validUntilNanos() - now > 0;
        return release(holding.key(), holding.id(), now + holding.ttl().toNanos(), wasValid);
    }

    /**
     * Releases a lock, as {@link #release(Holding)} does.
     *
     * @param untilNanos when the TTL is certainly over, so that nothing is left to release
     * @param wasValid whether the lock is certainly held, if the owner has got it
     */
    CompletableFuture<Boolean> release(String key, String owner, long untilNanos, boolean wasValid) {
        int breaks = requests.breaks();
        Predicate<Throwable> isWorthAnother =
                failure -> RedisFailure.from(failure).isPassing() && loop.nanoTime() - untilNanos <= 0 && !closed;
        return repeated.send(() -> releaseOnce(key, owner), isWorthAnother).handle((answer, failure) -> {
            unsettled.remove(owner);
            if (failure != null) {
                LOG.warn("lock '{}' could not be released: {}; it ends with its TTL", key, failure.getMessage());
                throw RedisFailure.from(failure);
            }
            // If the request was sent twice, the first one may have released the lock.
            return answer || (wasValid && breaks != requests.breaks());
        });
    }

    private CompletableFuture<Boolean> releaseOnce(String key, String owner) {
        boolean late = asking.contains(owner) || unsettled.contains(owner);
        RedisRequests.Sender<Long> request = late
                ? Scripts.ABANDON.with(
                        new String[] {keys.lock(key), keys.abandoned(owner)},
                        owner,
                        keys.released(key),
                        Long.toString(ABANDONED_MILLIS))
                : Scripts.RELEASE.with(new String[] {keys.lock(key)}, owner, keys.released(key));
        return once(request).thenApply(count -> count == 1);
    }

    @Override
    public void close() {
        closed = true;
        requests.close();
    }
}
