package io.balsa.server.http;

import io.balsa.raft.tls.TlsContext;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLEngine;

/** Begins TLS on a connection of the port. Answers a request in plain text with the way out, in plain text. */
// The connection is closed after the answer, also if that fails.
@SuppressWarnings("FutureReturnValueIgnored")
final class TlsGreeting extends ChannelInboundHandlerAdapter {
    /** The type of the first record of TLS. No method of HTTP begins with it. */
    private static final int TLS_HANDSHAKE = 0x16;

    private static final String PLAIN_TEXT = "this port takes only TLS: begin the address with https://\n";

    private final TlsContext tls;
    private boolean isRefused;

    TlsGreeting(TlsContext tls) {
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf first = (ByteBuf) message;
        if (isRefused || !first.isReadable()) {
            ReferenceCountUtil.release(message);
        } else if (first.getUnsignedByte(first.readerIndex()) == TLS_HANDSHAKE) {
            context.pipeline().addAfter(context.name(), null, handler());
            context.fireChannelRead(message);
            context.pipeline().remove(this);
        } else {
            isRefused = true;
            ReferenceCountUtil.release(message);
            String answer = "HTTP/1.1 400 Bad Request\r\nDate: " + Responses.date()
                    + "\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: " + PLAIN_TEXT.length()
                    + "\r\nConnection: close\r\n\r\n" + PLAIN_TEXT;
            context.writeAndFlush(Unpooled.copiedBuffer(answer, StandardCharsets.US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
        }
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
