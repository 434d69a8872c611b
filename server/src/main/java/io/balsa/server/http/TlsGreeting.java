package io.balsa.server.http;

import io.balsa.raft.internal.network.tls.TlsContext;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/** Begins TLS on a connection of the port, if its client does. The {@link PortPolicy} limits the others. */
final class TlsGreeting extends ChannelInboundHandlerAdapter {
    /** The type of the first record of TLS. No method of HTTP begins with it. */
    private static final int TLS_HANDSHAKE = 0x16;

    private final TlsContext tls;

    TlsGreeting(TlsContext tls) {
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf first = (ByteBuf) message;
        if (!first.isReadable()) {
            first.release();
            return;
        }
        if (first.getUnsignedByte(first.readerIndex()) == TLS_HANDSHAKE) {
            context.pipeline().addAfter(context.name(), null, handler());
        }
        context.fireChannelRead(message);
        context.pipeline().remove(this);
    }

    private SslHandler handler() {
        SSLEngine engine = tls.accepting(false);
        // Probes and browsers have none. The port decides what a client without a certificate may do.
        engine.setWantClientAuth(true);
        SslHandler handler = new SslHandler(engine);
        // The time limit for the first request covers the handshake.
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }
}
