package io.balsa.raft.internal.network.connection;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/**
 * Runs TLS on a connection, and closes it if it buffers too much. While a step of a handshake or a renegotiation waits
 * for another thread, Netty goes on reading, and buffers all that arrives. Pausing the reads would not help, since
 * {@link SslHandler} asks for more until the handshake ends.
 */
final class TlsBoundedHandler extends SslHandler {
    /**
     * Without a waiting step, less than one record of about 16 KiB remains after a read. With one, a client has at most
     * sent the rest of its TLS handshake, and a Hello of 4 KiB.
     */
    private static final int MAX_BUFFERED_KIB = 64;

    private TlsBoundedHandler(SSLEngine engine, Executor tlsWork) {
        super(engine, tlsWork);
        // The time limit of Balsa's handshake covers that of TLS.
        setHandshakeTimeoutMillis(0);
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
}
