package io.balsa.raft.internal.network.connection;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.base.libraries.RequiredLibrary;
import io.balsa.raft.internal.network.proto.Hello;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SingleThreadEventLoop;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Uses the newest features of Netty and Protobuf that connections need. A version that lacks one then fails the start,
 * and not each connection. {@code LibrariesIT} links all other references against the versions that pass.
 */
public final class NetworkLibraries {
    private static final NettyTrial TRIAL = new NettyTrial();

    private NetworkLibraries() {}

    /** Throws an {@link IllegalStateException} that names the dependency to declare. */
    public static void requireProtobuf() {
        RequiredLibrary.PROTOBUF.require(() -> Messages.use());
    }

    /** Like {@link #requireProtobuf}, and also rejects jars of Netty that don't work together. */
    static void require() {
        requireProtobuf();
        TRIAL.run(() -> new ChannelInboundHandlerAdapter());
    }

    /** Throws a {@link LinkageError} if Netty is too old for any connection. */
    static void useNetty() {
        Unpooled.buffer(1).release();
        Function<ByteBuf, byte[]> unused = ByteBufUtil::getBytes;
    }

    /** Like {@link #useNetty}, for the thread of a node. */
    static void useNettyOfNode() {
        useNetty();
        BiConsumer<SingleThreadEventLoop, Runnable> unused = SingleThreadEventLoop::executeAfterEventLoopIteration;
    }

    /** A class of its own, since the JVM may already fail to verify it. */
    private static final class Messages {
        static void use() {
            try {
                Hello unused = Hello.parseFrom(
                        Hello.newBuilder().addLineageMarks(1).build().toByteArray());
            } catch (InvalidProtocolBufferException impossible) {
                throw new AssertionError(impossible);
            }
        }
    }
}
