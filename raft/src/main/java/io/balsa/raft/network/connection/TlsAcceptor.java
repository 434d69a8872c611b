package io.balsa.raft.network.connection;

import io.balsa.raft.network.wire.Frames;
import io.balsa.raft.tls.TlsContext;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

/**
 * Remembers the certificate of the other side, at the end that accepts the connection, or explains to the next handlers why TLS failed. It
 * stays until TLS has begun.
 */
final class TlsAcceptor extends ChannelInboundHandlerAdapter {
    private final TlsContext tls;

    TlsAcceptor(TlsContext tls) {
        this.tls = tls;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent end)) {
            context.fireUserEventTriggered(event);
        } else if (end.isSuccess()) {
            tls.certificateOf(context.pipeline().get(SslHandler.class).engine().getSession())
                    .ifPresent(shown -> context.channel()
                            .attr(HandshakeAcceptor.CERTIFICATE)
                            .set(shown));
            context.pipeline().remove(this);
        } else {
            exceptionCaught(context, end.cause());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        context.fireExceptionCaught(
                TlsFailure.isOfTls(failure)
                        ? new TlsException(Frames.printableText(explain(failure)), failure)
                        : failure);
    }

    private String explain(Throwable failure) {
        if (TlsFailure.ofCertificate(failure).isPresent()) {
            return TlsFailure.ofCertificate(failure).get();
        } else if (TlsFailure.isRefusal(failure)) {
            return "it refuses " + tls.ownCertificate().orElse("the certificate of this node")
                    + "; its log or error says why";
        }
        if (TlsFailure.isPlainText(failure)) {
            // The message of Netty has all the bytes.
            return "it sent bytes that are not TLS";
        }
        return TlsFailure.isWithoutCertificate(failure)
                ? "it has no certificate, which this port demands"
                : "TLS failed: " + TlsFailure.messageOf(failure);
    }
}
