package io.balsa.raft.internal.platform.pools;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The JDK's pool, whose tasks stay queued while no thread can start. Only {@link Urgent} ones run meanwhile. */
public class QueuingPool extends ThreadPoolExecutor {
    private final PoolThreads threads;

    /**
     * Starts no thread yet.
     *
     * @param size the most threads at once
     * @param idle after this time without a task, a thread exits
     */
    @SuppressWarnings("this-escape") // PoolThreads uses the pool only after the first task.
    public QueuingPool(int size, Duration idle, BlockingQueue<Runnable> queue, ThreadFactory factory) {
        super(size, size, idle.toNanos(), TimeUnit.NANOSECONDS, queue);
        threads = new PoolThreads(this, factory, () -> ThreadShortage.runUrgent(queue));
        setThreadFactory(threads);
        allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        if (isShutdown() || !getQueue().offer(task) || (isShutdown() && remove(task))) {
            getRejectedExecutionHandler().rejectedExecution(task, this);
            return;
        }
        try {
            threads.add(1);
        } catch (OutOfMemoryError | InternalError notRetried) {
            // Otherwise a thread has taken the task.
            if (remove(task)) {
                throw notRetried;
            }
        }
    }

    /** Adds threads for the queued tasks, after the pool's size was raised. */
    protected final void addThreads() {
        threads.add(getQueue().size());
    }
}
