package io.balsa.raft;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.Timer;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs the functions that read a concurrent store on a few threads of their group, beside the one that applies commands. Thread-safe. */
final class ConcurrentReads<M> implements AutoCloseable {
    /** Reads wait for the disk, so a few threads help even on one CPU. */
    static final int THREADS = Math.max(4, Runtime.getRuntime().availableProcessors());

    private static final long IDLE_SECONDS = 10;
    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Predicate<Consumer<M>> store;
    private final Executor answers;
    private final int maxWaiting;
    private final ThreadPoolExecutor threads;
    /** When a thread last took a read. */
    private volatile long takenNanos = System.nanoTime();

    /**
     * @param store runs an action on the store, unless it is closed
     * @param answers completes the futures
     */
    ConcurrentReads(NodeId id, Predicate<Consumer<M>> store, Executor answers, int maxWaiting) {
        this.store = store;
        this.answers = answers;
        this.maxWaiting = maxWaiting;
        ClassLoader classes = Thread.currentThread().getContextClassLoader();
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxWaiting), work -> {
                    Thread thread = DaemonThreads.create("balsa-reads-" + id, work);
                    thread.setContextClassLoader(classes);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Runs a function whose consistency the node has confirmed. A later state is as good, since the store holds only committed commands. */
    void run(FunctionRead<M, ?> read) {
        submit(read, answers);
    }

    /** Like {@link #run}, and fails the read at its timeout, even if the store hangs. */
    void runUntilTimeout(FunctionRead<M, ?> read, Timer timer) {
        Runnable cancel = timer.schedule(
                read.remainingNanos(),
                () -> complete(
                        read,
                        new NotAppliedException(
                                "the read was not served: it timed out in the store, or behind other reads"),
                        answers));
        CompletableFuture<?> unused = read.result().whenComplete((value, failure) -> cancel.run());
        run(read);
    }

    /** Like {@link #run}, and completes the read on the thread that has run it. While all threads hang it fails at once, since its client can ask another member. */
    void runForConnection(FunctionRead<M, ?> read) {
        if (System.nanoTime() - takenNanos >= HUNG_NANOS && threads.getActiveCount() >= THREADS) {
            read.complete(
                    new NotAppliedException("the read was not served: all threads hang in other reads of the store"));
        } else {
            submit(read, Runnable::run);
        }
    }

    private void submit(FunctionRead<M, ?> read, Executor completion) {
        try {
            threads.execute(() -> {
                try {
                    complete(read, runNow(read), completion);
                } catch (OutOfMemoryError failure) {
                    complete(read, failure, completion);
                }
            });
        } catch (RejectedExecutionException rejected) {
            read.complete(
                    threads.isShutdown()
                            ? closed()
                            : new BusyException(maxWaiting + " reads wait for the store (maxPendingReads)"));
        }
    }

    /** Returns why the read was not served, or null. */
    private NotAppliedException runNow(FunctionRead<M, ?> read) {
        takenNanos = System.nanoTime();
        if (read.isOverdue()) {
            return new NotAppliedException("the read was not served: it timed out behind other reads of the store");
        }
        return !threads.isShutdown() && store.test(read::run) ? null : closed();
    }

    private static NotAppliedException closed() {
        return new NotAppliedException("the read was not served: the node was closed");
    }

    private static void complete(FunctionRead<?, ?> read, Throwable failure, Executor completion) {
        try {
            completion.execute(() -> read.complete(failure));
        } catch (RejectedExecutionException hasEnded) {
            read.complete(failure);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
