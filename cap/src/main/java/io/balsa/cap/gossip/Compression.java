package io.balsa.cap.gossip;

import io.balsa.cap.proto.MapPacket;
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

    /** Below this size, in bytes, compression gains nothing. */
    private static final int MIN_BYTES = 256;

    /** A message that says to be larger than this by its compressed size is refused before it takes memory. */
    private static final long MAX_RATIO = 1_000;

    /** The library that compresses. */
    public enum Algorithm {
        NONE("", 0, 0, 0),
        /** Levels 1 to 22, usually 3. Needs {@code com.github.luben:zstd-jni}. */
        ZSTD("com.github.luben:zstd-jni", 1, 22, 3),
        /** Levels 0, the quick one, to 17. Needs {@code at.yawk.lz4:lz4-java}. */
        LZ4("at.yawk.lz4:lz4-java", 0, 17, 0);

        private final String artifact;
        private final int lowest;
        private final int highest;
        private final int usual;

        Algorithm(String artifact, int lowest, int highest, int usual) {
            this.artifact = artifact;
            this.lowest = lowest;
            this.highest = highest;
            this.usual = usual;
        }

        /** The level that suits most. */
        public int usualLevel() {
            return usual;
        }

        /** @throws LinkageError if the application has no such library */
        private Packing packing() {
            return this == ZSTD ? ZstdHolder.PACKING : Lz4Holder.PACKING;
        }

        private String missing() {
            return "compression with " + this + " needs the library " + artifact + ": add it to the application";
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final class ZstdHolder {
        private static final Packing PACKING = new ZstdPacking();
    }

    private static final class Lz4Holder {
        private static final Packing PACKING = new Lz4Packing();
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

    /** @throws IllegalStateException if the application has no library for the algorithm */
    void requireLibrary() {
        if (algorithm != Algorithm.NONE) {
            try {
                Objects.requireNonNull(algorithm.packing());
            } catch (LinkageError e) {
                throw new IllegalStateException(algorithm.missing(), e);
            }
        }
    }

    /** Compresses a message, unless that makes it larger. */
    Packed pack(byte[] bytes) {
        if (algorithm != Algorithm.NONE && bytes.length >= MIN_BYTES) {
            byte[] smaller = algorithm.packing().pack(bytes, level);
            if (algorithm == Algorithm.ZSTD) {
                // Receivers reject a higher ratio. LZ4 never reaches it.
                smaller = ZstdPacking.pad(smaller, (int) (bytes.length / MAX_RATIO) + 1);
            }
            if (smaller.length < bytes.length && bytes.length <= MAX_RATIO * smaller.length) {
                return new Packed(MapPacket.Compression.valueOf(algorithm.name()), bytes.length, smaller);
            }
        }
        return new Packed(MapPacket.Compression.NONE, bytes.length, bytes);
    }

    /**
     * A message on its way.
     *
     * @param sizeBytes before its compression
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Packed(MapPacket.Compression compression, int sizeBytes, byte[] data) {
        /** The message as it was before. */
        byte[] unpack() throws MalformedMessageException {
            if (compression == MapPacket.Compression.UNRECOGNIZED) {
                throw new MalformedMessageException("a compression that this version does not know");
            }
            if (sizeBytes > MAX_RATIO * Math.max(1, data.length)) {
                throw new MalformedMessageException(
                        "a message of " + data.length + " bytes that says to be one of " + sizeBytes);
            }
            byte[] bytes = data;
            if (compression != MapPacket.Compression.NONE) {
                Algorithm algorithm = Algorithm.valueOf(compression.name());
                try {
                    bytes = algorithm.packing().unpack(data, sizeBytes);
                } catch (LinkageError e) {
                    throw new MalformedMessageException("a compressed message; " + algorithm.missing());
                }
            }
            if (bytes.length != sizeBytes) {
                throw new MalformedMessageException("a message of " + bytes.length + " bytes instead of " + sizeBytes);
            }
            return bytes;
        }
    }
}
