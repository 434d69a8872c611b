package io.balsa.cap.map;

import io.balsa.raft.internal.client.Redelivery;
import io.balsa.statemachine.session.Registration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tells one listener of changed keys, one after the other. Keys that wait are kept once, so a slow listener needs no more memory than the
 * map has keys.
 */
final class MapWatch implements Registration, Consumer<Collection<String>> {
    private final Consumer<Runnable> threads;
    private final Consumer<String> listener;
    private final Consumer<MapWatch> end;
    private final BooleanSupplier hasMapEnded;
    private final Redelivery redelivery;
    // Guarded by itself.
    private final Set<String> changed = new LinkedHashSet<>();
    /** The keys on which the listener threw, and which wait for the redelivery. Guarded by {@code changed}. */
    private final Set<String> failed = new LinkedHashSet<>();

    private boolean isRunning;
    private volatile boolean isClosed;

    /** @param threads runs tasks away from the caller's thread */
    MapWatch(
            String map,
            Consumer<Runnable> threads,
            Consumer<String> listener,
            Consumer<MapWatch> end,
            BooleanSupplier hasMapEnded) {
        this.threads = threads;
        this.listener = listener;
        this.end = end;
        this.hasMapEnded = hasMapEnded;
        this.redelivery = new Redelivery("the watch of map '" + map + "'", this::redeliver);
    }

    @Override
    public void accept(Collection<String> keys) {
        synchronized (changed) {
            changed.addAll(keys);
            if (isRunning || changed.isEmpty()) {
                return;
            }
            isRunning = true;
        }
        threads.accept(this::tell);
    }

    private void tell() {
        for (String key = next(); key != null; key = next()) {
            try {
                listener.accept(key);
            } catch (Throwable failure) {
                synchronized (changed) {
                    failed.add(key);
                }
                redelivery.failed(failure);
            }
        }
    }

    /** Nothing closes a watch with its map, so a listener that keeps throwing would otherwise be called for good. */
    private void redeliver() {
        if (hasMapEnded.getAsBoolean()) {
            return;
        }
        List<String> keys;
        synchronized (changed) {
            keys = List.copyOf(failed);
        }
        accept(keys);
    }

    private String next() {
        synchronized (changed) {
            Iterator<String> keys = changed.iterator();
            if (isClosed || !keys.hasNext()) {
                isRunning = false;
                return null;
            }
            String key = keys.next();
            keys.remove();
            failed.remove(key);
            return key;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        redelivery.close();
        end.accept(this);
    }
}
