package io.balsa.simulation.internal.world;

import io.balsa.simulation.Violation;

/**
 * Ends a run because an invariant is broken. It is an {@link Error}, so that code that catches exceptions does not stop
 * it.
 */
public final class InvariantBroken extends Error {
    private static final long serialVersionUID = 1L;

    private final transient Violation violation;

    InvariantBroken(Violation violation, Throwable cause) {
        super(violation.invariant() + ": " + violation.detail(), cause);
        this.violation = violation;
    }

    public Violation violation() {
        return violation;
    }
}
