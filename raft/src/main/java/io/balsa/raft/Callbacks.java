package io.balsa.raft;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The default threads for listeners and for continuations of futures in an application. If such code waits for another
 * future, the pool starts a further thread. All threads are daemons, and idle ones end.
 *
 * <p>The answers to many commands arrive together, so a thread takes one after the other from a common queue. That costs less than a task of
 * the pool for each. Before a thread runs code that may block, it sees to it that another one comes for the rest of the queue.
 */
final class Callbacks implements Executor {
    private static final int LEAST_THREADS = 4;

    private final ExecutorService pool;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    /** Whether the pool has a task that has not begun, and will look into the queue. */
    private final AtomicBoolean isExpected = new AtomicBoolean();

    /** @param pool is closed with this object */
    Callbacks(ExecutorService pool) {
        this.pool = pool;
    }

    /** @param owner a part of the threads' names */
    Callbacks(String owner) {
        // In a packaged application, the class loader of the system does not have the application's classes.
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        AtomicInteger number = new AtomicInteger();
        pool = new ForkJoinPool(
                Math.max(LEAST_THREADS, Runtime.getRuntime().availableProcessors()),
                threads -> {
                    ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(threads);
                    thread.setName("balsa-callbacks-" + owner + "-" + number.getAndIncrement());
                    thread.setContextClassLoader(classes);
                    return thread;
                },
                null,
                true);
    }

    @Override
    public void execute(Runnable task) {
        if (pool.isShutdown()) {
            throw new RejectedExecutionException("the node was closed");
        }
        queue.add(task);
        expectThread();
    }

    private void expectThread() {
        if (isExpected.get() || !isExpected.compareAndSet(false, true)) {
            return;
        }
        try {
            pool.execute(this::work);
        } catch (RejectedExecutionException | OutOfMemoryError | InternalError unable) {
            // The pool has just ended, or the system has no thread to spare.
            isExpected.set(false);
            for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
                task.run();
            }
        }
    }

    private void work() {
        // First, so that a task which this thread does not see any more gets another one.
        isExpected.set(false);
        for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
            if (!queue.isEmpty()) {
                expectThread();
            }
            task.run();
        }
    }

    /** Takes no more tasks. The threads end after those that it has. */
    void close() {
        pool.shutdown();
    }
}
