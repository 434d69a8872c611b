package io.balsa.cap.internal.gossip;

import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/** LZ4, by lz4-java. */
final class Lz4Packing implements Packing {
    private final LZ4Factory factory = LZ4Factory.fastestInstance();

    @Override
    public byte[] pack(byte[] bytes, int level) {
        return (level == 0 ? factory.fastCompressor() : factory.highCompressor(level)).compress(bytes);
    }

    @Override
    public byte[] unpack(byte[] packed, int sizeBytes) throws MalformedMessageException {
        try {
            return factory.safeDecompressor().decompress(packed, sizeBytes);
        } catch (LZ4Exception e) {
            throw new MalformedMessageException("a message that can't be decompressed: " + e.getMessage());
        }
    }
}
