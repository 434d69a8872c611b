package io.balsa.raft.internal.client;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.platform.pools.ContextLoaders;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.DaemonThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Threads for the code of applications, which may block. A few threads are enough while they make progress. Each one that blocks is replaced
 * by another until its task ends. So tasks never wait for a thread that an application blocks, as they do in the common pool of the JDK. Idle
 * threads end. While no thread can start, tasks stay queued. Each runs with its submitter's context class loader.
 */
public final class ApplicationThreads implements Executor {
    /** Looks for tasks that wait behind blocked ones. It runs no code of applications. */
    static final ThreadTimer TIMER = new ThreadTimer("balsa-application-timer");

    private static final ApplicationThreads SHARED = new ApplicationThreads("balsa-application");

    private static final int FEW = 4;
    private static final int MOST = 1_024;
    private static final long IDLE_SECONDS = 2;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Tasks that run in their order may share data without a lock. So a task that is only slow must not count as blocked. */
    private static final long LOOK_AT_ONE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A thread that is still in the same task at this look is blocked. One look is not enough: it may follow a pause of the whole process. */
    private static final int LOOKS = 2;

    private final int few;
    private final long lookNanos;
    private final Pool pool;
    private final Runnable scheduleLook = this::scheduleLook;
    /** Whether the timer checks the queue. */
    private final AtomicBoolean isWatched = new AtomicBoolean();

    public ApplicationThreads(String name) {
        this(name, FEW);
    }

    /** @param few the number of threads that do not block. With one thread, tasks run in their order, one at a time */
    public ApplicationThreads(String name, int few) {
        this.few = few;
        lookNanos = few == 1 ? LOOK_AT_ONE_NANOS : LOOK_NANOS;
        pool = new Pool(name);
        FullHeap.prepare();
    }

    /** The threads of all parts that have none of their own. */
    public static ApplicationThreads shared() {
        return SHARED;
    }

    /**
     * Runs a task on the shared threads after a delay.
     *
     * @return cancels the task if it has not begun
     */
    public static Runnable schedule(Duration delay, Runnable task) {
        return TIMER.schedule(Durations.toNanos(delay), () -> SHARED.execute(task));
    }

    @Override
    public void execute(Runnable submitted) {
        Runnable task = null;
        try {
            task = ContextLoaders.carry(submitted);
            pool.execute(task);
        } catch (OutOfMemoryError | InternalError full) {
            // The queue may have failed after it took the task.
            pool.remove(task);
            FullHeap.outlast(full);
            pool.execute(ContextLoaders.carry(submitted));
        }
        watch();
    }

    /** Ends the threads after their tasks. Later tasks run on the calling thread. */
    public void close() {
        pool.shutdown();
    }

    /** Waits for the end after {@link #close}. Returns false if it did not come in time. */
    public boolean awaitEnd(long nanos) throws InterruptedException {
        return pool.awaitTermination(nanos, TimeUnit.NANOSECONDS);
    }

    private void watch() {
        if (!isWatched.get() && !pool.getQueue().isEmpty() && isWatched.compareAndSet(false, true)) {
            try {
                // A full heap may also kill the thread that was to take the task.
                FullHeap.retry(scheduleLook);
            } catch (OutOfMemoryError | InternalError noThread) {
                // The next task tries again.
                isWatched.set(false);
            }
        }
    }

    private void look() {
        if (pool.getQueue().isEmpty()) {
            isWatched.set(false);
            // A task may have come since the last check, so check again.
            watch();
            return;
        }
        try {
            pool.look();
        } catch (OutOfMemoryError | InternalError noThread) {
            // The next look tries again.
        }
        scheduleLook();
    }

    private void scheduleLook() {
        TIMER.schedule(lookNanos, this::look);
    }

    /** Has a few threads more than are blocked. */
    private final class Pool extends QueuingPool {
        /** How often the timer has seen each busy thread in its present task. Guarded by itself. */
        private final Map<Thread, Integer> looks = new HashMap<>();

        Pool(String name) {
            super(
                    few,
                    Duration.ofSeconds(IDLE_SECONDS),
                    new LinkedBlockingQueue<>(),
                    task -> ContextLoaders.neutral(DaemonThreads.create(name, task)));
            setRejectedExecutionHandler((task, ended) -> task.run());
        }

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
            try {
                synchronized (looks) {
                    looks.put(thread, 0);
                }
            } catch (OutOfMemoryError full) {
                // The pool would drop the task.
                FullHeap.outlast(full);
                beforeExecute(thread, task);
            }
        }

        /** If the thread was replaced, one of the two ends before it takes another task. */
        @Override
        protected void afterExecute(Runnable task, Throwable failure) {
            synchronized (looks) {
                if (looks.remove(Thread.currentThread()) >= LOOKS) {
                    resize();
                }
            }
        }

        void look() {
            synchronized (looks) {
                looks.replaceAll((thread, count) -> count + 1);
                resize();
            }
            addThreads();
        }

        private void resize() {
            long blocked =
                    looks.values().stream().filter(count -> count >= LOOKS).count();
            int size = (int) Math.min(MOST, few + blocked);
            if (size > getMaximumPoolSize()) {
                setMaximumPoolSize(size);
                setCorePoolSize(size);
            } else if (size < getMaximumPoolSize()) {
                setCorePoolSize(size);
                setMaximumPoolSize(size);
            }
        }
    }
}
