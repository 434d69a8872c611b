package io.balsa.raft.reads;

import io.balsa.raft.client.engine.BatchCalls;
import io.balsa.raft.heap.FullHeap;
import io.balsa.raft.hosted.FunctionBatch;
import io.balsa.raft.port.ClientRequest;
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
 * <p>Each read goes to the application's executor as soon as its function has run. Only the last one completes with the
 * call, so that a caller who has all results is no longer counted by the node. If the call is retried, its attempts
 * share the progress, and no function runs twice. Thread-safe.
 */
final class ReadBatch<M> implements FunctionBatch {
    // The call outlasts the first read's timeout by a little, so that reads which begin just after it can join.
    private static final int TIMEOUT_PER_SLACK = 1_000;
    private static final long MAX_SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final FunctionReads<M> owner;
    private final BatchCalls calls;
    private final long minIndex;
    private final long timeoutNanos;
    private final long slackNanos;
    private final long startNanos;

    /** The number of reads that have left the batch, from its front. The thread that raises it completes them. */
    private final AtomicInteger taken = new AtomicInteger();

    // Guarded by this object until the batch is sealed. A read that has been taken is null.
    private FunctionRead<?, ?>[] reads;
    private int size = 1;
    private boolean wasSent;
    private boolean isSealed;

    /** Decides who may join; null until the call is sent. */
    private LongPredicate admission;

    /** Guarded by the node's access to the state. */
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
        return hasRunLast || owner.store != null ? 0 : size - taken.get();
    }

    @Override
    public int runNext() {
        int next = taken.get();
        FunctionRead<M, ?> read = next < size ? readAt(next) : null;
        if (read == null) {
            return 0; // The call has just failed.
        }
        read.run(owner.state.get());
        if (next == size - 1) {
            hasRunLast = true;
        } else if (taken.compareAndSet(next, next + 1)) {
            completeLater(take(next), null);
        }
        return 0;
    }

    /** Called as soon as the call has failed, since the application may shut down its executor right after a close. */
    private void failAllButLast(Throwable failure) {
        seal();
        for (int i = taken.getAndAccumulate(size - 1, Math::max); i < size - 1; i++) {
            completeLater(take(i), failure);
        }
    }

    /** Passes on the reads that are left when the call has ended. Called on the application's executor. */
    private Void finish(Throwable failure) {
        seal();
        for (int i = taken.getAndSet(size); i < size; i++) {
            if (i < size - 1) {
                calls.release();
            }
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

    /** Fails a read that can't be passed on, as on a full heap, so that it and the later ones still complete. */
    private static void failAfter(Throwable lost, FunctionRead<?, ?> read) {
        FullHeap.outlast(lost);
        read.complete(lost);
    }

    /** A read counts until its completion runs, so the queue of a stuck executor stays bounded. */
    private void completeLater(FunctionRead<M, ?> read, Throwable failure) {
        try {
            calls.complete(() -> completeNow(read, failure));
        } catch (RuntimeException | Error notSubmitted) {
            FullHeap.outlast(notSubmitted);
            completeNow(read, failure);
        }
    }

    /** @param failure of the call; null if the read's function has run */
    private void completeNow(FunctionRead<M, ?> read, Throwable failure) {
        calls.release();
        try {
            read.complete(failure == null ? null : BatchCalls.copyOf(failure));
        } catch (RuntimeException | Error lost) {
            failAfter(lost, read);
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
