package io.balsa.lock.consul;

import io.balsa.backends.internal.consul.ConsulThreads;
import io.balsa.raft.internal.client.Timer;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Waits by blocking queries until locks may be free. The first {@value #OWN_QUERIES} locks have a query each. Each query needs a
 * connection and a network thread, and an agent allows a client only some hundred connections. So further locks share one query
 * for all keys under the prefix. Thread-safe.
 */
// The callbacks complete these futures, and pass failures on.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConsulWatch {
    /** How many locks have their own query. */
    static final int OWN_QUERIES = 16;

    /** The pause between two shared queries, whose answers contain all held locks. */
    private static final Duration BETWEEN_SHARED = Duration.ofMillis(100);

    private final ConsulRequests requests;
    private final ConsulThreads threads;
    private final Timer timer;
    private final Semaphore own = new Semaphore(OWN_QUERIES);

    /** The waiters of the shared query, by key. */
    private final Map<String, CompletableFuture<Void>> sharing = new ConcurrentHashMap<>();

    private boolean sharedRuns;

    /** @param threads for further reads of keys */
    ConsulWatch(ConsulRequests requests, ConsulThreads threads, Timer timer) {
        this.requests = requests;
        this.threads = threads;
        this.timer = timer;
    }

    /**
     * Waits until a held key may be free, or the query ends. Only one waiter at a time may wait for a key.
     *
     * @param index Consul's index of the read
     * @return completes on a thread that must not block; fails if Consul can't be reached
     */
    CompletableFuture<?> await(String key, BigInteger index) {
        if (own.tryAcquire()) {
            return requests.awaitChange(key, index).whenComplete((changed, failure) -> own.release());
        }
        CompletableFuture<Void> woken = new CompletableFuture<>();
        sharing.put(key, woken);
        boolean starts;
        synchronized (this) {
            starts = !sharedRuns;
            sharedRuns = true;
        }
        if (starts) {
            // The first answer comes at once, and shows changes since the key was read.
            query(BigInteger.ZERO);
        } else {
            // The running query reports only later changes, so a change since the first read would be missed.
            threads.ask(() -> requests.read(key)).whenComplete((state, failure) -> {
                if (failure != null || state.session().isEmpty()) {
                    wake(key, woken, failure);
                }
            });
        }
        return woken;
    }

    private void wake(String key, CompletableFuture<Void> woken, Throwable failure) {
        if (!sharing.remove(key, woken)) {
            return;
        }
        if (failure == null) {
            woken.complete(null);
        } else {
            woken.completeExceptionally(failure);
        }
    }

    private void query(BigInteger index) {
        requests.awaitAnyChange(index).whenComplete((held, failure) -> {
            if (failure != null) {
                // All waiters read their keys again, also new ones, and see the failure.
                share(false);
            }
            sharing.forEach((key, woken) -> {
                if (failure != null || !held.keys().contains(key)) {
                    wake(key, woken, failure);
                }
            });
            if (failure == null && share(true)) {
                // If the index goes backwards, as after a restore from a snapshot, start again at 0.
                BigInteger next = held.index().compareTo(index) < 0 ? BigInteger.ZERO : held.index();
                timer.schedule(BETWEEN_SHARED.toNanos(), () -> query(next));
            }
        });
    }

    /** Notes whether a shared query follows, which needs a waiter. */
    private synchronized boolean share(boolean goesOn) {
        sharedRuns = goesOn && !sharing.isEmpty();
        return sharedRuns;
    }
}
