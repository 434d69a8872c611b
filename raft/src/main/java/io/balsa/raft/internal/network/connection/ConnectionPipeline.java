package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.wire.FrameDecoder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Adds the handlers to every connection between Balsa's servers and clients, at the end that accepts it and at the end that opens it.
 *
 * <p>{@link Tls} comes first, if it is used. {@link IdleCheck} reports a silent connection, {@link FrameDecoder} splits the bytes into frames, and the handshake replaces itself
 * by the handler for the frames that follow.
 */
public final class ConnectionPipeline {
    private ConnectionPipeline() {}

    /**
     * The handlers of a connection that this process accepts.
     *
     * @param port what the port demands of certificates
     * @param idleTimeoutMillis the other side must send something in each period of this length
     * @param tlsWork computes the keys and checks the certificates
     */
    public static void ofListener(
            Channel channel,
            Tls tls,
            TlsPort port,
            long idleTimeoutMillis,
            HandshakeAcceptor handshake,
            Executor tlsWork) {
        tls.addToListener(channel.pipeline(), port, handshake, tlsWork);
        add(channel.pipeline(), idleTimeoutMillis, handshake);
    }

    /**
     * The handlers of a connection that this process opens.
     *
     * @param host the host that the certificate of the other side must name
     * @param idleTimeoutMillis the other side must send something in each period of this length
     */
    public static void ofDialer(
            Channel channel, Tls tls, String host, long idleTimeoutMillis, HandshakeDialer handshake) {
        tls.addToDialer(channel.pipeline(), host);
        if (tls.defersDialingTls()) {
            handshake.announceAcceptTls();
        }
        add(channel.pipeline(), idleTimeoutMillis, handshake);
    }

    private static void add(ChannelPipeline pipeline, long idleTimeoutMillis, ChannelHandler handshake) {
        pipeline.addLast(new IdleCheck(idleTimeoutMillis))
                .addLast(new FrameDecoder())
                .addLast(handshake);
    }

    /**
     * Moves an accepted connection to another event loop, while the other side waits for the reply to its handshake.
     *
     * @return completes on that loop; never if the connection closes meanwhile
     */
    // A connection that can't be moved is closed.
    @SuppressWarnings("FutureReturnValueIgnored")
    public static CompletableFuture<Void> move(Channel channel, EventLoop loop, long idleTimeoutMillis) {
        CompletableFuture<Void> moved = new CompletableFuture<>();
        ChannelPipeline pipeline = channel.pipeline();
        // Its timer belongs to the old loop.
        pipeline.remove(IdleCheck.class);
        // Netty deregisters in a later task, so the handlers have returned from the current read by then.
        channel.deregister().addListener(left -> loop.register(channel).addListener(arrived -> {
            if (arrived.isSuccess() && channel.isActive()) {
                pipeline.addBefore(pipeline.context(FrameDecoder.class).name(), null, new IdleCheck(idleTimeoutMillis));
                moved.complete(null);
            } else {
                channel.close();
            }
        }));
        return moved;
    }

    /**
     * From now on, only whole frames count as a sign of life. A client that sends single bytes can't keep its connection open then. Between servers every byte counts, since a large frame may take longer than the timeout.
     */
    public static void countOnlyFrames(Channel channel, long idleTimeoutMillis) {
        ChannelPipeline pipeline = channel.pipeline();
        if (pipeline.get(IdleCheck.class) != null) {
            pipeline.remove(IdleCheck.class);
            pipeline.addAfter(pipeline.context(FrameDecoder.class).name(), null, new IdleCheck(idleTimeoutMillis));
        }
    }
}
