package io.balsa.lock.consul;

import io.balsa.backends.internal.base.Repeated;
import io.balsa.backends.internal.consul.ConsulFailures;
import io.balsa.backends.internal.consul.ConsulThreads;
import io.balsa.backends.internal.consul.MissingPermissionException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends unused sessions in the background. Repeats each request until it succeeds or the session has certainly expired.
 * Thread-safe.
 */
// No caller waits for the copies of these futures, which are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
final class ConsulCleaner {
    private static final Log LOG = Log.of(ConsulCleaner.class);

    /** Consul ends a session after at most two TTLs. */
    private static final int TTLS_UNTIL_END = 2;

    private final ConsulRequests requests;
    private final ConsulThreads threads;
    private final Repeated repeated;
    private final Set<CompletableFuture<Void>> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean insisting = true;

    /** @param threads many requests may wait for an answer at once */
    ConsulCleaner(ConsulRequests requests, ConsulThreads threads, Timer timer) {
        this.requests = requests;
        this.threads = threads;
        this.repeated = new Repeated(timer, Duration.ofMillis(200), Duration.ofSeconds(5));
    }

    /** Ends a session. A lock that it held is not granted again during the lock delay. */
    void destroy(String session, Duration ttl) {
        begin(Optional.empty(), session, ttl);
    }

    /** Releases a key if the session holds it, so that it is free at once. Then ends the session. */
    void release(String key, String session, Duration ttl) {
        begin(Optional.of(key), session, ttl);
    }

    private void begin(Optional<String> key, String session, Duration ttl) {
        long endNanos = System.nanoTime() + ttl.multipliedBy(TTLS_UNTIL_END).toNanos();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        pending.add(ended);
        ended.whenComplete((done, failure) -> {
            pending.remove(ended);
            if (failure != null) {
                LOG.warn("session {} is left to expire at Consul: {}", session, failure.getMessage());
            }
        });
        repeated.send(
                ended,
                () -> threads.ask(() -> {
                    key.ifPresent(locked -> unlock(locked, session));
                    requests.destroySession(session);
                    return null;
                }),
                failure -> insisting && !ConsulFailures.isRefusal(failure) && System.nanoTime() - endNanos < 0);
    }

    /** Releases the key. Without the permission, the end of the session frees the lock after the lock delay. */
    private void unlock(String key, String session) {
        try {
            requests.unlock(key, session);
        } catch (MissingPermissionException e) {
            LOG.warn("the key {} is left to the end of its session {}: {}", key, session, e.getMessage());
        }
    }

    /** Completes when all present work is done. */
    CompletableFuture<Void> idle() {
        return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new));
    }

    /** Sends each further request only once. */
    void stopInsisting() {
        insisting = false;
    }
}
