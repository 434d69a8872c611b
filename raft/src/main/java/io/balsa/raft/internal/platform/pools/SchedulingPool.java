package io.balsa.raft.internal.platform.pools;

import io.balsa.raft.internal.port.DaemonThreads;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The JDK's scheduler with one daemon thread, whose tasks stay queued while that thread can't start. */
public final class SchedulingPool extends ScheduledThreadPoolExecutor {
    private final PoolThreads threads;

    /** For tasks that may block. */
    public SchedulingPool(String threadName) {
        this(threadName, false);
    }

    /** @param isUrgent whether all tasks are {@link Urgent}, and so run on time without the thread */
    public SchedulingPool(String threadName, boolean isUrgent) {
        super(1);
        threads = new PoolThreads(this, DaemonThreads.named(threadName), isUrgent ? this::runDue : () -> {});
        setThreadFactory(threads);
    }

    /** Stops at the tasks that were queued before, so that one which repeats itself can't keep the standby thread. */
    private void runDue() {
        for (int left = getQueue().size(); left > 0 && threads.isEmpty(); left--) {
            Runnable due = getQueue().poll();
            if (due == null) {
                return;
            }
            due.run();
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return withThread(super.schedule(task, delay, unit));
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return withThread(super.schedule(task, delay, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return withThread(super.scheduleAtFixedRate(task, first, period, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return withThread(super.scheduleWithFixedDelay(task, first, delay, unit));
    }

    private <V> ScheduledFuture<V> withThread(ScheduledFuture<V> scheduled) {
        threads.add(1);
        return scheduled;
    }
}
