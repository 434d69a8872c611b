package io.balsa.raft.internal.group.reads;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Timer;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs the functions that read a concurrent store beside the thread that applies commands, a few at a time, on the threads of the host. Thread-safe. */
public final class ConcurrentReads<M> implements AutoCloseable {
    /** Reads wait for the disk, so a few threads help even on one CPU. */
    public static final int THREADS = Math.max(4, Runtime.getRuntime().availableProcessors());

    private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A read with a very short timeout still expects the current state. */
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Waiting<M>(FunctionRead<M, ?> read, long deadlineNanos, Executor completion) {}

    private final Predicate<Consumer<M>> store;
    private final Executor answers;
    private final Timer timer;
    private final int maxWaiting;
    private final Executor threads;
    private final ClassLoader classes = Thread.currentThread().getContextClassLoader();
    private final Runnable runNext = this::runNext;

    private final Queue<Waiting<M>> waiting = new ConcurrentLinkedQueue<>();

    /** The reads that wait or run. Up to {@link #THREADS} of them have a task in the pool. */
    private final AtomicInteger pending = new AtomicInteger();

    private volatile boolean isClosed;
    /** When a thread last took a read, or the first one arrived after an idle time. */
    private volatile long takenNanos = System.nanoTime();

    /**
     * @param threads shared with other groups, so it must replace those that hang
     * @param store runs an action on the store, unless it is closed
     * @param answers completes the futures
     */
    public ConcurrentReads(
            Executor threads, Predicate<Consumer<M>> store, Executor answers, Timer timer, int maxWaiting) {
        this.timer = timer;
        this.store = store;
        this.answers = answers;
        this.maxWaiting = maxWaiting;
        this.threads = threads;
    }

    /**
     * Runs a function whose consistency the node has confirmed. A later state is as good, since the store holds only
     * committed commands. The read fails at its timeout, even if the store hangs.
     *
     * @param spentNanos the part of the timeout that has passed
     */
    void runUntilTimeout(FunctionRead<M, ?> read, long timeoutNanos, long spentNanos) {
        long remainingNanos = remainingNanos(timeoutNanos, spentNanos);
        Runnable cancel = timer.schedule(
                remainingNanos,
                () -> complete(
                        read,
                        new NotAppliedException(
                                "the read was not served: it timed out in the store, or behind other reads"),
                        answers));
        CompletableFuture<?> unused = read.result().whenComplete((value, failure) -> cancel.run());
        submit(read, remainingNanos, answers);
    }

    /**
     * Like {@link #runUntilTimeout}, but completes the read on the thread that has run it, and sets no alarm. While all
     * threads hang it fails at once, since its client can ask another member.
     */
    void runForConnection(FunctionRead<M, ?> read, long timeoutNanos, long spentNanos) {
        if (System.nanoTime() - takenNanos >= HUNG_NANOS && pending.get() >= THREADS) {
            read.complete(
                    new NotAppliedException("the read was not served: all threads hang in other reads of the store"));
        } else {
            submit(read, remainingNanos(timeoutNanos, spentNanos), Runnable::run);
        }
    }

    private static long remainingNanos(long timeoutNanos, long spentNanos) {
        return Math.max(timeoutNanos, MIN_TIMEOUT_NANOS) - Math.max(0, spentNanos);
    }

    private void submit(FunctionRead<M, ?> read, long remainingNanos, Executor completion) {
        if (pending.get() - THREADS >= maxWaiting) {
            complete(read, new BusyException(maxWaiting + " reads wait for the store (maxPendingReads)"), completion);
            return;
        }
        if (pending.get() == 0) {
            takenNanos = System.nanoTime();
        }
        waiting.add(new Waiting<>(read, System.nanoTime() + remainingNanos, completion));
        if (pending.incrementAndGet() <= THREADS) {
            dispatch();
        }
        if (isClosed) {
            close();
        }
    }

    private void dispatch() {
        try {
            threads.execute(runNext);
        } catch (OutOfMemoryError | InternalError noThread) {
            failWaiting(noThread);
        }
    }

    /** Runs one read, so that groups take turns. */
    private void runNext() {
        Waiting<M> next = waiting.poll();
        if (next == null) {
            return;
        }
        try {
            Thread.currentThread().setContextClassLoader(classes);
            complete(next.read(), runNow(next), next.completion());
        } catch (OutOfMemoryError failure) {
            complete(next.read(), failure, next.completion());
        } finally {
            if (pending.decrementAndGet() >= THREADS) {
                dispatch();
            }
        }
    }

    private void failWaiting(Throwable failure) {
        for (Waiting<M> next = waiting.poll(); next != null; next = waiting.poll()) {
            pending.decrementAndGet();
            complete(next.read(), failure, next.completion());
        }
    }

    /** Returns why the read was not served, or null. */
    private NotAppliedException runNow(Waiting<M> next) {
        takenNanos = System.nanoTime();
        if (takenNanos - next.deadlineNanos() > 0) {
            return new NotAppliedException("the read was not served: it timed out behind other reads of the store");
        }
        return !isClosed && store.test(next.read()::run) ? null : closed();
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

    /** Fails the reads that wait. */
    @Override
    public void close() {
        isClosed = true;
        failWaiting(closed());
    }
}
