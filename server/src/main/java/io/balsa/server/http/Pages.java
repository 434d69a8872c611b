package io.balsa.server.http;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The pages of the HTTP port, by path and method. Not changed after the port is open. */
final class Pages {
    static final String GET = "GET";

    private final Map<String, Map<String, Source>> sources = new LinkedHashMap<>();
    private final Set<String> essential = new HashSet<>();

    /** Answers requests. */
    sealed interface Source {
        /** What the requests may have; empty for pages that are the same whatever the request has. */
        default Optional<Inputs> inputs() {
            return Optional.empty();
        }
    }

    /** Makes a page without waiting, on the network thread. */
    record Quick(Supplier<CompletableFuture<Page>> page) implements Source {}

    /**
     * Makes a page that may take some time.
     *
     * @param waits whether it keeps its thread while it waits for the cluster
     */
    record Made(boolean waits, Optional<Inputs> inputs, Function<Call, CompletableFuture<Page>> page)
            implements Source {}

    /** Begins a stream of events. The result ends it. */
    record Events(Optional<Inputs> inputs, BiFunction<Call, HttpEvents, CompletableFuture<AutoCloseable>> watch)
            implements Source {}

    /** Adds a page that is made without waiting. It answers also while the others are busy. */
    Pages addQuick(String path, Supplier<CompletableFuture<Page>> page) {
        return add(GET, path, new Quick(page)).markEssential(GET + " " + path);
    }

    /** Adds a page that takes some time at most, and is the same whatever the request has. */
    Pages addFixed(String path, Function<Call, CompletableFuture<Page>> page) {
        return add(GET, path, new Made(false, Optional.empty(), page));
    }

    /** Adds a page whose function may wait for the cluster. */
    Pages addWaiting(String path, Inputs inputs, Function<Call, CompletableFuture<Page>> page) {
        return add(GET, path, new Made(true, Optional.of(inputs), page));
    }

    /** Adds the answers to one method. The function takes some time at most, and its future waits for the cluster. */
    Pages add(String path, String method, Inputs inputs, Function<Call, CompletableFuture<Page>> page) {
        return add(method, path, new Made(false, Optional.of(inputs), page));
    }

    Pages addEvents(String path, Inputs inputs, BiFunction<Call, HttpEvents, CompletableFuture<AutoCloseable>> watch) {
        return add(GET, path, new Events(Optional.of(inputs), watch));
    }

    private Pages add(String method, String path, Source source) {
        sources.computeIfAbsent(path, key -> new LinkedHashMap<>()).put(method, source);
        return this;
    }

    /** @param route see {@link Api#essential} */
    Pages markEssential(String route) {
        essential.add(route);
        return this;
    }

    boolean isEssential(String path, String method) {
        return essential.contains((method.equals("HEAD") ? GET : method) + " " + path);
    }

    /** The source for a request; HEAD has the one of GET. */
    Optional<Source> at(String path, String method) {
        return Optional.ofNullable(sources.getOrDefault(path, Map.of()).get(method.equals("HEAD") ? GET : method));
    }

    /** The methods of a path; empty if there is no such path. */
    Set<String> methods(String path) {
        return sources.getOrDefault(path, Map.of()).keySet();
    }

    Set<String> paths() {
        return sources.keySet();
    }
}
