package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulThreads;
import io.balsa.lock.consul.ConsulAcquisition.Outcome;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.Backoff;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;

/**
 * The wait queues of this process, one for each lock, in the order of arrival. Only the first waiter of a queue sends requests to
 * Consul. So a free lock wakes one waiter in each process, not all. Thread-safe.
 */
// The next attempt reads the state again, so the result of a blocking query is not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsulQueue {
    /**
     * The pause after a failed attempt at a free lock. It grows each time, because a lock delay may last for seconds and Consul
     * does not report its end.
     */
    private static final Backoff BACKOFF = Backoff.ofMillis(20, 500);

    /** The shortest time between two blocking queries for one lock, in case they keep returning at once. */
    private static final Duration BETWEEN_QUERIES = Duration.ofMillis(10);

    private final ConsulThreads threads;
    private final Timer timer;
    private final ConsulWatch watch;
    private final Map<String, WaitQueue> queues = new HashMap<>();

    /** The queue of one lock. Guarded by the map of all queues. */
    private static final class WaitQueue {
        private final Deque<ConsulAcquisition> waiting = new ArrayDeque<>();
        private int retries;
        private long lastQueryNanos = System.nanoTime() - BETWEEN_QUERIES.toNanos();
    }

    /** @param threads for the attempts to acquire locks */
    ConsulQueue(ConsulThreads threads, Timer timer, ConsulWatch watch) {
        this.threads = threads;
        this.timer = timer;
        this.watch = watch;
    }

    /** Adds an acquisition to the queue of its lock. */
    void join(ConsulAcquisition acquisition) {
        String key = acquisition.key();
        synchronized (queues) {
            WaitQueue queue = queues.get(key);
            if (queue != null) {
                queue.waiting.add(acquisition);
                acquisition.queued();
                return;
            }
            queue = new WaitQueue();
            queue.waiting.add(acquisition);
            queues.put(key, queue);
        }
        next(key);
    }

    /** Removes an acquisition that is over. */
    void leave(ConsulAcquisition acquisition) {
        synchronized (queues) {
            WaitQueue queue = queues.get(acquisition.key());
            if (queue != null) {
                queue.waiting.remove(acquisition);
            }
        }
    }

    /** All waiting acquisitions. */
    List<ConsulAcquisition> waiting() {
        synchronized (queues) {
            return queues.values().stream()
                    .flatMap(queue -> queue.waiting.stream())
                    .toList();
        }
    }

    private void next(String key) {
        try {
            threads.execute(() -> attempt(key));
        } catch (RejectedExecutionException e) {
            dissolve(key);
        }
    }

    private void nextAfter(Duration pause, String key) {
        timer.schedule(pause.toNanos(), () -> next(key));
    }

    private void dissolve(String key) {
        WaitQueue queue;
        synchronized (queues) {
            queue = queues.remove(key);
        }
        queue.waiting.forEach(acquisition -> acquisition.fail(
                new NotAppliedException("the locks of Consul are closed, or too many requests wait; try later")));
    }

    private void attempt(String key) {
        ConsulAcquisition first;
        synchronized (queues) {
            first = queues.get(key).waiting.peek();
            if (first == null) {
                queues.remove(key);
                return;
            }
        }
        switch (first.attempt()) {
            case Outcome.Held held -> awaitFree(key, held.index());
            case Outcome.Later _ -> nextAfter(longerPause(key), key);
            case Outcome.Overtaken _ -> next(key);
            case Outcome.Done _ -> {
                leave(first);
                next(key);
            }
        }
    }

    private Duration longerPause(String key) {
        synchronized (queues) {
            return Duration.ofNanos(BACKOFF.delayNanos(queues.get(key).retries++));
        }
    }

    private void awaitFree(String key, BigInteger index) {
        long now = System.nanoTime();
        synchronized (queues) {
            WaitQueue queue = queues.get(key);
            queue.retries = 0;
            long sinceLast = now - queue.lastQueryNanos;
            if (sinceLast < BETWEEN_QUERIES.toNanos()) {
                nextAfter(BETWEEN_QUERIES.minusNanos(sinceLast), key);
                return;
            }
            queue.lastQueryNanos = now;
        }
        watch.await(key, index).whenComplete((free, failure) -> {
            if (failure == null) {
                next(key);
            } else {
                nextAfter(Duration.ofNanos(BACKOFF.maxNanos()), key);
            }
        });
    }
}
