package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.NettyVersions;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Finds out whether jars of Netty in different versions work together, by an echo over a loopback connection. Some
 * mixtures do. Others fail inside Netty at the first turn of an event loop or the first write, which would look like a
 * network failure. Thread-safe.
 */
final class NettyTrial {
    private static final long TIMEOUT_SECONDS = 10;

    /** Threads that race only repeat the trial. */
    private volatile boolean hasPassed;

    /**
     * Does nothing if the jars have one version, or have passed before. A failure that may be the machine's, such as a
     * timeout or a lack of sockets, is no evidence against them.
     *
     * @param first creates the first handler of the connection
     * @throws IllegalStateException with the versions, and what to declare
     */
    void run(Supplier<ChannelHandler> first) {
        if (!hasPassed && NettyVersions.areMixed()) {
            ClassUnloading.prepare();
            NettyVersions.require("Balsa", () -> {
                new Exchange().run(first);
                return null;
            });
        }
        hasPassed = true;
    }

    private static final class Exchange {
        private final CountDownLatch done = new CountDownLatch(1);

        @SuppressWarnings("deprecation")
        private final EventLoopGroup loops = new NioEventLoopGroup(1, DaemonThreads.named("balsa-netty-trial"));

        private volatile LinkageError evidence;

        void run(Supplier<ChannelHandler> first) {
            boolean hasDied = false;
            try {
                // On the loop, since Netty leaves thread-local values on each thread that calls it.
                watch(loops.submit(() -> listen(first)));
                boolean unused = done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                hasDied = loops.isShuttingDown();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                loops.shutdownGracefully(0, 0, TimeUnit.SECONDS)
                        .awaitUninterruptibly(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
            LinkageError found = evidence;
            if (found != null || hasDied) {
                String failure = found == null ? "its event loop dies" : found.toString();
                throw new IllegalStateException(NettyVersions.advice("Balsa", failure), found);
            }
        }

        private void listen(Supplier<ChannelHandler> first) {
            ChannelFuture bound = new ServerBootstrap()
                    .group(loops)
                    .channel(NioServerSocketChannel.class)
                    .childHandler(new Echo())
                    .bind(InetAddress.getLoopbackAddress(), 0);
            watch(bound);
            var unused = bound.addListener(result -> {
                if (result.isSuccess()) {
                    watch(loops.submit(() -> connect(bound, first.get())));
                }
            });
        }

        private void connect(ChannelFuture bound, ChannelHandler first) {
            ChannelFuture connected = new Bootstrap()
                    .group(loops)
                    .channel(NioSocketChannel.class)
                    .handler(first)
                    .connect(bound.channel().localAddress());
            connected.channel().pipeline().addLast(new Sender());
            watch(connected);
        }

        private void watch(Future<?> step) {
            var unused = step.addListener(result -> {
                if (!result.isSuccess()) {
                    fail(result.cause());
                }
            });
        }

        private void fail(Throwable failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof LinkageError error) {
                    evidence = error;
                }
            }
            done.countDown();
        }

        private final class Echo extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                watch(context.writeAndFlush(bytes));
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
                fail(failure);
            }
        }

        private final class Sender extends SimpleChannelInboundHandler<ByteBuf> {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                watch(context.writeAndFlush(context.alloc().ioBuffer().writeByte(0)));
            }

            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf echo) {
                done.countDown();
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
                fail(failure);
            }
        }
    }
}
