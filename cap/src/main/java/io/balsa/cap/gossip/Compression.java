package io.balsa.cap.gossip;

import java.util.Locale;
import java.util.Objects;

/**
 * How messages between nodes are compressed. A node reads the messages of others whatever it uses itself, if it has their library.
 *
 * @param level higher is smaller and slower; see {@link Algorithm}
 */
public record Compression(Algorithm algorithm, int level) {
    /** Messages leave as they are. */
    public static final Compression NONE = new Compression(Algorithm.NONE, 0);

    /** The library that compresses. */
    public enum Algorithm {
        NONE(0, 0, 0),
        /** Levels 1 to 22, usually 3. Needs {@code com.github.luben:zstd-jni}. */
        ZSTD(1, 22, 3),
        /** Levels 0, the quick one, to 17. Needs {@code at.yawk.lz4:lz4-java}. */
        LZ4(0, 17, 0);

        private final int lowest;
        private final int highest;
        private final int usual;

        Algorithm(int lowest, int highest, int usual) {
            this.lowest = lowest;
            this.highest = highest;
            this.usual = usual;
        }

        /** The level that suits most. */
        public int usualLevel() {
            return usual;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Checks the level. The library is needed only where maps are opened.
     *
     * @throws IllegalArgumentException if the algorithm has no such level
     */
    public Compression {
        Objects.requireNonNull(algorithm, "algorithm");
        if (level < algorithm.lowest || level > algorithm.highest) {
            throw new IllegalArgumentException("the level of compression with " + algorithm + " is from "
                    + algorithm.lowest + " to " + algorithm.highest + ", not " + level);
        }
    }
}
