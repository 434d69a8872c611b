package io.balsa.raft.internal.group.workers;

import io.balsa.raft.internal.base.heap.CoalescedTask;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * The default threads for listeners and for continuations of futures in an application. If such code waits for another
 * future, the pool starts a further thread at once. It can't see other waits, so spare threads help while all of its own are busy.
 * All threads are daemons, and idle ones end.
 *
 * <p>The answers to many commands arrive together, so a thread takes one after the other from a common queue. That costs less than a task of
 * the pool for each. Before a thread runs code that may block, it sees to it that another one comes for the rest of the queue.
 *
 * <p>Tasks as quick as most results of reads only get slower on several threads. While they stream through, the thread
 * that comes for the rest stands by, and joins in as soon as it sees the stream slow down.
 */
public final class WorkerPool implements Executor {
    static final int THREADS = Math.max(4, Runtime.getRuntime().availableProcessors());

    /** Fewer tasks than this are no stream, and a slower stream gains from more threads. */
    private static final int MIN_STREAM_TASKS = 8;

    private static final long MAX_NANOS_PER_TASK = 4_000;
    private static final long STANDBY_NANOS = 50_000;

    private final Executor pool;
    private final Runnable shutdown;
    private volatile boolean isClosed;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final int parallelism;
    private final AtomicInteger working = new AtomicInteger();
    private final AtomicBoolean hasStandby = new AtomicBoolean();

    /** Counts the tasks that have begun. Threads that work together may lose some, which only ends a standby. */
    private final AtomicInteger begun = new AtomicInteger();

    /** That count when a thread last came for work. */
    private volatile int begunAtArrival;

    /** When it came. */
    private volatile long arrivalNanos;

    private final CoalescedTask worker;
    private final CoalescedTask spare;

    /** In a packaged application, the system class loader does not have the application's classes. */
    private final ClassLoader classes = Thread.currentThread().getContextClassLoader();

    /** @param pool has no limit of threads; it is closed with this object */
    WorkerPool(ExecutorService pool) {
        this(pool, pool::shutdown, Integer.MAX_VALUE, pool);
    }

    /** @param owner a part of the threads' names */
    public WorkerPool(String owner) {
        this(owner, new CallbackPool(owner, THREADS));
    }

    private WorkerPool(String owner, CallbackPool pool) {
        this(pool, pool::shutdown, THREADS, new ApplicationThreads("balsa-callbacks-" + owner + "-spare"));
    }

    private WorkerPool(Executor pool, Runnable shutdown, int parallelism, Executor spares) {
        this.shutdown = shutdown;
        this.pool = pool;
        this.parallelism = parallelism;
        this.worker = new CoalescedTask(this::submit, this::work);
        this.spare = new CoalescedTask(spares, this::help);
    }

    private void submit(Runnable work) {
        try {
            pool.execute(work);
        } catch (OutOfMemoryError | InternalError noThread) {
            ThreadShortage.start(() -> resubmit(work));
        }
    }

    private void resubmit(Runnable work) {
        try {
            pool.execute(work);
        } catch (RejectedExecutionException closed) {
            // The tasks were accepted before the close.
            ThreadShortage.startThread("balsa-callbacks", work);
        }
    }

    @Override
    public void execute(Runnable task) {
        if (isClosed) {
            throw new RejectedExecutionException("the node was closed");
        }
        queue.add(task);
        expectThread();
    }

    private void expectThread() {
        if (hasStandby.get() && working.get() > 0) {
            return;
        }
        try {
            worker.schedule();
            if (working.get() >= parallelism) {
                expectSpare();
            }
        } catch (RejectedExecutionException | OutOfMemoryError | InternalError unable) {
            // The pool has just ended, or the heap is full.
            for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
                task.run();
            }
        }
    }

    private void expectSpare() {
        try {
            spare.schedule();
        } catch (OutOfMemoryError | InternalError noThread) {
            // The pool takes the queue once one of its threads is free.
        }
    }

    private void work() {
        worker.rearm();
        standByDuringStream();
        begunAtArrival = begun.get();
        arrivalNanos = System.nanoTime();
        working.incrementAndGet();
        try {
            Thread.currentThread().setContextClassLoader(classes);
            while (!queue.isEmpty()) {
                runNext();
            }
        } finally {
            working.decrementAndGet();
            // A task that came just now has counted on this thread, and should not wait for the one that stands by.
            if (hasStandby.get() && !queue.isEmpty()) {
                expectThread();
            }
        }
    }

    private void standByDuringStream() {
        int seen = begun.get();
        if (working.get() == 0
                || !isStream(seen - begunAtArrival, System.nanoTime() - arrivalNanos)
                || !hasStandby.compareAndSet(false, true)) {
            return;
        }
        int tasks;
        long nanos;
        do {
            long startNanos = System.nanoTime();
            LockSupport.parkNanos(this, STANDBY_NANOS);
            nanos = System.nanoTime() - startNanos;
            tasks = begun.get() - seen;
            seen += tasks;
        } while (isStream(tasks, nanos));
        hasStandby.set(false);
    }

    private static boolean isStream(int tasks, long nanos) {
        return tasks >= MIN_STREAM_TASKS && nanos < tasks * MAX_NANOS_PER_TASK;
    }

    /** Runs only one task, since a spare thread counts as blocked if it stays here. */
    private void help() {
        spare.rearm();
        Thread.currentThread().setContextClassLoader(classes);
        runNext();
    }

    private void runNext() {
        Runnable task = queue.poll();
        if (task != null) {
            begun.lazySet(begun.get() + 1);
            if (!queue.isEmpty()) {
                expectThread();
            }
            task.run();
        }
    }

    /** Takes no more tasks. The threads end after those that it has. */
    public void close() {
        isClosed = true;
        shutdown.run();
    }
}
