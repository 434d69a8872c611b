package io.balsa.statemachine.client.engine;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** The requests and waits that end with a session. Tells each of them once when the session ends. Thread-safe. */
public final class Dependents {
    /** A request or wait that ends with a session. */
    public interface Dependent {
        /** Called when the session has ended. */
        void sessionEnded();

        /** Called when the session at the cluster is lost and another one follows. For those that go on then. */
        default void sessionLost() {}
    }

    private final BooleanSupplier isOver;
    private final Set<Dependent> all = Collections.synchronizedSet(new LinkedHashSet<>());

    /** @param isOver whether the session has ended; stays true */
    public Dependents(BooleanSupplier isOver) {
        this.isOver = isOver;
    }

    /**
     * Adds a dependent, unless the session has ended.
     *
     * @return false if the session has ended; then the dependent is not called
     */
    public boolean tryAdd(Dependent dependent) {
        all.add(dependent);
        // Added before the check: if the session ends in between, either this check or endAll notices it.
        return !isOver.getAsBoolean() || !all.remove(dependent);
    }

    /** Adds a dependent. If the session has ended, the dependent is called at once. */
    public void add(Dependent dependent) {
        if (!tryAdd(dependent)) {
            dependent.sessionEnded();
        }
    }

    public void remove(Dependent dependent) {
        all.remove(dependent);
    }

    /** Calls all dependents at the end of the session. */
    public void endAll() {
        for (Dependent dependent : all()) {
            if (all.remove(dependent)) {
                dependent.sessionEnded();
            }
        }
    }

    /** A copy of the present dependents. */
    public List<Dependent> all() {
        synchronized (all) {
            return List.copyOf(all);
        }
    }
}
