package io.balsa.raft.internal.network.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.DefaultByteBufHolder;

/**
 * Several whole frames of one read, each after its length. They pass the pipeline as one message, since a buffer and a pass per frame cost more
 * than decoding a small one. {@link FrameDecoder} has checked the lengths. Not thread-safe.
 */
public final class SmallFrames extends DefaultByteBufHolder {
    /** Larger frames pass separately. */
    static final int MAX_FRAME_BYTES = 4 << 10;

    /** Decodes a frame from the first bytes of an array, which is valid until it calls other code. */
    @FunctionalInterface
    public interface Reader {
        void read(byte[] content, int size) throws MalformedFrameException;
    }

    SmallFrames(ByteBuf frames) {
        super(frames);
    }

    /** Decodes the frames in their order. */
    public void readEach(Reader reader) throws MalformedFrameException {
        ByteBuf frames = content();
        byte[] scratch = Scratch.ofThread().ofAtLeast(MAX_FRAME_BYTES);
        for (int at = frames.readerIndex(), end = frames.writerIndex(); at < end; ) {
            int size = frames.getInt(at);
            at += FrameDecoder.LENGTH_BYTES;
            frames.getBytes(at, scratch, 0, size);
            at += size;
            reader.read(scratch, size);
        }
    }
}
