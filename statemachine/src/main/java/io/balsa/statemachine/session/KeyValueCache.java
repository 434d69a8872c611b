package io.balsa.statemachine.session;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A local copy of all keys that begin with a text, for configuration that is read all the time. It follows each change, usually within
 * milliseconds. While the cluster can't be reached, it keeps what it has.
 *
 * <pre>{@code
 * KeyValueCache settings = KeyValueCache.open(session.keyValues(), "config/shop/");
 * CachedValue<Integer> poolSize = settings.intValue("db/pool-size", 10); // of the key config/shop/db/pool-size
 * poolSize.onChange(pool::resize);
 * …
 * poolSize.get();
 * }</pre>
 *
 * <p>Names are keys without the text with which all begin. Ask for each {@link CachedValue} once, and keep it. The copy is made anew with each
 * change, so this is for some thousands of keys. Thread-safe.
 */
public final class KeyValueCache implements AutoCloseable {
    private static final Log LOG = Log.of(KeyValueCache.class);
    private static final Duration USUAL_WAIT = Duration.ofSeconds(10);

    private final String prefix;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final Map<Definition<?>, CachedValue<?>> typed = new ConcurrentHashMap<>();
    private final CacheListeners allListeners = new CacheListeners();
    private final CacheListeners.Of<Set<String>> listeners;
    private final KeyWatch watch;
    /** By name. Written under the lock of this object. */
    private volatile Map<String, KeyValue> copy = Map.of();

    /** Whether the listeners are being called for the first values. Written by the watch's thread. */
    private volatile boolean isTellingOfLoading;

    /** What an application has asked for. */
    private record Definition<T>(String name, ValueType<T> type, T fallback) {}

    private KeyValueCache(KeyValues values, String prefix) {
        this.prefix = prefix;
        this.listeners = allListeners.ofNames("the cache of '" + prefix + "…'");
        this.watch = values.watch(KeyRange.of(prefix), new KeyChangeListener() {
            @Override
            public void onChanges(KeyChanges changes) {
                take(changes);
            }

            @Override
            public void onEnd(RequestException cause) {
                LOG.warn(
                        "the cache of '{}…' no longer follows changes: {}",
                        KeyValueCache.this.prefix,
                        cause.getMessage());
                loaded.completeExceptionally(cause);
                allListeners.close();
            }
        });
    }

    /** Opens a cache, and waits up to 10 s for its values; see {@link #open(KeyValues, String, Duration)}. */
    public static KeyValueCache open(KeyValues values, String prefix) {
        return open(values, prefix, USUAL_WAIT);
    }

    /**
     * Opens a cache and waits for its values.
     *
     * @param values of a session or client, which the caller closes after the cache
     * @param prefix what the keys begin with, such as {@code config/shop/}
     * @param longestWait for the values. The reason for a failure may take one request timeout more
     * @throws RequestException if the values did not come in time; the message has the reason
     */
    public static KeyValueCache open(KeyValues values, String prefix, Duration longestWait) {
        KeyValueCache cache = openInBackground(values, prefix);
        boolean isOpen = false;
        try {
            if (!cache.awaitLoaded(longestWait)) {
                // This request fails with the reason, since it does not wait for better times.
                values.page(KeyRange.of(prefix).first(1));
                throw new NotAppliedException("the keys '" + prefix + "…' did not come within " + longestWait);
            }
            isOpen = true;
            return cache;
        } finally {
            if (!isOpen) {
                cache.close();
            }
        }
    }

    /**
     * Opens a cache that needs no cluster. It has no values until the cluster answers, so each {@link CachedValue} has its fallback. Call
     * {@link #awaitLoaded} to give the cluster some time.
     */
    public static KeyValueCache openInBackground(KeyValues values, String prefix) {
        return new KeyValueCache(values, prefix);
    }

    /**
     * Waits until the cache has got its values.
     *
     * @return false if the time is over before
     * @throws RequestException if it will never get them, for example because the session was closed
     */
    public boolean awaitLoaded(Duration longestWait) {
        try {
            loaded.get(Durations.toNanos(longestWait), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Wire.withCause(
                    new OutcomeUnknownException(
                            "the calling thread was interrupted while it waited for '" + prefix + "…'"),
                    e);
        }
    }

    /** The present value of a key, as the cluster has it. */
    public Optional<KeyValue> get(String name) {
        return Optional.ofNullable(copy.get(name));
    }

    /** All values by name, sorted, as they were at one revision. Does not change. */
    public Map<String, KeyValue> all() {
        return copy;
    }

    /** A value as text. */
    public CachedValue<String> text(String name, String fallback) {
        return typed(name, ValueType.TEXT, fallback);
    }

    /** A value as whole number. */
    public CachedValue<Integer> intValue(String name, int fallback) {
        return typed(name, ValueType.INT, fallback);
    }

    /** A value as whole number. */
    public CachedValue<Long> longValue(String name, long fallback) {
        return typed(name, ValueType.LONG, fallback);
    }

    /** A value as number. */
    public CachedValue<Double> doubleValue(String name, double fallback) {
        return typed(name, ValueType.DOUBLE, fallback);
    }

    /** A value that is {@code true} or {@code false}. */
    public CachedValue<Boolean> booleanValue(String name, boolean fallback) {
        return typed(name, ValueType.BOOLEAN, fallback);
    }

    /** A value such as {@code 100ms}, {@code 10s}, {@code 1m30s} or {@code P1D}. */
    public CachedValue<Duration> duration(String name, Duration fallback) {
        return typed(name, ValueType.DURATION, fallback);
    }

    /** A value that is the name of a constant. Capitals do not matter, and {@code -} stands for {@code _}. */
    public <E extends Enum<E>> CachedValue<E> enumValue(String name, E fallback) {
        return typed(name, ValueType.oneOf(fallback.getDeclaringClass()), fallback);
    }

    /** A value with texts between commas. Blanks around them do not count. */
    public CachedValue<List<String>> list(String name, List<String> fallback) {
        return typed(name, ValueType.TEXTS, fallback);
    }

    /**
     * A value of the application's own type.
     *
     * @param parser gets the text of the value. If it throws an exception, the last good value stays in use
     */
    public <T> CachedValue<T> value(String name, T fallback, Function<String, T> parser) {
        return typed(name, new ValueType<>("what the application reads", parser), fallback);
    }

    @SuppressWarnings("unchecked") // Equal definitions have the same type.
    private <T> CachedValue<T> typed(String name, ValueType<T> type, T fallback) {
        Definition<T> definition = new Definition<>(name, type, Objects.requireNonNull(fallback, "fallback"));
        CachedValue<?> known = typed.get(definition);
        return (CachedValue<T>) (known == null ? define(definition) : known);
    }

    private synchronized <T> CachedValue<?> define(Definition<T> definition) {
        return typed.computeIfAbsent(definition, key -> {
            CachedValue<T> value = new CachedValue<>(
                    prefix + definition.name(), definition.type(), definition.fallback(), allListeners);
            value.update(copy.get(definition.name()));
            return value;
        });
    }

    /**
     * Calls a listener after changes. The listeners of a cache run one at a time, and later changes wait for them. If
     * the listener throws, it gets those names again in one call after 100 ms to 10 s, or when they change again. After
     * each failed call with several names, it gets them one by one, until three fail in a row. Other names arrive
     * without the failed ones, so one bad value does not block the listener.
     *
     * @param listener gets the names whose value has changed, also those that have none any more
     */
    public Registration onChange(Consumer<? super Set<String>> listener) {
        // The loading ends a wait before it calls the listeners. For one that is added after that wait, it is no
        // change.
        boolean isLoaded = loaded.isDone();
        return listeners.add(names -> {
            if (!isLoaded || !isTellingOfLoading) {
                listener.accept(names);
            }
        });
    }

    private void take(KeyChanges changes) {
        Set<String> changed = new TreeSet<>();
        List<Runnable> calls;
        synchronized (this) {
            Map<String, KeyValue> before = copy;
            Map<String, KeyValue> next = changes.areAllKeys() ? new TreeMap<>() : new TreeMap<>(before);
            for (KeyChange change : changes.changes()) {
                String name = change.key().substring(prefix.length());
                change.value().ifPresentOrElse(value -> next.put(name, value), () -> next.remove(name));
            }
            for (Map<String, KeyValue> names : List.of(before, next)) {
                names.keySet().stream()
                        .filter(name -> !Objects.equals(before.get(name), next.get(name)))
                        .forEach(changed::add);
            }
            copy = Collections.unmodifiableMap(next);
            calls = typed.entrySet().stream()
                    .filter(value -> changed.contains(value.getKey().name()))
                    .map(value ->
                            value.getValue().update(next.get(value.getKey().name())))
                    .toList();
        }
        isTellingOfLoading = loaded.complete(null);
        calls.forEach(Runnable::run);
        if (!changed.isEmpty()) {
            listeners.call(Collections.unmodifiableSet(changed));
        }
        isTellingOfLoading = false;
    }

    /** Ends the cache. Its values stay as they are. Closing twice does nothing. */
    @Override
    public void close() {
        allListeners.close();
        watch.close();
    }
}
