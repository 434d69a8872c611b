package io.balsa.backends.internal.base;

import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.internal.port.SystemClock;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The {@link Loop} with a real thread. It ends when it is idle, and another one takes the next task. */
public final class LoopThread implements Loop {
    private static final long IDLE_SECONDS = 2;

    private final ScheduledThreadPoolExecutor thread;

    public LoopThread(String name) {
        thread = new SchedulingPool(name, true);
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        thread.setRemoveOnCancelPolicy(true);
        thread.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    @Override
    public long nanoTime() {
        return SystemClock.INSTANCE.nanoTime();
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        return SystemClock.INSTANCE.elapsedNanos(earlierNanos, laterNanos);
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        var scheduled = thread.schedule(task, Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
