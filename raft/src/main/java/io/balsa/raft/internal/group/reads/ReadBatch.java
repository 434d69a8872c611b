package io.balsa.raft.internal.group.reads;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.client.engine.BatchCalls;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.state.hosted.FunctionBatch;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;

/**
 * Reads of one consistency that travel as one call. The first read starts the call at once, and others join while it
 * waits for a thread, so nothing waits for a batch to fill.
 *
 * <p>Linearizable reads complete together with the call, as one task of the executor. If their functions or
 * continuations are slow or block, the batch is <em>split</em>: each read goes to the executor as soon as its function
 * has run. A batch of other reads, or one without {@link FunctionReads#alarms}, is split from the start. The last read
 * always waits for the call, so that a caller who has all results is no longer counted by the node. The functions of a
 * concurrent store all run after the call.
 *
 * <p>If the call is retried, its attempts share the progress, and no function runs twice. Thread-safe.
 */
final class ReadBatch<M> implements FunctionBatch {
    // The call outlasts the first read's timeout by a little, so that reads which begin just after it can join.
    private static final int TIMEOUT_PER_SLACK = 1_000;
    private static final long MAX_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long results may wait for each other. */
    private static final long SPLIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    // Slower functions gain if their continuations run beside them, and slower continuations gain from more threads.
    private static final long MAX_NANOS_PER_FUNCTION = TimeUnit.MICROSECONDS.toNanos(1);
    private static final long MAX_NANOS_PER_CONTINUATION = TimeUnit.MICROSECONDS.toNanos(4);

    /** A batch may take this much longer, since it may have to wake a thread. */
    private static final long ALLOWANCE_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private static final int NONE = -1;

    private final FunctionReads<M> owner;
    private final BatchCalls calls;
    private final long minIndex;
    private final long timeoutNanos;
    private final long slackNanos;
    private final long startNanos;

    /** The number of reads that have left the batch, from its front. The thread that raises it passes them on. */
    private final AtomicInteger taken = new AtomicInteger();

    /** The number of reads, from the front, that have a result and may leave. The last one must wait for the call. */
    private volatile int ready;

    /**
     * Whether each result leaves as soon as it is ready. A thread that sets this or raises {@link #ready} then reads
     * the other field, so at least one of two such threads sees both writes.
     */
    private volatile boolean isSplit;

    /** Null until a result is held back. The end of the call publishes it. */
    private Runnable cancelAlarm;

    // Guarded by this object until the batch is sealed. A read that has been taken is null.
    private FunctionRead<?, ?>[] reads;
    private int size = 1;
    private boolean wasSent;
    private boolean isSealed;

    /** Decides who may join; null until the call is sent. */
    private LongPredicate admission;

    // Guarded by the node's access to the state.
    private long firstFunctionNanos;
    private boolean hasRunLast;

    ReadBatch(FunctionReads<M> owner, FunctionRead<M, ?> first, long minIndex, long nowNanos, long timeoutNanos) {
        this.owner = owner;
        this.calls = owner.calls;
        this.reads = new FunctionRead<?, ?>[] {first};
        this.minIndex = minIndex;
        this.timeoutNanos = timeoutNanos;
        this.slackNanos = Math.max(0, Math.min(timeoutNanos / TIMEOUT_PER_SLACK, MAX_SLACK_NANOS));
        this.startNanos = nowNanos + slackNanos;
    }

    void start(ReadConsistency consistency) {
        // Other reads come back in a stream, which keeps the executor's thread awake. In one task, they were slower.
        isSplit = owner.alarms == null || consistency != ReadConsistency.LINEARIZABLE;
        CompletableFuture<?> unused = calls.submit(
                        consistency, minIndex, startNanos, timeoutNanos, this::send, this::failAllButLast)
                .handle((answer, failure) -> finish(failure));
    }

    /** Adds a read, unless it needs another index, or would time out early or noticeably late. */
    boolean tryAdd(FunctionRead<M, ?> read, long readMinIndex, long nowNanos, long readTimeoutNanos) {
        long spareNanos = startNanos - nowNanos;
        long lateNanos = spareNanos + timeoutNanos - readTimeoutNanos;
        if (spareNanos < 0 || lateNanos < 0 || lateNanos > 2 * slackNanos) {
            return false;
        }
        synchronized (this) {
            if (isSealed || size >= owner.maxBatchSize) {
                return false;
            }
            if (size == reads.length) {
                reads = Arrays.copyOf(reads, 4 * size);
            }
            if (!calls.tryCharge()) {
                return false;
            }
            if (wasSent ? !admission.test(readMinIndex) : readMinIndex > minIndex) {
                calls.release();
                return false;
            }
            reads[size++] = read;
            return true;
        }
    }

    private CompletableFuture<ClientResponse> send(ClientRequest.Read request) {
        synchronized (this) {
            // The node could not count a late read for two requests, so only the first attempt takes any.
            isSealed |= wasSent;
            wasSent = true;
            admission = index -> false;
        }
        return owner.node.submit(request, this);
    }

    @Override
    public synchronized int size() {
        return Math.max(1, size - taken.get());
    }

    @Override
    public synchronized void open(LongPredicate ofNode) {
        admission = ofNode;
    }

    @Override
    public synchronized void seal() {
        isSealed = true;
    }

    @Override
    public int remaining() {
        return hasRunLast || owner.store != null ? 0 : size - firstUnserved();
    }

    @Override
    public int runNext() {
        int next = firstUnserved();
        FunctionRead<M, ?> read = next < size ? readAt(next) : null;
        if (read == null) {
            return 0; // The call has just failed.
        }
        if (next == 0 && size > 1 && !isSplit) {
            firstFunctionNanos = calls.nanoTime();
        }
        read.run(owner.state.get());
        if (next == size - 1) {
            hasRunLast = true;
            return 0;
        }
        ready = next + 1;
        if (isSplit) {
            passOnReady();
        } else if (areSlow(next + 1, firstFunctionNanos, MAX_NANOS_PER_FUNCTION)) {
            split();
        } else if (next == 0) {
            cancelAlarm = setAlarm();
        }
        return 0;
    }

    /** The clock costs more than a quick function or continuation, so it is read only after 1, 2, 4, ... of them. */
    private boolean areSlow(int count, long beganNanos, long maxNanosEach) {
        return Integer.bitCount(count) == 1 && calls.nanoTime() - beganNanos > ALLOWANCE_NANOS + count * maxNanosEach;
    }

    private int firstUnserved() {
        return Math.max(ready, taken.get());
    }

    /** An alarm is pending as long as a result is held back. Returns what cancels this one. */
    private Runnable setAlarm() {
        try {
            return owner.alarms.schedule(SPLIT_NANOS, this::onAlarm);
        } catch (RuntimeException | Error notScheduled) {
            FullHeap.outlast(notScheduled);
            split();
            return () -> {};
        }
    }

    private void onAlarm() {
        isSplit = true;
        if (taken.get() < ready) {
            // This thread may block too, since a closed executor runs its tasks on the caller's thread.
            Runnable unused = setAlarm();
            passOnReady();
        }
    }

    private void split() {
        isSplit = true;
        passOnReady();
    }

    private void passOnReady() {
        for (int i = claimReady(); i != NONE; i = claimReady()) {
            completeLater(i, null);
        }
    }

    /** Returns the index of the next result, which the caller must pass on, or {@link #NONE}. */
    private int claimReady() {
        for (int next = taken.get(); next < ready; next = taken.get()) {
            if (taken.compareAndSet(next, next + 1)) {
                return next;
            }
        }
        return NONE;
    }

    /** Called as soon as the call has failed, since the application may shut down its executor right after a close. */
    private void failAllButLast(Throwable failure) {
        seal();
        split();
        for (int i = taken.getAndAccumulate(size - 1, Math::max); i < size - 1; i++) {
            completeLater(i, failure);
        }
    }

    /** Passes on the reads that are left when the call has ended. Called on the application's executor. */
    private Void finish(Throwable failure) {
        seal();
        if (failure == null && cancelAlarm != null) {
            completeTogether();
            return null;
        }
        for (int i = taken.getAndSet(size); i < size; i++) {
            release(i);
            FunctionRead<M, ?> read = take(i);
            try {
                if (failure == null && owner.store != null) {
                    owner.store.runUntilTimeout(read, timeoutNanos, calls.nanoTime() - startNanos);
                } else {
                    read.complete(failure);
                }
            } catch (RuntimeException | Error lost) {
                failAfter(lost, read);
            }
        }
        return null;
    }

    /** Completes the reads in their order, until the batch is split. */
    private void completeTogether() {
        ready = size;
        long beganNanos = calls.nanoTime();
        for (int i = claimReady(); i != NONE; i = claimReady()) {
            completeNow(i, take(i), null);
            if (i < size - 1) {
                // An interrupt was meant for that continuation, and not for the next one.
                boolean unused = Thread.interrupted();
            }
            if (areSlow(i + 1, beganNanos, MAX_NANOS_PER_CONTINUATION)) {
                split();
            }
        }
        cancelAlarm.run();
    }

    /** Fails a read that can't be passed on, as on a full heap, so that it and the later ones still complete. */
    private static void failAfter(Throwable lost, FunctionRead<?, ?> read) {
        FullHeap.outlast(lost);
        read.complete(lost);
    }

    /** A read counts until its completion runs, so the queue of a stuck executor stays bounded. */
    private void completeLater(int index, Throwable failure) {
        FunctionRead<M, ?> read = take(index);
        try {
            calls.complete(() -> completeNow(index, read, failure));
        } catch (RuntimeException | Error notSubmitted) {
            FullHeap.outlast(notSubmitted);
            completeNow(index, read, failure);
        }
    }

    /** @param failure of the call; null if the read's function has run */
    private void completeNow(int index, FunctionRead<M, ?> read, Throwable failure) {
        release(index);
        try {
            read.complete(failure == null ? null : BatchCalls.copyOf(failure));
        } catch (RuntimeException | Error lost) {
            failAfter(lost, read);
        }
    }

    /** The call has the charge of the last read. */
    private void release(int index) {
        if (index < size - 1) {
            calls.release();
        }
    }

    /** A node that hangs may keep the batch, and must not keep the functions and their results with it. */
    private FunctionRead<M, ?> take(int index) {
        FunctionRead<M, ?> read = readAt(index);
        reads[index] = null;
        return read;
    }

    // Only reads of M are added.
    @SuppressWarnings("unchecked")
    private FunctionRead<M, ?> readAt(int index) {
        return (FunctionRead<M, ?>) reads[index];
    }
}
