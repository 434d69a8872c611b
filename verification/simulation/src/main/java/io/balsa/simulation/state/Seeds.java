package io.balsa.simulation.state;

/**
 * The seeds that a test runs: each one decides all random numbers, times and faults of its run. With the system property {@code balsa.seed}, only that one
 * runs.
 *
 * @param first the first seed
 * @param count how many run, at least one
 */
public record Seeds(long first, long count) {
    private static final String ONLY = "balsa.seed";

    public Seeds {
        if (count < 1) {
            throw new IllegalArgumentException("at least one seed must run, not " + count);
        }
    }

    /** The seeds from 1 on, unless the system property names another one. */
    public static Seeds upTo(long count) {
        Long only = Long.getLong(ONLY);
        return only == null ? new Seeds(1, count) : only(only);
    }

    /** One seed, to repeat a failure. */
    public static Seeds only(long seed) {
        return new Seeds(seed, 1);
    }
}
