package io.balsa.simulation.internal.world;

/** Unwinds the stack of a simulated process at the moment when it ends, so that nothing after this point happens. */
public final class PowerLoss extends Error {
    private static final long serialVersionUID = 1L;

    public PowerLoss() {
        super("the process is gone", null, false, false);
    }
}
