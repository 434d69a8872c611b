package io.balsa.memory;

import io.balsa.contracts.TestedService;
import io.balsa.raft.client.NotAppliedException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A server in memory, which is one thread.
 *
 * @param <C> the type of the clients
 * @param <O> their options
 */
abstract class MemoryServer<C, O> implements TestedService<C, O> {
    private static final long RETRY_MILLIS = 5;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Map<C, Line> lines = new HashMap<>();
    private volatile boolean isDown;

    /** The way of one client's requests to the server. */
    final class Line {
        private volatile boolean isCut;
        private volatile boolean isPaused;
        private volatile boolean isClosed;

        /** Runs a request on the server's thread. It fails if the server can't be reached, and is late if the client is paused. */
        void ask(CompletableFuture<?> answer, Runnable request) {
            thread.execute(() -> {
                if (isPaused) {
                    later(() -> ask(answer, request));
                } else if (isCut || isClosed || isDown) {
                    answer.completeExceptionally(new NotAppliedException("the server can't be reached"));
                } else {
                    request.run();
                }
            });
        }

        <T> CompletableFuture<T> ask(Supplier<T> request) {
            CompletableFuture<T> answer = new CompletableFuture<>();
            ask(answer, () -> answer.complete(request.get()));
            return answer;
        }

        void later(Runnable request) {
            Future<?> unused = thread.schedule(request, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }

        void close() {
            isClosed = true;
        }
    }

    /** Notes the line of a client that was opened. */
    final C connected(C client, Line line) {
        lines.put(client, line);
        return client;
    }

    final Line lineOf(C client) {
        return lines.get(client);
    }

    @Override
    public void cut(C client) {
        lines.get(client).isCut = true;
    }

    @Override
    public void pause(C client) {
        lines.get(client).isPaused = true;
    }

    @Override
    public void restore(C client) {
        lines.get(client).isCut = false;
        lines.get(client).isPaused = false;
    }

    @Override
    public void kill() {
        isDown = true;
    }

    @Override
    public void start() {
        isDown = false;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
