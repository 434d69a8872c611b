package io.balsa.simulation.internal.world;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The events of a run: always as a hash, which is equal for equal runs, and as readable lines if they are requested.
 */
public final class Trace {
    private static final long PRIME = 0x100000001b3L;

    private final Optional<Consumer<String>> listener;
    private final int tailLines;
    private final Deque<String> tail = new ArrayDeque<>();
    private long hash = 0xcbf29ce484222325L;

    /**
     * @param tailLines how many of the last lines are kept; 0 for none
     * @param listener gets each line
     */
    public Trace(int tailLines, Optional<Consumer<String>> listener) {
        this.tailLines = tailLines;
        this.listener = listener;
    }

    /** Whether lines are wanted. Callers check this first, because creating a line is expensive. */
    public boolean isReadable() {
        return tailLines > 0 || listener.isPresent();
    }

    public void mix(long value) {
        hash = (hash ^ value) * PRIME;
        hash ^= hash >>> 29;
    }

    public void event(long nowNanos, int kind, long detail) {
        mix(nowNanos);
        mix(kind);
        mix(detail);
    }

    public void line(long nowNanos, String who, String what) {
        String line = String.format(Locale.ROOT, "%12.6f %-4s %s", nowNanos / 1e9, who, what);
        if (tailLines > 0) {
            if (tail.size() == tailLines) {
                tail.removeFirst();
            }
            tail.addLast(line);
        }
        listener.ifPresent(told -> told.accept(line));
    }

    public long hash() {
        return hash;
    }

    public List<String> tail() {
        return List.copyOf(tail);
    }
}
