package io.balsa.raft.internal.network.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/**
 * Runs TLS on a connection, and closes it if it buffers too much. While a step of a handshake or a renegotiation waits
 * for another thread, Netty goes on reading, and buffers all that arrives. Pausing the reads would not help, since
 * {@link SslHandler} asks for more until the handshake ends.
 *
 * <p>The JDK decrypts an array faster than direct memory, so large reads are copied to the heap. No budget covers them
 * there, so an incomplete record returns to direct memory when the connection's reads are over.
 */
final class TlsBoundedHandler extends SslHandler {
    /**
     * Without a waiting step, less than one record of about 16 KiB remains after a read. With one, a client has at most
     * sent the rest of its TLS handshake, and a Hello of 4 KiB.
     */
    private static final int MAX_BUFFERED_KIB = 64;

    /** A smaller read holds no full record, and is decrypted where it is. */
    private static final int LARGE_READ_BYTES = 16 << 10;

    private TlsBoundedHandler(SSLEngine engine, Executor tlsWork) {
        super(engine, tlsWork);
        // The time limit of Balsa's handshake covers that of TLS.
        setHandshakeTimeoutMillis(0);
        // Netty would cut a write into pieces that are slightly larger than the JDK's records, and copy each rest.
        // It need not join small writes either, since the senders batch their frames.
        setWrapDataSize(0);
        setCumulator(TlsBoundedHandler::append);
    }

    /** With this return type, the JVM verifies {@link Tls} without loading Netty's optional library for TLS. */
    static SslHandler of(SSLEngine engine, Executor tlsWork) {
        return new TlsBoundedHandler(engine, tlsWork);
    }

    @Override
    // Nothing more can be done for a connection that fails to close.
    @SuppressWarnings("FutureReturnValueIgnored")
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        super.channelRead(context, message);
        if (actualReadableBytes() > (MAX_BUFFERED_KIB << 10)) {
            context.fireExceptionCaught(new TlsException(
                    "it sent more than " + MAX_BUFFERED_KIB + " KiB while its TLS handshake waited", null));
            // A close by a later handler would go on reading for seconds, since its alert waits for the step too.
            context.close();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (actualReadableBytes() > 0
                && internalBuffer().hasArray()
                && context.channel().isActive()) {
            // Only a read lets a decoder replace its buffer.
            super.channelRead(context, Unpooled.EMPTY_BUFFER);
        }
        super.channelReadComplete(context);
    }

    /** Joins the bytes that remain with a read, and releases both. An empty read moves them to direct memory. */
    private static ByteBuf append(ByteBufAllocator allocator, ByteBuf rest, ByteBuf read) {
        boolean isLarge = read.readableBytes() >= LARGE_READ_BYTES;
        boolean leavesHeap = !read.isReadable() && rest.isReadable() && rest.hasArray();
        if (!isLarge && !leavesHeap) {
            return MERGE_CUMULATOR.cumulate(allocator, rest, read);
        }
        try {
            int size = rest.readableBytes() + read.readableBytes();
            ByteBuf joined = isLarge ? allocator.heapBuffer(size) : allocator.ioBuffer(size);
            joined.writeBytes(rest).writeBytes(read);
            rest.release();
            return joined;
        } finally {
            read.release();
        }
    }
}
