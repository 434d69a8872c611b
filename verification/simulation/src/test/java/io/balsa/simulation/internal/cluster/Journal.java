package io.balsa.simulation.internal.cluster;

/**
 * All changes of a state, of which this is the last. A member stores only the {@link #hash}, so its snapshots stay
 * small, and the checks still know what it has done.
 */
final class Journal {
    static final Journal EMPTY = new Journal(null, 0, 0, false);

    final long hash;

    /** The entry that has made the last change. */
    final long index;

    /** Whether any change is that of a command that has thrown. */
    final boolean hasDebris;

    private final Journal previous;

    private Journal(Journal previous, long hash, long index, boolean hasDebris) {
        this.previous = previous;
        this.hash = hash;
        this.index = index;
        this.hasDebris = hasDebris;
    }

    /** @param isDebris whether the command throws after this change */
    Journal with(long changeIndex, int amount, boolean isDebris) {
        long mixed = (hash + (changeIndex << 16) + 2L * amount + (isDebris ? 1 : 0)) * 0x9E3779B97F4A7C15L;
        return new Journal(this, mixed ^ (mixed >>> 29), changeIndex, hasDebris || isDebris);
    }

    /** This journal without the changes after an entry. */
    Journal asOf(long lastIndex) {
        Journal earlier = this;
        while (earlier.index > lastIndex) {
            earlier = earlier.previous;
        }
        return earlier;
    }
}
