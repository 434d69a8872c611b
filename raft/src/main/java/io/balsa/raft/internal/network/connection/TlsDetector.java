package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.tls.TlsContext;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.AttributeKey;
import java.util.concurrent.Executor;

/**
 * Begins TLS at the end that accepts the connection. The first byte tells TLS from plain text. Plain text is refused in plain text, so that
 * the other side learns the way out. A node that is moving to TLS accepts both.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {
    /** The object that has accepted a connection by TLS. A connection in plain text has none. */
    static final AttributeKey<Tls> ACCEPTED_BY = AttributeKey.valueOf(Tls.class, "acceptedBy");

    /** The type of the first record of TLS. Plain text begins with 0, the first byte of a frame's length. */
    private static final int TLS_HANDSHAKE = 0x16;

    private final Tls tls;
    private final boolean onlyNodes;
    private final String wayOut;
    private final HandshakeAcceptor handshake;
    private final Executor tlsWork;

    TlsDetector(Tls tls, boolean onlyNodes, String wayOut, HandshakeAcceptor handshake, Executor tlsWork) {
        this.tls = tls;
        this.onlyNodes = onlyNodes;
        this.wayOut = wayOut;
        this.handshake = handshake;
        this.tlsWork = tlsWork;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf first = (ByteBuf) message;
        if (!first.isReadable()) {
            first.release();
            return;
        }
        ChannelPipeline pipeline = context.pipeline();
        if (first.getUnsignedByte(first.readerIndex()) == TLS_HANDSHAKE) {
            TlsContext files = tls.context().orElseThrow();
            context.channel().attr(ACCEPTED_BY).set(tls);
            pipeline.addAfter(context.name(), null, new TlsAcceptor(files, onlyNodes));
            pipeline.addAfter(context.name(), null, TlsBoundedHandler.of(files.accepting(onlyNodes), tlsWork));
        } else if (!tls.acceptsPlainText()) {
            handshake.refuseAll(wayOut);
        }
        context.fireChannelRead(first);
        pipeline.remove(this);
    }
}
