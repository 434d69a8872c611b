package io.balsa.raft.internal.network.server;

import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The reads of one client that wait for memory for their answers. Each is executed again when its {@link AnswerWindow} is open and the
 * connection has had its turn at {@link AnswerTurns}. Used on the event loop, except where a comment says otherwise.
 */
final class WaitingReads implements AnswerTurns.Waiter {
    /** With this many dropped answers, further reads wait without being executed: their answers would be dropped too, and producing them would hold up other clients. */
    private static final int MAX_DROPPED = 2;

    /** A connection that has had no turn after this many checks gets an error for its reads. */
    private static final int MAX_CHECKS_WITHOUT_TURN = 4;

    /** A busy node answers late, so a reservation lasts this many checks. It must end, since the read may be parked. */
    private static final int MAX_CHECKS_RESERVED = 10;

    /** A read that waits. Exactly one of its two methods is called for each time that it was added. */
    abstract static class Read {
        private final long endNanos;
        private final AtomicLong reserved = new AtomicLong();
        private long answerBytes;
        private int checksReserved;

        Read(long timeoutMillis) {
            endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        }

        abstract long id();

        abstract void execute();

        abstract void reject(ClientResponse response);

        /** The bytes of the window that are reserved for its answer. The caller must release them. Called on any thread. */
        final long takeReserved() {
            return reserved.getAndSet(0);
        }
    }

    private final ClientCapacity capacity;
    private final AnswerWindow window;
    private final Executor loop;
    private final Queue<Read> dropped = new ArrayDeque<>();
    private final Queue<Read> deferred = new ArrayDeque<>();
    /** The reads that may still have a reservation. */
    private final Set<Read> reserving = new HashSet<>();
    /**
     * The ids of the deferred reads that were executed since the last check, and have no answer yet. It stays in use
     * after an {@link OutOfMemoryError}, so it can't be one of the {@link
     * io.balsa.raft.internal.base.heap.PrimitiveTables}.
     */
    private final Set<Long> inFlight = new HashSet<>();
    /**
     * The limit for reads in flight and dropped answers together. It grows with each answer that fits, so that small reads regain their
     * throughput, and with each check, so that parked reads do not block the others.
     */
    private long maxInFlight = MAX_DROPPED;

    private boolean isInTurn;
    private boolean isScheduled;
    private int checksWithoutTurn;

    WaitingReads(ClientCapacity capacity, AnswerWindow window, Executor loop) {
        this.capacity = capacity;
        this.window = window;
        this.loop = loop;
    }

    /** Whether a new read must be {@linkplain #defer deferred}. */
    boolean isFull() {
        return dropped.size() >= MAX_DROPPED || !deferred.isEmpty();
    }

    void defer(Read read) {
        deferred.add(read);
    }

    /** Adds a read whose answer was dropped. */
    void add(Read read, long answerBytes) {
        read.answerBytes = answerBytes;
        dropped.add(read);
        inFlight.remove(read.id());
        maxInFlight = MAX_DROPPED;
        advanceSoon();
    }

    /** A request has a response that was not dropped. */
    void answered(long id) {
        if (!inFlight.isEmpty() && inFlight.remove(id)) {
            maxInFlight++;
            advanceSoon();
        }
    }

    /** Continues in a task of its own, since the caller may be in the middle of a write, or of a step of the node. */
    void advanceSoon() {
        if (!isScheduled && !(dropped.isEmpty() && deferred.isEmpty())) {
            isScheduled = true;
            loop.execute(() -> {
                isScheduled = false;
                advance();
            });
        }
    }

    private void advance() {
        long now = System.nanoTime();
        while (!dropped.isEmpty() && dropped.peek().endNanos - now <= 0) {
            dropped.remove().reject(new ClientResponse.ReadTimedOut());
        }
        while (dropped.size() < MAX_DROPPED && dropped.size() + inFlight.size() < maxInFlight && !deferred.isEmpty()) {
            Read next = deferred.remove();
            if (next.endNanos - now <= 0) {
                next.reject(new ClientResponse.ReadTimedOut());
            } else {
                inFlight.add(next.id());
                next.execute();
            }
        }
        if (!isInTurn && !dropped.isEmpty() && window.isOpenFor(dropped.peek().answerBytes)) {
            isInTurn = true;
            capacity.turns().await(this, dropped.peek().answerBytes, window.isSlow());
        }
    }

    @Override
    public void granted(long bytes) {
        window.count(bytes);
        try {
            loop.execute(() -> executeFirst(bytes));
        } catch (RejectedExecutionException portIsClosed) {
            window.release(bytes);
        }
    }

    private void executeFirst(long reserved) {
        isInTurn = false;
        checksWithoutTurn = 0;
        Read first = dropped.poll();
        if (first == null) {
            window.release(reserved);
            return;
        }
        first.reserved.set(reserved);
        first.checksReserved = 0;
        reserving.add(first);
        first.execute();
        advance();
    }

    /**
     * Called periodically.
     *
     * @return whether it must be called again; otherwise the caller may discard this object
     */
    boolean check() {
        for (Read read : reserving) {
            if (++read.checksReserved >= MAX_CHECKS_RESERVED) {
                window.release(read.takeReserved());
            }
        }
        reserving.removeIf(read -> read.reserved.get() == 0);
        maxInFlight += inFlight.size();
        inFlight.clear();
        // The HTTP port releases memory without telling the queue.
        capacity.turns().grant();
        if (isInTurn && !dropped.isEmpty() && ++checksWithoutTurn >= MAX_CHECKS_WITHOUT_TURN) {
            // The connection keeps its place, for the reads that its client retries.
            checksWithoutTurn = 0;
            rejectAll();
        }
        advance();
        return !dropped.isEmpty() || !deferred.isEmpty() || !reserving.isEmpty() || isInTurn;
    }

    private void rejectAll() {
        for (Queue<Read> queue : List.of(dropped, deferred)) {
            for (Read read = queue.poll(); read != null; read = queue.poll()) {
                read.reject(capacity.responses().exhausted());
            }
        }
    }

    /** The client has disconnected. */
    void close() {
        capacity.turns().leave(this);
        rejectAll();
        reserving.forEach(read -> window.release(read.takeReserved()));
        capacity.turns().grant();
    }
}
