package io.balsa.raft.internal.group.replica;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Remembers the objects that have been the state of a node. When a node starts, it applies its log to an empty state.
 * So an object that was used before would get its commands twice.
 */
public final class UsedStates {
    private static final List<WeakReference<Object>> USED = new ArrayList<>();

    private UsedStates() {}

    /**
     * Starts a node with an object as its state. If that fails, no command was applied, so the object may be used
     * again.
     *
     * @throws IllegalArgumentException if the object was used before
     */
    public static <M, T> T start(Replica<M> replica, Function<Replica<M>, T> start) {
        if (replica.store().isPresent() || replica.isLoaded()) {
            // A store says itself which commands it has, and a trial has registered its state.
            return start.apply(replica);
        }
        M state = replica.state().get();
        use(state);
        boolean isStarted = false;
        try {
            T started = start.apply(replica);
            isStarted = true;
            return started;
        } finally {
            if (!isStarted) {
                giveBack(state);
            }
        }
    }

    public static boolean wasUsed(Object state) {
        synchronized (USED) {
            return USED.stream().anyMatch(used -> used.get() == state);
        }
    }

    private static void use(Object state) {
        synchronized (USED) {
            USED.removeIf(used -> used.get() == null);
            if (wasUsed(state)) {
                throw new IllegalArgumentException("this " + state.getClass().getSimpleName()
                        + " was the state of a node before, and may already contain its commands."
                        + " Each start replays the log, so it needs a new object with an empty store;"
                        + " a new wrapper around the same data would get the commands twice."
                        + " Empty the store first, or restart the process if that empties it."
                        + " See docs/reference/migrating.md#keep-a-singleton-store");
            }
            USED.add(new WeakReference<>(state));
        }
    }

    private static void giveBack(Object state) {
        synchronized (USED) {
            USED.removeIf(used -> used.get() == state);
        }
    }
}
