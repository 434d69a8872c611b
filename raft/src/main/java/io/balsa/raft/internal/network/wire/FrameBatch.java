package io.balsa.raft.internal.network.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Collects frames that are sent in one buffer with one write. A write costs more than encoding a small frame. Each thread has one batch,
 * which is empty after each use. Not thread-safe.
 */
public final class FrameBatch {
    /** From this size on, the batch should be written. */
    private static final int FULL_BYTES = 64 << 10;

    private static final int MIN_BYTES = 4 << 10;
    private static final FastThreadLocal<FrameBatch> OF_THREAD = new FastThreadLocal<>() {
        @Override
        protected FrameBatch initialValue() {
            return new FrameBatch();
        }
    };

    private byte[] bytes = new byte[MIN_BYTES];
    private int size;

    /** The batch of the calling thread. */
    public static FrameBatch ofThread() {
        return OF_THREAD.get();
    }

    /** Adds a frame. The caller writes exactly {@code contentBytes} bytes to the result before it adds the next frame. */
    public CodedOutputStream add(int contentBytes) {
        int begin = size + FrameDecoder.LENGTH_BYTES;
        int end = Math.addExact(begin, contentBytes);
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
        }
        for (int i = 0; i < FrameDecoder.LENGTH_BYTES; i++) {
            bytes[size + i] = (byte) (contentBytes >>> (Byte.SIZE * (FrameDecoder.LENGTH_BYTES - 1 - i)));
        }
        size = end;
        return CodedOutputStream.newInstance(bytes, begin, contentBytes);
    }

    public void add(MessageLite message) {
        try {
            CodedOutputStream output = add(message.getSerializedSize());
            message.writeTo(output);
            output.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("the size of a message was computed wrongly", e);
        }
    }

    boolean isEmpty() {
        return size == 0;
    }

    public boolean isFull() {
        return size >= FULL_BYTES;
    }

    /** Empties the batch into a buffer. The caller must write or release it. */
    public ByteBuf take(ByteBufAllocator allocator) {
        ByteBuf buffer = copy(allocator, 0, size);
        clear();
        return buffer;
    }

    public int size() {
        return size;
    }

    /** Copies a part of the batch into a buffer. The caller must write or release it. */
    public ByteBuf copy(ByteBufAllocator allocator, int offset, int length) {
        return allocator.ioBuffer(length).writeBytes(bytes, offset, length);
    }

    /** Drops all frames, and the memory of an unusually large batch. */
    public void clear() {
        size = 0;
        if (bytes.length > 2 * FULL_BYTES) {
            bytes = new byte[MIN_BYTES];
        }
    }
}
