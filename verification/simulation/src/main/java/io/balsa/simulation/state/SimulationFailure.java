package io.balsa.simulation.state;

/** A state breaks a rule in a simulation. The message says which, by which commands, and how to repeat it. */
public final class SimulationFailure extends AssertionError {
    private static final long serialVersionUID = 1;

    private final long seed;

    SimulationFailure(long seed, String what) {
        super(what + "\nTo repeat it: @Simulated(seed = " + seed + "), Seeds.only(" + seed + "), or -Dbalsa.seed="
                + seed);
        this.seed = seed;
    }

    /** The seed that repeats the failure. */
    public long seed() {
        return seed;
    }
}
