package io.balsa.cap.map;

import io.balsa.cap.gossip.Copies;
import io.balsa.cap.internal.gossip.GossipDriver;
import io.balsa.cap.internal.gossip.GossipMap;
import io.balsa.statemachine.session.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A map that all members keep. Each of them reads and writes it at any time, also when it can't reach any other; those that can speak to
 * each other come to the same state. For soft state: services, load figures, flags. It is no place for locks, nor for what must not be
 * overwritten: use a {@link io.balsa.statemachine.session.Session} for that.
 *
 * <p>Futures fail with a {@link io.balsa.raft.client.RequestException}, which names the nodes that did not answer:
 *
 * <ul>
 *   <li>{@link io.balsa.raft.client.NotAppliedException}: the write was not made, on any node; or the read was not answered.
 *   <li>{@link io.balsa.raft.client.OutcomeUnknownException}: the write was made here and stays, but fewer nodes than asked for confirmed
 *       it in time. The others get it when they can be reached. Repeating it does no harm.
 * </ul>
 *
 * <p>Thread-safe. Futures complete on threads of the map, where continuations may block.
 *
 * @param <V> the values; immutable, or not changed after they were put
 */
public final class EventualMap<V> {
    private final GossipMap map;
    private final GossipDriver node;
    private final EventualMapOptions<V> options;

    EventualMap(GossipMap map, GossipDriver node, EventualMapOptions<V> options) {
        this.map = map;
        this.node = node;
        this.options = options;
    }

    /** Sets a key. The future completes when as many nodes have the write as {@link EventualMapOptions#writes} says. */
    public CompletableFuture<Void> put(String key, V value) {
        return put(key, value, options.writes());
    }

    /**
     * Sets a key.
     *
     * @param key 1 to 1,024 characters
     * @param copies how many nodes have the write when the future completes
     */
    public CompletableFuture<Void> put(String key, V value, Copies copies) {
        Objects.requireNonNull(value, "value");
        return map.write(key, Optional.of(options.format().write(value)), copies);
    }

    /** Removes a key. The future completes when as many nodes know as {@link EventualMapOptions#writes} says. */
    public CompletableFuture<Void> remove(String key) {
        return remove(key, options.writes());
    }

    /** Removes a key, whether it is there or not. */
    public CompletableFuture<Void> remove(String key, Copies copies) {
        return map.write(key, Optional.empty(), copies);
    }

    /** Reads a key from as many nodes as {@link EventualMapOptions#reads} says. */
    public CompletableFuture<Optional<V>> get(String key) {
        return get(key, options.reads());
    }

    /**
     * Reads a key, and brings nodes up to date that are behind. With {@link Copies#QUORUM}, the read sees every write that was confirmed by
     * a quorum before.
     *
     * @param copies how many nodes are asked
     */
    public CompletableFuture<Optional<V>> get(String key, Copies copies) {
        return map.refresh(Optional.of(key), copies).thenApply(refreshed -> local(key));
    }

    /** Reads all keys from as many nodes as {@link EventualMapOptions#reads} says. */
    public CompletableFuture<Map<String, V>> entries() {
        return entries(options.reads());
    }

    /** Reads all keys, as {@link #get(String, Copies)} reads one. */
    public CompletableFuture<Map<String, V>> entries(Copies copies) {
        return map.refresh(Optional.empty(), copies).thenApply(refreshed -> local());
    }

    /** The value of a key on this node, at once. */
    public Optional<V> local(String key) {
        return value(map.values(key));
    }

    /** All keys and values on this node, at once. The caller may change the map. */
    public Map<String, V> local() {
        Map<String, V> entries = new TreeMap<>();
        map.forEach((key, values) -> value(values).ifPresent(value -> entries.put(key, value)));
        return entries;
    }

    private Optional<V> value(List<byte[]> values) {
        if (values.size() <= 1) {
            return values.stream().map(options.format()::read).findFirst();
        }
        List<V> concurrent = new ArrayList<>(values.size());
        values.forEach(value -> concurrent.add(options.format().read(value)));
        return Optional.of(options.conflicts().orElseThrow().apply(concurrent));
    }

    /**
     * Tells a listener of all keys that are there, and then of each change on this node, by whichever node it was made. One call at a time,
     * on a thread of the map; the listener may block. If it throws, it gets the current value of that key again, after
     * 100 ms to 10 s. Other keys do not wait for that.
     */
    public Registration watch(MapListener<V> listener) {
        MapWatch watch = new MapWatch(
                map.name(),
                node::runAside,
                key -> listener.changed(key, local(key)),
                map::unlisten,
                () -> node.stopped() != null);
        map.listen(watch);
        List<String> present = new ArrayList<>();
        map.forEach((key, values) -> present.add(key));
        watch.accept(present);
        return watch;
    }

    /** About how much memory the map takes on this node, in bytes. */
    public long bytes() {
        return map.bytes();
    }
}
