package io.balsa.raft.internal.network.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a frame that arrives in several reads. Large pieces stay in the buffers that they were read into. Small pieces are copied
 * together, since a client that sends single bytes would otherwise occupy a whole buffer for each. Not thread-safe.
 */
final class PartialFrame implements FrameDecoder.Partial {
    /** A piece of at least this size is not copied. A full record of TLS holds a little less than 16 KiB. */
    private static final int KEPT_BYTES = 15 << 10;

    /** Such a piece must also fill at least 1/4 of its buffer. */
    private static final int KEPT_SHARE = 4;

    private static final int MIN_BLOCK_BYTES = 4 << 10;

    private final int length;
    private final List<ByteBuf> pieces = new ArrayList<>();
    private int gathered;
    /** The last piece, if it is a buffer for small pieces; null if it is not. */
    private ByteBuf block;

    /** @param length the size of the whole content in bytes */
    PartialFrame(int length) {
        this.length = length;
    }

    @Override
    public boolean add(ByteBufAllocator allocator, ByteBuf read) {
        while (gathered < length && read.isReadable()) {
            int count = Math.min(length - gathered, read.readableBytes());
            if (block != null && block.isWritable()) {
                count = Math.min(count, block.writableBytes());
                block.writeBytes(read, count);
            } else if (count >= KEPT_BYTES && count >= read.capacity() / KEPT_SHARE) {
                pieces.add(read.readRetainedSlice(count));
                block = null;
            } else {
                addBlock(allocator, count);
                continue;
            }
            gathered += count;
        }
        return gathered == length;
    }

    /** Allocates in proportion to the bytes that have arrived, since the length may be a lie. */
    private void addBlock(ByteBufAllocator allocator, int count) {
        int usual = Math.max(MIN_BLOCK_BYTES, Math.min(KEPT_BYTES, gathered));
        int size = Math.min(length - gathered, Math.max(count, usual));
        block = allocator.ioBuffer(size, size);
        pieces.add(block);
    }

    @Override
    public ByteBuf take(ByteBufAllocator allocator) {
        if (pieces.size() == 1) {
            return pieces.get(0);
        }
        return allocator.compositeBuffer(pieces.size()).addComponents(true, pieces);
    }

    @Override
    public void release() {
        pieces.forEach(ByteBuf::release);
    }
}
