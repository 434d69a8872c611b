package io.balsa.raft.internal.node.reads;

import io.balsa.raft.internal.node.gate.SharedReaders;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;

/**
 * Lets blocking reads of one consistency wait until the node could serve them. Thread-safe.
 *
 * <p>Each caller sends a {@linkplain ReadRequest#BARRIER barrier} of its own while few are in flight, so it waits for
 * one round trip. Further callers share one barrier, which is sent when another one completes. So any number of callers
 * takes little of the node's capacity. A caller only joins a barrier that was not sent yet, and so the node confirms
 * its index after the read has begun.
 */
public final class ReadBarriers {
    /** The node batches its messages above this many reads too. */
    static final int MAX_IN_FLIGHT = 64;

    private static final long MAX_ATTEMPT_MILLIS = 2_000;

    private final RaftService node;
    private final SharedReaders readers;
    private final ReadConsistency consistency;
    private final IntConsumer onShared;

    /** Guarded by this. */
    private int inFlight;

    /** The barrier that callers join. It is null unless {@link #inFlight} is at its limit. Written under this lock. */
    private volatile SharedBarrier next;

    /** @param onShared gets the number of reads that the node does not see, since they share a barrier */
    public ReadBarriers(RaftService node, SharedReaders readers, ReadConsistency consistency, IntConsumer onShared) {
        this.node = node;
        this.readers = readers;
        this.consistency = consistency;
        this.onShared = onShared;
    }

    /**
     * Makes one attempt, and returns the node's response.
     *
     * @param minIndex what a session read must see; otherwise 0
     * @param nowNanos a recent reading of the system's clock
     */
    public ClientResponse await(long minIndex, long nowNanos, long timeoutNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        long deadlineNanos = nowNanos + timeoutNanos;
        SharedBarrier open = next;
        SharedBarrier.Wave wave = open == null ? null : open.tryJoin(minIndex);
        if (wave == null) {
            wave = takePlaceOrJoin(minIndex, deadlineNanos);
        }
        if (wave != null) {
            return wave.await(readers, nowNanos, deadlineNanos);
        }
        long millis = Math.min(TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + 1, MAX_ATTEMPT_MILLIS);
        return send(minIndex, millis).get(timeoutNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns null if the caller must send a barrier of its own. */
    private synchronized SharedBarrier.Wave takePlaceOrJoin(long minIndex, long deadlineNanos) {
        if (inFlight < MAX_IN_FLIGHT) {
            inFlight++;
            return null;
        }
        SharedBarrier open = Objects.requireNonNullElseGet(next, SharedBarrier::new);
        SharedBarrier.Wave wave = open.join(minIndex, deadlineNanos);
        next = open;
        return wave;
    }

    /** Sends a barrier that {@link #inFlight} already counts. */
    private CompletableFuture<ClientResponse> send(long minIndex, long timeoutMillis) {
        CompletableFuture<ClientResponse> response;
        try {
            response = node.submit(new ClientRequest.Read(consistency, minIndex, ReadRequest.BARRIER, timeoutMillis));
        } catch (RuntimeException | Error failure) {
            // A full heap must not cost the place for good.
            passOn();
            throw failure;
        }
        CompletableFuture<?> unused = response.whenComplete((_, _) -> passOn());
        return response;
    }

    /** Gives the place of a barrier that has completed to the shared one, or frees it. */
    private void passOn() {
        SharedBarrier shared;
        synchronized (this) {
            shared = next;
            next = null;
            if (shared == null) {
                inFlight--;
                return;
            }
            onShared.accept(shared.seal() - 1);
        }
        CompletableFuture<ClientResponse> sent;
        try {
            sent = send(shared.minIndex(), MAX_ATTEMPT_MILLIS);
        } catch (RuntimeException | Error failure) {
            // This thread serves another read, and nothing else would wake the callers before their timeouts.
            shared.response.completeExceptionally(failure);
            return;
        }
        CompletableFuture<?> unused = sent.whenComplete((response, failure) -> {
            if (failure == null) {
                shared.response.complete(response);
            } else {
                shared.response.completeExceptionally(failure);
            }
        });
    }
}
