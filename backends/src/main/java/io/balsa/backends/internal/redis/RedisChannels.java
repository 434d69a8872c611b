package io.balsa.backends.internal.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.redis.RedisRequests.Sender;
import io.balsa.raft.internal.base.logging.Log;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.pubsub.api.async.RedisPubSubAsyncCommands;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Receives published messages over a connection of its own. Messages may be lost while the connection is broken, so each new subscription means
 * that there may have been some.
 *
 * <p>Used on the thread of its {@link Loop} only, except {@link #close}.
 */
// The listener hears of each subscription. The next check repeats a failed one.
@SuppressWarnings("FutureReturnValueIgnored")
public final class RedisChannels implements AutoCloseable {
    private static final Log LOG = Log.of(RedisChannels.class);
    private static final int MOST_WAITING = 10_000;

    /** A channel, or a pattern for the names of channels. */
    public record Subscription(String name, boolean isPattern) {
        // The JDK caches a handle for the generated methods, which keeps a redeployed application's classes loaded.
        @Override
        public boolean equals(Object other) {
            return other instanceof Subscription that && name.equals(that.name) && isPattern == that.isPattern;
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }

    /** Called on the thread of the loop. */
    public interface Listener {
        /** A message came. */
        void published(Subscription subscription, String channel, String message);

        /** The subscription is active. Earlier messages are lost. */
        void subscribed(Subscription subscription);
    }

    private final RedisRequests requests;
    private final Loop loop;
    private final long timeoutNanos;
    private final Listener listener;
    private final Set<Subscription> wanted = new HashSet<>();

    /** The subscriptions that the server has confirmed. */
    private final Set<Subscription> active = new HashSet<>();

    private final AtomicInteger waiting = new AtomicInteger();
    private long checkedNanos;
    private boolean isRefused;

    /** @param timeout the time after which a silent connection is replaced */
    public RedisChannels(RedisServers servers, Loop loop, Duration timeout, Listener listener) {
        this.loop = loop;
        this.timeoutNanos = timeout.toNanos();
        this.listener = listener;
        this.checkedNanos = loop.nanoTime();
        requests = new RedisRequests(
                servers, () -> servers.connectToChannels().thenApply(this::opened), loop, timeout, () -> {});
    }

    /** Subscribes, unless it is done, and checks that the connection is alive. */
    public void subscribe(Subscription subscription) {
        wanted.add(subscription);
        request(subscription);
        checkAlive();
    }

    /** Ends a subscription. */
    public void unsubscribe(Subscription subscription) {
        wanted.remove(subscription);
        if (active.remove(subscription)) {
            end(subscription);
        }
    }

    /** Checks all subscriptions, and that the connection is alive and leads to the right server. Called regularly. */
    public void check() {
        wanted.forEach(this::request);
        checkAlive();
    }

    /** Without requests, a dead connection would not be noticed. */
    private void checkAlive() {
        if (!wanted.isEmpty() && loop.nanoTime() - checkedNanos >= timeoutNanos) {
            checkedNanos = loop.nanoTime();
            requests.once(commands(RedisPubSubAsyncCommands::ping));
        }
    }

    private static <T> Sender<T> commands(Function<RedisPubSubAsyncCommands<String, String>, RedisFuture<T>> request) {
        return (commands, isWhole) -> request.apply((RedisPubSubAsyncCommands<String, String>) commands);
    }

    private void request(Subscription subscription) {
        if (active.contains(subscription)) {
            return;
        }
        String name = subscription.name();
        requests.once(commands(redis -> subscription.isPattern() ? redis.psubscribe(name) : redis.subscribe(name)))
                .whenCompleteAsync((done, failure) -> requested(failure), loop);
    }

    private void requested(Throwable failure) {
        if (failure != null && !RedisFailure.from(failure).isPassing() && !isRefused) {
            isRefused = true;
            LOG.warn("messages about changes do not come, so they are noticed late: {}", failure.getMessage());
        }
    }

    private void end(Subscription subscription) {
        String name = subscription.name();
        requests.once(commands(redis -> subscription.isPattern() ? redis.punsubscribe(name) : redis.unsubscribe(name)));
    }

    private StatefulRedisPubSubConnection<String, String> opened(StatefulRedisPubSubConnection<String, String> open) {
        open.addListener(new Messages());
        open.addListener(new RedisConnectionStateListener() {
            @Override
            public void onRedisConnected(RedisChannelHandler<?, ?> reconnected, SocketAddress address) {
                // The client library resubscribes only once, and the server denies that while a permission is missing.
                resubscribe();
            }
        });
        resubscribe();
        return open;
    }

    private void resubscribe() {
        loop.execute(() -> {
            List<Subscription> lost = List.copyOf(active);
            active.clear();
            lost.forEach(this::request);
        });
    }

    /** Called by the client library on a network thread, also after automatic reconnects. */
    private final class Messages extends RedisPubSubAdapter<String, String> {
        @Override
        public void message(String channel, String message) {
            published(new Subscription(channel, false), channel, message);
        }

        @Override
        public void message(String pattern, String channel, String message) {
            published(new Subscription(pattern, true), channel, message);
        }

        @Override
        public void subscribed(String channel, long count) {
            loop.execute(() -> confirmed(new Subscription(channel, false)));
        }

        @Override
        public void psubscribed(String pattern, long count) {
            loop.execute(() -> confirmed(new Subscription(pattern, true)));
        }

        @Override
        public void unsubscribed(String channel, long count) {
            loop.execute(() -> ended(new Subscription(channel, false)));
        }

        @Override
        public void punsubscribed(String pattern, long count) {
            loop.execute(() -> ended(new Subscription(pattern, true)));
        }
    }

    private void published(Subscription subscription, String channel, String message) {
        if (waiting.incrementAndGet() > MOST_WAITING) {
            // The message counts as lost.
            waiting.decrementAndGet();
            return;
        }
        loop.execute(() -> {
            waiting.decrementAndGet();
            if (wanted.contains(subscription)) {
                listener.published(subscription, channel, message);
            }
        });
    }

    private void confirmed(Subscription subscription) {
        if (wanted.contains(subscription)) {
            active.add(subscription);
            listener.subscribed(subscription);
        } else {
            // After a break, the client library has subscribed again to a channel that is no longer needed.
            end(subscription);
        }
    }

    /** Subscribes again if a new connection sent the end of a subscription after the next request for it. */
    private void ended(Subscription subscription) {
        if (active.remove(subscription) && wanted.contains(subscription)) {
            request(subscription);
        }
    }

    @Override
    public void close() {
        requests.close();
    }
}
