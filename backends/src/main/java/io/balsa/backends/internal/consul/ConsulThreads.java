package io.balsa.backends.internal.consul;

import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * The threads for one kind of requests to Consul, whose client blocks. Each request needs a connection too, so their number
 * limits both. Idle threads end.
 */
public final class ConsulThreads extends QueuingPool {
    private static final long IDLE_SECONDS = 2;
    private static final int MOST_WAITING = 65_536;

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** @param count how many requests run at once; the others wait */
    public ConsulThreads(String name, int count) {
        super(
                count,
                Duration.ofSeconds(IDLE_SECONDS),
                new LinkedBlockingQueue<>(MOST_WAITING),
                DaemonThreads.named(name));
    }

    /**
     * Sends a request on one of these threads.
     *
     * @return fails with the client's exception, or with {@link RejectedExecutionException} if too many requests wait or these
     *     threads have ended
     */
    public <T> CompletableFuture<T> ask(Supplier<T> request) {
        try {
            return CompletableFuture.supplyAsync(request, this);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Refuses further requests. Completes when those in progress are over. */
    public CompletableFuture<Void> end() {
        shutdown();
        return ended;
    }

    @Override
    protected void terminated() {
        ended.complete(null);
    }
}
