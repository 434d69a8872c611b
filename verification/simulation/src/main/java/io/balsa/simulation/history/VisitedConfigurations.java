package io.balsa.simulation.history;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The configurations from which the search has already continued: Lowe's cache of states.
 *
 * <p>A configuration consists of the answered operations that have taken effect, the state, and the optional operations
 * that were used for it. If two differ only in the optional operations, the one that has used fewer can reach
 * everything that the other can. So only the smallest sets are kept.
 */
final class VisitedConfigurations {
    private static final long[][] NOTHING_OPTIONAL = {new long[0]};

    private final Map<Configuration, long[][]> usedSets = new HashMap<>();
    private int size;

    /** The operations that have taken effect, as a window of bits, and the number of the state. */
    static final class Configuration {
        private final int firstWord;
        private final long[] words;
        private final int state;
        private final int hash;

        Configuration(int firstWord, long[] words, int state) {
            this.firstWord = firstWord;
            this.words = words;
            this.state = state;
            int bits = Arrays.hashCode(words) * 31 + firstWord;
            this.hash = (bits * 31 + state) * 0x9E3779B9;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Configuration that
                    && state == that.state
                    && firstWord == that.firstWord
                    && Arrays.equals(words, that.words);
        }

        @Override
        public int hashCode() {
            return hash ^ hash >>> 16;
        }
    }

    /** Whether the search has visited this configuration, or one that has used fewer operations. */
    boolean contains(Configuration configuration, BitWords used) {
        long[][] sets = usedSets.get(configuration);
        if (sets == null) {
            return false;
        }
        long[] now = used.copy();
        for (long[] set : sets) {
            if (BitWords.isSubset(set, now)) {
                return true;
            }
        }
        return false;
    }

    /** Adds a configuration that is not contained. */
    void add(Configuration configuration, BitWords used) {
        long[] now = used.copy();
        if (now.length == 0) {
            usedSets.put(configuration, NOTHING_OPTIONAL);
            size++;
            return;
        }
        long[][] before = usedSets.get(configuration);
        if (before == null) {
            usedSets.put(configuration, new long[][] {now});
            size++;
            return;
        }
        long[][] after = Arrays.copyOf(before, before.length + 1);
        int count = 0;
        for (long[] set : before) {
            if (!BitWords.isSubset(now, set)) {
                after[count++] = set;
            }
        }
        after[count++] = now;
        usedSets.put(configuration, Arrays.copyOf(after, count));
        size += count - before.length;
    }

    /** The number of configurations. */
    int size() {
        return size;
    }
}
