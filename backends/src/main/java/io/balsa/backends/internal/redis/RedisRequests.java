package io.balsa.backends.internal.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Uninterrupted;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends requests to the master over one connection. Each request is answered within the timeout, or fails with a {@link RedisFailure}.
 *
 * <p>The client library reopens a broken connection, and sends unanswered requests again. But it does not notice a dead connection that neither
 * side closed, nor a server that has become a replica. This class replaces such connections.
 *
 * <p>Thread-safe. Futures may complete on network threads, so continuations must not block.
 */
// Each continuation passes its failure to the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class RedisRequests implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final String CLOSED = "the connection was closed, so open a new one";

    /** Sends a request over a connection. */
    public interface Sender<T> {
        /**
         * Begins the request.
         *
         * @param isWhole whether to send a script's text, not only its digest
         */
        CompletionStage<T> send(RedisClusterAsyncCommands<String, String> commands, boolean isWhole);
    }

    private enum Kind {
        /** Its caller repeats it. */
        ONCE,
        /** It may run twice. */
        REPEATED,
        /** It changes nothing. */
        READ
    }

    private final RedisServers servers;
    private final Supplier<CompletionStage<? extends StatefulConnection<String, String>>> connecting;
    private final Loop loop;
    private final Duration timeout;
    private final Runnable onBreak;
    private final Set<Request<?>> requests = ConcurrentHashMap.newKeySet();
    private final AtomicInteger breaks = new AtomicInteger();

    /** When the server last answered. */
    private volatile long heardNanos;

    private volatile boolean isClosed;

    // Guarded by this.
    private Link<StatefulConnection<String, String>> link;
    private int connectedMoves;

    /**
     * @param timeout the longest time of a request with its repetitions
     * @param onBreak called when a connection breaks
     */
    public RedisRequests(RedisServers servers, Loop loop, Duration timeout, Runnable onBreak) {
        this(servers, loop, timeout, onBreak, open -> {});
    }

    /** @param onConnect sends the first requests of each connection, without blocking */
    public RedisRequests(
            RedisServers servers,
            Loop loop,
            Duration timeout,
            Runnable onBreak,
            Consumer<StatefulConnection<String, String>> onConnect) {
        this(
                servers,
                () -> servers.connect().thenApply(open -> {
                    onConnect.accept(open);
                    return open;
                }),
                loop,
                timeout,
                onBreak);
        // Connect in the background, so that the first request finds a connection and the constructor does not block.
        loop.execute(this::connection);
    }

    /** @param connecting opens a connection of any kind */
    RedisRequests(
            RedisServers servers,
            Supplier<CompletionStage<? extends StatefulConnection<String, String>>> connecting,
            Loop loop,
            Duration timeout,
            Runnable onBreak) {
        this.servers = servers;
        this.connecting = connecting;
        this.loop = loop;
        this.timeout = timeout;
        this.onBreak = onBreak;
    }

    /** The servers' name for messages. */
    public String name() {
        return servers.name();
    }

    /** A number that grows when a request got no answer, or may have been sent twice by the client library. */
    public int breaks() {
        return breaks.get();
    }

    /** Sends a request that its caller repeats. */
    public <T> CompletableFuture<T> once(Sender<T> sender) {
        return begin(Kind.ONCE, sender);
    }

    /** Sends a request that may run twice. Repeats it after each failure that passes, until the timeout. */
    public <T> CompletableFuture<T> repeat(Sender<T> sender) {
        return begin(Kind.REPEATED, sender);
    }

    /** Like {@link #repeat} for a request that changes nothing, so that its failure has no unknown outcome. */
    public <T> CompletableFuture<T> read(Sender<T> sender) {
        return begin(Kind.READ, sender);
    }

    private <T> CompletableFuture<T> begin(Kind kind, Sender<T> sender) {
        Request<T> request = new Request<>(kind, sender);
        requests.add(request);
        Runnable cancelTimeout = loop.schedule(timeout.toNanos(), () -> request.end("nothing came within " + timeout));
        request.answer.whenComplete((value, failure) -> {
            cancelTimeout.run();
            requests.remove(request);
        });
        request.begin();
        return request.answer;
    }

    /** One request with its repetitions. */
    private final class Request<T> {
        private final CompletableFuture<T> answer = new CompletableFuture<>();
        private final Kind kind;
        private final Sender<T> sender;

        /** {@link RedisServers#moves} at the start of the current attempt. */
        private volatile int moves;

        // Guarded by this.
        /** The sent request; null while no request is at the server. */
        private CompletableFuture<T> sent;

        private StatefulConnection<String, String> sentOver;
        private long sentNanos;
        private RedisFailure last;
        private boolean isOver;

        Request(Kind kind, Sender<T> sender) {
            this.kind = kind;
            this.sender = sender;
        }

        void begin() {
            moves = servers.moves();
            connection().whenComplete((open, failure) -> {
                if (failure == null) {
                    send(open, false);
                } else {
                    failed(RedisFailure.notSent(name(), reasonOf(failure), failure));
                }
            });
        }

        private void send(StatefulConnection<String, String> open, boolean isWhole) {
            CompletableFuture<T> begun;
            synchronized (this) {
                if (isOver) {
                    return;
                }
                try {
                    begun = sender.send(commandsOf(open), isWhole).toCompletableFuture();
                } catch (RedisException e) {
                    failed(RedisFailure.notSent(name(), e.getMessage(), e));
                    return;
                }
                sent = begun;
                sentOver = open;
                sentNanos = loop.nanoTime();
            }
            begun.whenComplete((value, failure) -> answered(open, value, Futures.unwrap(failure)));
        }

        private void answered(StatefulConnection<String, String> open, T value, Throwable failure) {
            if (failure == null || failure instanceof RedisCommandExecutionException) {
                heardNanos = loop.nanoTime();
            }
            if (failure == null && moves != servers.moves()) {
                // The new master may not have this write.
                failed(unanswered("the master changed during the request", null));
            } else if (failure == null) {
                answer.complete(value);
            } else if (failure instanceof RedisNoScriptException) {
                send(open, true);
            } else if (failure instanceof RedisCommandExecutionException) {
                String error = String.valueOf(failure.getMessage());
                RedisFailure refused = RedisFailure.refused(name(), error, failure);
                if (Refusal.of(error) == Refusal.OF_REPLICA) {
                    servers.follow(open).thenRun(() -> {
                        replace(open);
                        failed(refused);
                    });
                } else {
                    failed(refused);
                }
            } else if (isRejection(failure)) {
                if (servers.hasOther()) {
                    replace(open);
                }
                failed(RedisFailure.notSent(name(), failure.getMessage(), failure));
            } else {
                failed(unanswered(failure.getMessage(), failure));
            }
        }

        private RedisFailure unanswered(String reason, Throwable failure) {
            return RedisFailure.unanswered(name(), reason, failure, kind != Kind.READ);
        }

        /** Repeats the request after a pause, or ends it. */
        private void failed(RedisFailure failure) {
            if (failure.mayHaveEffect()) {
                breaks.incrementAndGet();
            }
            RedisFailure all;
            synchronized (this) {
                sent = null;
                all = failure.and(last);
                last = all;
            }
            if (kind == Kind.ONCE || !failure.isPassing() || isClosed) {
                answer.completeExceptionally(all);
            } else if (!answer.isDone()) {
                loop.schedule(PAUSE_NANOS, this::begin);
            }
        }

        /** Ends the request without an answer. */
        void end(String why) {
            CompletableFuture<T> lost;
            RedisFailure failure;
            synchronized (this) {
                isOver = true;
                lost = sent;
                failure = lost == null ? RedisFailure.notSent(name(), why, null) : unanswered(why, null);
                if (last != null) {
                    // An earlier refusal says more than the missing answer to the last attempt.
                    failure = last.and(failure);
                }
            }
            if (failure.mayHaveEffect()) {
                breaks.incrementAndGet();
            }
            if (answer.completeExceptionally(failure) && lost != null) {
                // Cancel it, so that the client library does not repeat it on the next connection.
                lost.cancel(true);
                if (heardNanos - sentNanos < 0) {
                    replace(sentOver);
                }
            }
        }
    }

    static RedisClusterAsyncCommands<String, String> commandsOf(StatefulConnection<String, String> open) {
        return open instanceof StatefulRedisClusterConnection<String, String> cluster
                ? cluster.async()
                : ((StatefulRedisConnection<String, String>) open).async();
    }

    private static String reasonOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage());
    }

    /** The client library has no special exception for a request that it never sent, only this message. */
    private static boolean isRejection(Throwable failure) {
        return failure.getClass() == RedisException.class
                && failure.getMessage() != null
                && failure.getMessage().startsWith("Currently not connected");
    }

    private synchronized CompletableFuture<StatefulConnection<String, String>> connection() {
        if (isClosed) {
            return CompletableFuture.failedFuture(new RedisException(CLOSED));
        }
        boolean isMoved = connectedMoves != servers.moves();
        if (link == null || isMoved || (link.isOver(timeout.toNanos()) && link.ageNanos() > PAUSE_NANOS)) {
            if (link != null) {
                loop.execute(link::close);
            }
            connectedMoves = servers.moves();
            // Netty leaves thread locals in a thread that connects. In a caller's, they would outlive a redeployment.
            link = new Link<>(loop, () -> CompletableFuture.supplyAsync(this::connect, ApplicationThreads.shared())
                    .thenCompose(opening -> opening));
        }
        return link.opened();
    }

    private CompletionStage<StatefulConnection<String, String>> connect() {
        return connecting.get().thenApply(open -> {
            open.addListener(new RedisConnectionStateListener() {
                @Override
                public void onRedisDisconnected(RedisChannelHandler<?, ?> broken) {
                    breaks.incrementAndGet();
                    onBreak.run();
                }
            });
            return open;
        });
    }

    /** Closes a connection that is of no use any more. The next request opens a new one. */
    private void replace(StatefulConnection<String, String> useless) {
        synchronized (this) {
            if (link != null && useless.equals(link.open())) {
                link = null;
            }
        }
        useless.closeAsync();
    }

    @Override
    public void close() {
        Link<StatefulConnection<String, String>> last;
        synchronized (this) {
            isClosed = true;
            last = link;
            link = null;
        }
        if (last != null) {
            Uninterrupted.await(last.close(), CLOSE_NANOS);
        }
        requests.forEach(request -> request.end(CLOSED));
    }
}
