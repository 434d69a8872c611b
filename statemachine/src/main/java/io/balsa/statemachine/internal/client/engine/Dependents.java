package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.internal.client.loop.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The requests and waits that end with a session. The loop notifies each of them once when the session ends. */
public final class Dependents {
    /** A request or wait that ends with a session. */
    public interface Dependent {
        /** Called when the session has ended. */
        void sessionEnded();

        /** Called when the session at the cluster is lost and another one follows. For those that go on then. */
        default void sessionLost() {}

        /** Called after a task of the client has failed, which may have been this one's. It starts over, or fails. */
        default void repair() {}
    }

    private final Loop loop;
    private final BooleanSupplier isOver;
    private final Set<Dependent> all = new LinkedHashSet<>();

    /** @param isOver whether the session has ended; stays true */
    Dependents(Loop loop, BooleanSupplier isOver) {
        this.loop = loop;
        this.isOver = isOver;
    }

    /**
     * Adds a dependent, unless the session has ended. Only in the loop.
     *
     * @return false if the session has ended; then the dependent is not called
     */
    public boolean tryAdd(Dependent dependent) {
        if (isOver.getAsBoolean()) {
            return false;
        }
        all.add(dependent);
        return true;
    }

    /** Adds a dependent, from any thread. If the session has ended, the dependent is notified instead. */
    public void add(Dependent dependent) {
        loop.run(() -> {
            if (!tryAdd(dependent)) {
                dependent.sessionEnded();
            }
        });
    }

    /** Removes a dependent, from any thread. */
    public void remove(Dependent dependent) {
        loop.run(() -> all.remove(dependent));
    }

    /** Notifies all dependents at the end of the session. */
    void endAll() {
        for (Dependent dependent : all()) {
            if (all.remove(dependent)) {
                dependent.sessionEnded();
            }
        }
    }

    /** A copy of the current dependents. Only in the loop. */
    public List<Dependent> all() {
        return List.copyOf(all);
    }
}
