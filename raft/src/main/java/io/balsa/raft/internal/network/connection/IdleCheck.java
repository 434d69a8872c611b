package io.balsa.raft.internal.network.connection;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Fires {@link #SILENT} when nothing was read for the idle timeout, and again while this lasts. Each message sets a flag, and a timer
 * checks the flag four times in each timeout. A long pause of this process counts as one check, so it does not close connections whose
 * messages only wait to be read.
 */
public final class IdleCheck extends ChannelInboundHandlerAdapter {
    /** The event for the handlers behind this one. */
    public static final Object SILENT = new Object() {
        @Override
        public String toString() {
            return "IdleCheck.SILENT";
        }
    };

    private static final int CHECKS = 4;

    private final long pauseNanos;
    private boolean heard;
    private int silentChecks;
    private ScheduledFuture<?> nextCheck;

    /** @param idleTimeoutMillis the event comes after this time, at most a quarter later */
    IdleCheck(long idleTimeoutMillis) {
        pauseNanos = Math.max(1, TimeUnit.MILLISECONDS.toNanos(idleTimeoutMillis) / CHECKS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        scheduleCheck(context);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        nextCheck.cancel(false);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        heard = true;
        context.fireChannelRead(message);
    }

    private void scheduleCheck(ChannelHandlerContext context) {
        nextCheck = context.executor().schedule(() -> check(context), pauseNanos, TimeUnit.NANOSECONDS);
    }

    private void check(ChannelHandlerContext context) {
        silentChecks = heard ? 0 : silentChecks + 1;
        heard = false;
        scheduleCheck(context);
        if (silentChecks >= CHECKS) {
            context.fireUserEventTriggered(SILENT);
        }
    }
}
