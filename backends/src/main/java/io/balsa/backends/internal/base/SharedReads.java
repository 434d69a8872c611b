package io.balsa.backends.internal.base;

import io.balsa.raft.internal.client.Futures;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keeps one read per key in flight. Callers that arrive meanwhile share the next one, so each result is from after its call.
 * Thread-safe.
 */
public final class SharedReads<K, V> {
    private final Function<K, CompletableFuture<V>> request;

    /** The keys with a read in flight. The value is the next read; null if no caller waits for one. Guarded by this. */
    private final Map<K, CompletableFuture<V>> next = new HashMap<>();

    public SharedReads(Function<K, CompletableFuture<V>> request) {
        this.request = request;
    }

    /** The result of a read that starts after this call. */
    public CompletableFuture<V> read(K key) {
        synchronized (this) {
            if (next.containsKey(key)) {
                return next.computeIfAbsent(key, same -> new CompletableFuture<>());
            }
            next.put(key, null);
        }
        CompletableFuture<V> result = new CompletableFuture<>();
        send(key, result);
        return result;
    }

    // The result receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void send(K key, CompletableFuture<V> result) {
        Futures.begin(() -> request.apply(key)).whenComplete((value, failure) -> {
            CompletableFuture<V> waiting;
            synchronized (this) {
                waiting = next.remove(key);
                if (waiting != null) {
                    next.put(key, null);
                }
            }
            if (waiting != null) {
                send(key, waiting);
            }
            Futures.complete(result, value, failure);
        });
    }
}
