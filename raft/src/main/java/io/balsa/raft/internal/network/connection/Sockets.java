package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.base.logging.Log;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Chooses how event loops wait for the network. A node uses epoll where the application has Netty's library for it, {@code
 * netty-transport-native-epoll}. The JDK's own way takes three more system calls each time that another thread wakes the loop. Clients always use
 * the JDK's, which starts sooner. The {@linkplain BundledEpoll copy in balsa.jar} also needs native access.
 */
public final class Sockets {
    private static final Log LOG = Log.of(Sockets.class);

    /** Before the reason in an error of the library: the function that failed, and the number of the error. */
    private static final Pattern FUNCTION = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

    private Sockets() {}

    /** Creates the event loops of a client, of the only class that exists both in Netty 4.1, which Spring Boot 3 uses, and in Netty 4.2. */
    @SuppressWarnings("deprecation")
    static EventLoopGroup newLoops(int count, ThreadFactory threads) {
        NetworkLibraries.useNetty();
        return new NioEventLoopGroup(count, threads);
    }

    /**
     * Creates the event loops of a node.
     *
     * @param runsCallbacks whether there is a single {@link CallbackLoop}, where Netty allows that, instead of Netty's own loops
     */
    @SuppressWarnings("deprecation")
    static EventLoopGroup newLoopsOfNode(int count, ThreadFactory threads, boolean runsCallbacks) {
        NetworkLibraries.useNettyOfNode();
        try {
            if (BundledEpoll.wouldWarn()) {
                LOG.debug("this node does not use the jar's library for epoll, since native access is not enabled");
            } else if (Epoll.isAvailable()) {
                return newLoop(
                        runsCallbacks,
                        () -> CallbackLoop.withEpoll(threads),
                        () -> new EpollEventLoopGroup(count, threads));
            } else if (PlatformDependent.normalizedOs().equals("linux")) {
                LOG.info(
                        "this node waits for the network in the slower way, since Netty's library for epoll can't be loaded: {}",
                        rootOf(Epoll.unavailabilityCause()));
            }
        } catch (LinkageError absent) {
            LOG.debug("Netty's library for epoll is absent, or of another version than its other jars", absent);
        }
        return newLoop(runsCallbacks, () -> CallbackLoop.withNio(threads), () -> new NioEventLoopGroup(count, threads));
    }

    /** Netty 4.1 has no loop whose thread can be replaced. */
    private static EventLoopGroup newLoop(
            boolean runsCallbacks, Supplier<EventLoopGroup> replaceable, Supplier<EventLoopGroup> plain) {
        if (!runsCallbacks) {
            return plain.get();
        }
        try {
            return replaceable.get();
        } catch (LinkageError isNetty41) {
            return plain.get();
        }
    }

    private static String rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root);
    }

    static Class<? extends SocketChannel> clientsOf(EventLoop loop) {
        return usesEpoll(loop.parent()) ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    static Class<? extends ServerSocketChannel> serversOf(EventLoopGroup loops) {
        return usesEpoll(loops) ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** The application may not have the other class. */
    @SuppressWarnings("deprecation")
    private static boolean usesEpoll(EventLoopGroup loops) {
        return !(loops instanceof NioEventLoopGroup);
    }

    /**
     * Lets the kernel keep only so many bytes that it can't send yet, where epoll is used. Otherwise it keeps megabytes for each client that
     * does not read, and hides the progress of one that reads slowly. The bytes in flight are not limited.
     */
    public static void limitUnsent(Channel channel, long bytes) {
        if (channel instanceof SocketChannel && !(channel instanceof NioSocketChannel)) {
            try {
                channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, bytes);
            } catch (ChannelException unsupported) {
                LOG.debug("the kernel does not limit the unsent bytes of a connection", unsupported);
            }
        }
    }

    /** The reason of a failure, as the JDK would say it. */
    public static String reasonOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.toString() : FUNCTION.matcher(message).replaceFirst("");
    }
}
