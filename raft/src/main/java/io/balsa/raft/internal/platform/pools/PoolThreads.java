package io.balsa.raft.internal.platform.pools;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts the threads of a pool through {@link ThreadShortage}. The pool's own attempts get no thread from this factory,
 * since one that fails may drop the task, or leave it in a queue that no thread reads. Thread-safe.
 */
final class PoolThreads implements ThreadFactory {
    private final ThreadPoolExecutor pool;
    private final ThreadFactory threads;
    private final Runnable meanwhile;
    private final Runnable start = this::start;

    /** A thread checks the queue after it has left this count, so a task that finds the count full is not forgotten. */
    private final AtomicInteger alive = new AtomicInteger();

    /** Whether {@link ThreadShortage} has a start to run. Guarded by this. */
    private boolean isStarting;

    /** How many threads that start may add. Guarded by this. */
    private int wanted;

    /** @param meanwhile see {@link ThreadShortage#start(Runnable, Runnable)} */
    PoolThreads(ThreadPoolExecutor pool, ThreadFactory threads, Runnable meanwhile) {
        this.pool = pool;
        this.threads = threads;
        this.meanwhile = meanwhile;
    }

    @Override
    public Thread newThread(Runnable worker) {
        return Thread.holdsLock(this) ? threads.newThread(() -> work(worker)) : null;
    }

    private void work(Runnable worker) {
        try {
            worker.run();
        } finally {
            alive.decrementAndGet();
            add(1);
        }
    }

    /** Adds threads up to the pool's size, unless its queue is empty. Call this after each task that is queued. */
    void add(int count) {
        if (alive.get() >= pool.getCorePoolSize() || pool.getQueue().isEmpty()) {
            return;
        }
        synchronized (this) {
            wanted = Math.min(wanted + count, pool.getCorePoolSize());
            if (isStarting) {
                return;
            }
            isStarting = true;
            try {
                ThreadShortage.start(start, meanwhile);
            } catch (RuntimeException | Error notRetried) {
                isStarting = false;
                throw notRetried;
            }
        }
    }

    private synchronized void start() {
        while (wanted > 0 && !pool.getQueue().isEmpty() && pool.prestartCoreThread()) {
            wanted--;
            alive.incrementAndGet();
        }
        wanted = 0;
        isStarting = false;
    }

    /** Whether the pool has no thread. Only the standby thread changes that while a start is delayed. */
    boolean isEmpty() {
        return pool.getPoolSize() == 0;
    }
}
