package io.balsa.cap.internal.gossip;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Zstandard, by zstd-jni. */
final class ZstdPacking implements Packing {
    private static final int SKIPPABLE_FRAME_MAGIC = 0x184D2A50;
    private static final int SKIPPABLE_HEADER_BYTES = 8;

    ZstdPacking() {
        // Loads the native part, which may be missing for this machine.
        Zstd.defaultCompressionLevel();
    }

    @Override
    public byte[] pack(byte[] bytes, int level) {
        return Zstd.compress(bytes, level);
    }

    @Override
    public byte[] unpack(byte[] packed, int sizeBytes) throws MalformedMessageException {
        try {
            return Zstd.decompress(packed, sizeBytes);
        } catch (ZstdException e) {
            throw new MalformedMessageException("a message that can't be decompressed: " + e.getMessage());
        }
    }

    /** Extends compressed data to a minimum size with a skippable frame, which decoders ignore. */
    static byte[] pad(byte[] packed, int minBytes) {
        int padding = minBytes - packed.length;
        if (padding <= 0) {
            return packed;
        }
        return ByteBuffer.allocate(minBytes + SKIPPABLE_HEADER_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(packed)
                .putInt(SKIPPABLE_FRAME_MAGIC)
                .putInt(padding)
                .array();
    }
}
