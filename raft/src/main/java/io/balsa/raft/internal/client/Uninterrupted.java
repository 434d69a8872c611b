package io.balsa.raft.internal.client;

import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Waits for what gives something back: the release of a lock, a deregistration, the end of a session. An interrupt does not end such a
 * wait, since a task that is stopped releases its locks on an interrupted thread. The thread stays interrupted.
 *
 * <p>Does not use the timeouts of {@link CompletableFuture}: applications may block the JDK's thread for these.
 */
public final class Uninterrupted {
    private Uninterrupted() {}

    /** Returns the answer, or fails with {@link TimeoutException} after a time. */
    public static <T> T get(Future<T> answer, long timeoutNanos) throws ExecutionException, TimeoutException {
        long beganNanos = System.nanoTime();
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return answer.get(timeoutNanos - (System.nanoTime() - beganNanos), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits until a future is done or has failed.
     *
     * @return false if it was not done in time
     */
    public static boolean await(Future<?> future, long timeoutNanos) {
        try {
            get(future, timeoutNanos);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException | CancellationException e) {
            return true;
        }
    }

    /** Waits until a pool that was shut down has terminated. Returns false if it has not in time. */
    public static boolean awaitTermination(ExecutorService pool, long timeoutNanos) {
        long beganNanos = System.nanoTime();
        boolean isInterrupted = false;
        while (true) {
            try {
                boolean hasTerminated =
                        pool.awaitTermination(timeoutNanos - (System.nanoTime() - beganNanos), TimeUnit.NANOSECONDS);
                if (isInterrupted) {
                    Thread.currentThread().interrupt();
                }
                return hasTerminated;
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
    }

    /** Hides an earlier interrupt from an action, whose file channels it would close. */
    public static <T> T call(Supplier<T> action) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            return action.get();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Runs an action on a thread of its own, and waits for it. For clients of other products: an interrupt would end their close before it has
     * told the server.
     */
    public static void run(String threadName, Runnable action, long timeoutNanos) {
        await(CompletableFuture.runAsync(action, task -> ThreadShortage.startThread(threadName, task)), timeoutNanos);
    }

    /** An interrupt that came earlier must not skip the waits: the application closes its own resources next. */
    public static void close(Runnable close) {
        call(() -> {
            close.run();
            return null;
        });
    }
}
