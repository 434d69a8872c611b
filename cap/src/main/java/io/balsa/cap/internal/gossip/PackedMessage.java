package io.balsa.cap.internal.gossip;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.Compression.Algorithm;
import io.balsa.cap.internal.proto.MapPacket;
import java.util.Objects;

/**
 * A message as it travels, compressed or not.
 *
 * @param sizeBytes before its compression
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record PackedMessage(MapPacket.Compression compression, int sizeBytes, byte[] data) {
    /** Below this size, in bytes, compression gains nothing. */
    private static final int MIN_BYTES = 256;

    /** A message that claims a higher ratio of compression is rejected before it takes memory. */
    private static final long MAX_RATIO = 1_000;

    private static final class ZstdHolder {
        private static final Packing PACKING = new ZstdPacking();
    }

    private static final class Lz4Holder {
        private static final Packing PACKING = new Lz4Packing();
    }

    /** Throws an {@link IllegalStateException} if the application has no library for the algorithm. */
    public static void requireLibrary(Algorithm algorithm) {
        if (algorithm != Algorithm.NONE) {
            try {
                Objects.requireNonNull(packing(algorithm));
            } catch (LinkageError e) {
                throw new IllegalStateException(missing(algorithm), e);
            }
        }
    }

    /** Compresses a message, unless that makes it larger. */
    static PackedMessage of(Compression compression, byte[] bytes) {
        Algorithm algorithm = compression.algorithm();
        if (algorithm != Algorithm.NONE && bytes.length >= MIN_BYTES) {
            byte[] smaller = packing(algorithm).pack(bytes, compression.level());
            if (algorithm == Algorithm.ZSTD) {
                // Receivers reject a higher ratio. LZ4 never reaches it.
                smaller = ZstdPacking.pad(smaller, (int) (bytes.length / MAX_RATIO) + 1);
            }
            if (smaller.length < bytes.length && bytes.length <= MAX_RATIO * smaller.length) {
                return new PackedMessage(MapPacket.Compression.valueOf(algorithm.name()), bytes.length, smaller);
            }
        }
        return new PackedMessage(MapPacket.Compression.NONE, bytes.length, bytes);
    }

    /** The message as it was before. */
    public byte[] unpack() throws MalformedMessageException {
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
                bytes = packing(algorithm).unpack(data, sizeBytes);
            } catch (LinkageError e) {
                throw new MalformedMessageException("a compressed message; " + missing(algorithm));
            }
        }
        if (bytes.length != sizeBytes) {
            throw new MalformedMessageException("a message of " + bytes.length + " bytes instead of " + sizeBytes);
        }
        return bytes;
    }

    /** @throws LinkageError if the application has no such library */
    private static Packing packing(Algorithm algorithm) {
        return algorithm == Algorithm.ZSTD ? ZstdHolder.PACKING : Lz4Holder.PACKING;
    }

    private static String missing(Algorithm algorithm) {
        String artifact = algorithm == Algorithm.ZSTD ? "com.github.luben:zstd-jni" : "at.yawk.lz4:lz4-java";
        return "compression with " + algorithm + " needs the library " + artifact + ": add it to the application";
    }
}
