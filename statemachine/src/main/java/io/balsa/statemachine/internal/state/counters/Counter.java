package io.balsa.statemachine.internal.state.counters;

/**
 * The value of a counter.
 *
 * @param changedIndex the index of the entry that set this value; 0 for a counter that is not stored
 */
public record Counter(long value, long changedIndex) {
    /** A counter that was never set, or was set to 0. */
    static final Counter ZERO = new Counter(0, 0);
}
