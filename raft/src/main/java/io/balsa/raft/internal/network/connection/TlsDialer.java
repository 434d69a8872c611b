package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.network.wire.Frames;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.channels.ClosedChannelException;

/**
 * Explains to the next handlers why TLS failed, at the end that opens the connection. It stays until the first answer of the server: by TLS
 * 1.3, a server refuses a certificate only after the client has finished its handshake.
 */
final class TlsDialer extends ChannelInboundHandlerAdapter {
    private static final String NEEDS_CERTIFICATE =
            "it takes only clients with a certificate: set one and its key (balsa: --tls-certificate and --tls-key)";

    private final TlsContext tls;
    private final SslHandler handler;

    TlsDialer(TlsContext tls, SslHandler handler) {
        this.tls = tls;
        this.handler = handler;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.pipeline().remove(this);
        context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent end && !end.isSuccess()) {
            fail(context, end.cause());
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        fail(context, failure);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(context, new ClosedChannelException());
        context.fireChannelInactive();
    }

    private void fail(ChannelHandlerContext context, Throwable failure) {
        context.fireExceptionCaught(new TlsException(Frames.printableText(explain(failure)), failure));
    }

    private String explain(Throwable failure) {
        if (TlsFailure.ofCertificate(failure).isPresent()) {
            return TlsFailure.ofCertificate(failure).get();
        } else if (TlsFailure.isPlainText(failure)) {
            return "it takes no TLS: add " + setting() + " to its configuration, or connect without TLS";
        } else if (TlsFailure.isRefusal(failure)) {
            return tls.ownCertificate()
                    .map(own -> "it refuses " + own + "; its log says why")
                    .orElseGet(this::needsCertificate);
        } else if (TlsFailure.isOfTls(failure)) {
            return "TLS failed: " + TlsFailure.messageOf(failure);
        } else if (handler.handshakeFuture().isSuccess()) {
            // The alert of a refusal may be lost when the server closes the connection.
            return tls.ownCertificate()
                    .map(own -> "it closed the connection; perhaps it refuses " + own + ": see its log")
                    .orElseGet(this::needsCertificate);
        }
        return "it closed the connection during the handshake of TLS; does its configuration have " + setting() + "?";
    }

    private String needsCertificate() {
        return tls.options().isClusterKey()
                ? "it takes only clients with a certificate, which the public part of a key lacks: use a"
                        + " file from balsa key client"
                : NEEDS_CERTIFICATE;
    }

    private String setting() {
        return tls.options().isClusterKey() ? "the cluster key" : "the section tls";
    }
}
