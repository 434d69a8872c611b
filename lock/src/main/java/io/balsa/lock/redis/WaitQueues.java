package io.balsa.lock.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.raft.internal.port.Backoff;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The wait queues of this process, one for each lock. Only the first waiter of a queue sends requests: after a release, at the
 * end of the holder's TTL, and at the poll interval. So a release causes one attempt by each process, however many waiters it
 * has.
 *
 * <p>Used on the {@link Loop}'s thread only.
 */
// The continuations pass answers to the queue. No caller waits for their futures.
@SuppressWarnings("FutureReturnValueIgnored")
final class WaitQueues {
    private static final Backoff BACKOFF = Backoff.ofMillis(25, 400);

    /** The operations of waiters. */
    interface Attempts {
        /** Makes one attempt. The future never fails, and may complete on any thread. */
        CompletableFuture<Attempt> attempt(Acquisition acquisition);

        /**
         * Handles the result of an attempt.
         *
         * @return whether the acquisition is over: granted, timed out or cancelled
         */
        boolean take(Acquisition acquisition, Attempt attempt);

        /**
         * Handles the end of an acquisition's wait.
         *
         * @param failing whether the last request failed
         * @return whether the acquisition is over
         */
        boolean timeOver(Acquisition acquisition, boolean failing);
    }

    private final Map<String, WaitQueue> queues = new HashMap<>();
    private final Loop loop;
    private final Attempts attempts;
    private final Servers servers;
    private final long pollNanos;

    WaitQueues(Loop loop, Attempts attempts, Servers servers, long pollNanos) {
        this.loop = loop;
        this.attempts = attempts;
        this.servers = servers;
        this.pollNanos = pollNanos;
    }

    /** Adds an acquisition whose first attempt did not get the lock. */
    void join(Acquisition acquisition, Attempt first) {
        if (!acquisition.isDone()) {
            queues.computeIfAbsent(acquisition.key(), WaitQueue::new).join(acquisition, first);
        }
    }

    /** Removes a cancelled acquisition. */
    void leave(Acquisition acquisition) {
        WaitQueue queue = queues.get(acquisition.key());
        if (queue != null) {
            queue.leave(acquisition);
        }
    }

    /** Starts an attempt, because a lock may be free. */
    void wake(String key) {
        WaitQueue queue = queues.get(key);
        if (queue != null) {
            queue.wake();
        }
    }

    /** The queue of one lock. */
    private final class WaitQueue {
        private final String key;

        /** The acquisitions in the order of arrival, each with the action that cancels its timer. */
        private final Map<Acquisition, Runnable> waiting = new LinkedHashMap<>();

        private Acquisition asking;
        private boolean again;
        private Runnable cancelPoll = () -> {};
        private int failures;

        WaitQueue(String key) {
            this.key = key;
        }

        void join(Acquisition acquisition, Attempt first) {
            boolean isFirst = waiting.isEmpty();
            watchTime(acquisition, false);
            if (isFirst && asking == null) {
                servers.listen(key);
                askLater(first);
            }
        }

        /** Starts or restarts the timer of an acquisition. */
        private void watchTime(Acquisition acquisition, boolean isFailing) {
            long delayNanos = acquisition.untilNanos(isFailing) - loop.nanoTime();
            Runnable cancelBefore = waiting.put(acquisition, loop.schedule(delayNanos, () -> timeOver(acquisition)));
            if (cancelBefore != null) {
                cancelBefore.run();
            }
        }

        private void timeOver(Acquisition acquisition) {
            // An acquisition with a request in progress waits for its answer.
            if (acquisition == asking || !waiting.containsKey(acquisition)) {
                return;
            }
            if (attempts.timeOver(acquisition, failures > 0)) {
                leave(acquisition);
            } else {
                watchTime(acquisition, true);
            }
        }

        void leave(Acquisition acquisition) {
            Runnable cancelTimer = waiting.remove(acquisition);
            if (cancelTimer != null) {
                cancelTimer.run();
            }
            endIfEmpty();
        }

        private void endIfEmpty() {
            if (!waiting.isEmpty() || asking != null) {
                return;
            }
            cancelPoll.run();
            queues.remove(key);
            servers.ignore(key);
        }

        void wake() {
            if (asking == null) {
                ask();
            } else {
                // The request in progress may have reached the server before the release.
                again = true;
            }
        }

        private void ask() {
            cancelPoll.run();
            again = false;
            asking = waiting.keySet().iterator().next();
            servers.listen(key);
            Acquisition first = asking;
            attempts.attempt(first).thenAccept(attempt -> loop.execute(() -> answered(first, attempt)));
        }

        private void answered(Acquisition first, Attempt attempt) {
            asking = null;
            if (attempts.take(first, attempt)) {
                leave(first);
            } else if (waiting.containsKey(first)) {
                // The timer may have fired during the attempt.
                watchTime(first, attempt instanceof Attempt.Failed);
            }
            if (waiting.isEmpty()) {
                endIfEmpty();
            } else if (again) {
                ask();
            } else {
                askLater(attempt);
            }
        }

        private void askLater(Attempt last) {
            failures = last instanceof Attempt.Failed ? failures + 1 : 0;
            cancelPoll.run();
            cancelPoll = loop.schedule(pauseNanos(last), this::ask);
        }

        private long pauseNanos(Attempt last) {
            return switch (last) {
                case Attempt.Busy busy -> busy.againNanos();
                case Attempt.Granted granted ->
                    Math.min(pollNanos, granted.holding().ttl().toNanos());
                case Attempt.Failed _ -> BACKOFF.jitteredNanos(failures - 1);
            };
        }
    }
}
