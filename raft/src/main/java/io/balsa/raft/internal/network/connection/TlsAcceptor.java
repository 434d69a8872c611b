package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.tls.PeerCertificate;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.network.wire.Frames;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Remembers the certificate of the other side, at the end that accepts the connection, or explains to the next handlers why TLS failed. It
 * stays until TLS has begun.
 */
final class TlsAcceptor extends ChannelInboundHandlerAdapter {
    private final TlsContext tls;
    private final boolean onlyNodes;

    TlsAcceptor(TlsContext tls, boolean onlyNodes) {
        this.tls = tls;
        this.onlyNodes = onlyNodes;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent end)) {
            context.fireUserEventTriggered(event);
        } else if (end.isSuccess()) {
            begin(context, context.pipeline().get(SslHandler.class).engine().getSession());
        } else {
            exceptionCaught(context, end.cause());
        }
    }

    private void begin(ChannelHandlerContext context, SSLSession session) {
        Optional<PeerCertificate> shown = tls.certificateOf(session);
        try {
            if (shown.isPresent()) {
                context.channel().attr(HandshakeAcceptor.CERTIFICATE).set(shown.get());
            } else {
                tls.checkResumed(session, onlyNodes);
            }
            context.pipeline().remove(this);
        } catch (SSLException invalid) {
            exceptionCaught(context, invalid);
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
