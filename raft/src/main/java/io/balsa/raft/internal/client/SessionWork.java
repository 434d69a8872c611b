package io.balsa.raft.internal.client;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Work that must stop before its session is closed, because the close lets the next holder of its locks begin. A
 * listener of the session implements this too, so it also reaches the session through a wrapper. For Balsa's modules.
 */
public interface SessionWork {
    /**
     * The kinds of work, in the order in which they stop. A leader may still need locks to stop its work. The time of
     * each kind counts from the end of the {@link WorkInterrupter#GRACE} of its virtual threads.
     */
    enum Kind {
        LEADERSHIP_GRACE(WorkInterrupter.MAX_GRACE_WAIT),
        LEADERSHIP(Duration.ofSeconds(10)),
        LOCKED_GRACE(WorkInterrupter.MAX_GRACE_WAIT),
        LOCKED(Duration.ofSeconds(1));

        private final long timeoutNanos;

        Kind(Duration timeout) {
            timeoutNanos = timeout.toNanos();
        }

        /** How long such work has to stop before its locks are taken away. */
        public Duration timeout() {
            return Duration.ofNanos(timeoutNanos);
        }
    }

    /**
     * Tells the work of one kind to stop, and lets no more of it begin. It neither blocks nor runs application code.
     *
     * @return completes when the work has stopped, apart from the work of the calling thread
     */
    CompletableFuture<?> stop(Kind kind);

    /** Whether the calling thread runs such work, so that a close by another thread waits for it. */
    default boolean runsOnCallingThread() {
        return false;
    }

    /**
     * Stops all work, one kind after the other.
     *
     * @param waiter runs the bounded waits. Without running work it is not used, and the result is already complete
     */
    static CompletableFuture<Void> stopAll(Collection<SessionWork> all, Executor waiter) {
        CompletableFuture<Void> result = CompletableFuture.completedFuture(null);
        for (Kind kind : Kind.values()) {
            result = result.thenCompose(previous -> {
                CompletableFuture<Void> stopped = CompletableFuture.allOf(
                        all.stream().map(work -> work.stop(kind)).toArray(CompletableFuture[]::new));
                return stopped.isDone()
                        ? stopped
                        : CompletableFuture.runAsync(() -> Uninterrupted.await(stopped, kind.timeoutNanos), waiter);
            });
        }
        // No failure may keep the session open.
        return result.exceptionally(failure -> null);
    }
}
