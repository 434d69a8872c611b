package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.port.TaskLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import java.util.concurrent.TimeUnit;

/** Runs tasks on an event loop, between its reads and writes. */
// Either a scheduled task runs, or the event loop has ended.
@SuppressWarnings("FutureReturnValueIgnored")
final class NettyTaskLoop implements TaskLoop {
    private final SingleThreadEventLoop loop;

    NettyTaskLoop(EventLoop loop) {
        this.loop = (SingleThreadEventLoop) loop;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void beforeNextLook(Runnable task) {
        loop.executeAfterEventLoopIteration(task);
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean isCurrent() {
        return loop.inEventLoop();
    }
}
