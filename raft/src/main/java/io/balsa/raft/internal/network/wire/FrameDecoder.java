package io.balsa.raft.internal.network.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Splits the bytes of a connection into frames. A frame is a length of four bytes, followed by that many bytes of content. */
public final class FrameDecoder extends ChannelInboundHandlerAdapter {
    public static final int LENGTH_BYTES = 4;

    /** The first two bytes of a TLS handshake: the type of the record and the major version. */
    private static final int TLS_HANDSHAKE = 0x1603;

    /** The first four letters of each HTTP method, and of the preface of HTTP/2. */
    private static final Set<Integer> HTTP_METHODS = Stream.of(
                    "GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ")
            .map(letters ->
                    ByteBuffer.wrap(letters.getBytes(StandardCharsets.US_ASCII)).getInt())
            .collect(Collectors.toUnmodifiableSet());

    /** Gathers a frame that arrives in several reads. */
    public interface Partial {
        /**
         * Reads the bytes of this frame from a buffer. Does not release the buffer.
         *
         * @return whether the frame is complete
         */
        boolean add(ByteBufAllocator allocator, ByteBuf read);

        /** The complete frame, for the next handler, which must release it. */
        Object take(ByteBufAllocator allocator);

        /** Releases the bytes that have arrived. */
        void release();
    }

    private IntFunction<Partial> partials = PartialFrame::new;
    private int maxFrameBytes;
    private boolean joinsSmallFrames;
    /** The bytes of the next frame's length that have arrived, and their number. */
    private int length;

    private int lengthBytes;
    /** A frame of which only a part has arrived; null if there is none. */
    private Partial partial;

    private boolean splitting;
    /** Bytes that arrived while earlier ones were being split, or while this decoder is suspended. */
    private final Deque<ByteBuf> waiting = new ArrayDeque<>(1);

    private ChannelHandlerContext ownContext;
    private boolean suspended;
    private boolean ended;

    /** Accepts frames of the size of a handshake, until {@link #setMaxFrameBytes} is called. */
    public FrameDecoder() {
        this.maxFrameBytes = Handshake.MAX_FRAME_BYTES;
    }

    /** Accepts larger frames, after the handshake. Called on the event loop. */
    public void setMaxFrameBytes(int maxFrameBytes) {
        this.maxFrameBytes = maxFrameBytes;
    }

    /** Gathers later frames in objects that the function makes from their length. Called on the event loop. */
    public void gatherBy(IntFunction<Partial> newPartials) {
        partials = newPartials;
    }

    /** Passes on later frames as {@link SmallFrames} where they are whole and small. Called on the event loop. */
    public void joinSmallFrames() {
        joinsSmallFrames = true;
    }

    /** Whether only a part of the last frame has arrived. Called on the event loop. */
    public boolean isInsideFrame() {
        return lengthBytes > 0;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ownContext = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws MalformedFrameException {
        if (!(message instanceof ByteBuf read)) {
            context.fireChannelRead(message);
            return;
        }
        waiting.add(read);
        splitWaiting(context);
    }

    /**
     * Passes on no frame after the present one until {@link #resume}. The owner also stops reading from the connection, since the bytes
     * that arrive are kept. Called on the event loop.
     */
    public void suspend() {
        suspended = !ended;
    }

    /** Passes on the frames that have arrived since {@link #suspend}. Called on the event loop. */
    public void resume() {
        suspended = false;
        try {
            splitWaiting(ownContext);
            ownContext.fireChannelReadComplete();
        } catch (MalformedFrameException e) {
            ownContext.fireExceptionCaught(e);
        }
    }

    private void splitWaiting(ChannelHandlerContext context) throws MalformedFrameException {
        if (splitting) {
            // The handler of a frame caused this call. The waiting bytes follow those that are being split.
            return;
        }
        splitting = true;
        boolean isWhole = false;
        try {
            while (!suspended && !waiting.isEmpty()) {
                split(context, waiting.poll());
            }
            isWhole = true;
        } finally {
            splitting = false;
            if (!isWhole) {
                // After a wrong length, the beginning of the next frame is unknown.
                end();
            }
        }
    }

    /** Passes on one frame at a time, since the handshake changes the limit for the frames that follow it. */
    @SuppressWarnings("ReferenceEquality")
    private void split(ChannelHandlerContext context, ByteBuf read) throws MalformedFrameException {
        try {
            Object frame = null;
            // If the rest of the buffer is exactly one frame, the buffer itself is passed on, and must not be read here
            // again.
            while (!ended && !suspended && frame != read) {
                frame = next(context.alloc(), read);
                if (frame == null) {
                    return;
                }
                context.fireChannelRead(frame);
            }
            if (suspended && frame != read) {
                waiting.addFirst(read.retain());
            }
        } finally {
            read.release();
        }
    }

    /** The next frame; null if it has not arrived completely. */
    private Object next(ByteBufAllocator allocator, ByteBuf read) throws MalformedFrameException {
        if (partial == null) {
            int joined = joinsSmallFrames && lengthBytes == 0 ? bytesOfSmallFrames(read) : 0;
            if (joined > 0) {
                return new SmallFrames(read.readRetainedSlice(joined));
            }
            if (!readLength(read)) {
                return null;
            }
            int bytes = read.readableBytes();
            if (bytes >= length) {
                lengthBytes = 0;
                return bytes == length ? read.retain() : read.readRetainedSlice(length);
            }
            partial = partials.apply(length);
        }
        if (!partial.add(allocator, read)) {
            return null;
        }
        Object frame = partial.take(allocator);
        partial = null;
        lengthBytes = 0;
        return frame;
    }

    /** The bytes of the whole and small frames at the beginning of a buffer. */
    private int bytesOfSmallFrames(ByteBuf read) {
        int maxBytes = Math.min(maxFrameBytes, SmallFrames.MAX_FRAME_BYTES);
        int at = read.readerIndex();
        for (int end = read.writerIndex(); end - at >= LENGTH_BYTES; ) {
            int size = read.getInt(at);
            if (size < 0 || size > maxBytes || size > end - at - LENGTH_BYTES) {
                break;
            }
            at += LENGTH_BYTES + size;
        }
        return at - read.readerIndex();
    }

    /** Returns whether the length has arrived. Checks it before memory is allocated for the frame. */
    private boolean readLength(ByteBuf read) throws MalformedFrameException {
        if (lengthBytes == 0 && read.readableBytes() >= LENGTH_BYTES) {
            length = read.readInt();
            lengthBytes = LENGTH_BYTES;
        }
        while (lengthBytes < LENGTH_BYTES) {
            if (!read.isReadable()) {
                return false;
            }
            length = length << Byte.SIZE | read.readUnsignedByte();
            lengthBytes++;
        }
        if (length < 0 || length > maxFrameBytes) {
            throw new MalformedFrameException(describe(length));
        }
        return true;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
        context.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        end();
    }

    /** Releases all bytes that have arrived, and ignores later ones. */
    private void end() {
        ended = true;
        suspended = false;
        if (partial != null) {
            partial.release();
            partial = null;
        }
        for (ByteBuf read = waiting.poll(); read != null; read = waiting.poll()) {
            read.release();
        }
    }

    /** Names the protocols that browsers, health checks and proxies use by mistake. */
    private String describe(int firstBytes) {
        if (firstBytes >>> 16 == TLS_HANDSHAKE) {
            return "TLS, which this port does not take,";
        }
        if (HTTP_METHODS.contains(firstBytes)) {
            return "an HTTP request";
        }
        return "a frame of " + Integer.toUnsignedLong(firstBytes) + " bytes, where at most " + maxFrameBytes
                + " are allowed";
    }
}
