package io.balsa.raft.internal.node.reads;

import io.balsa.raft.internal.node.gate.ReaderTicket;
import io.balsa.raft.internal.node.gate.SharedReaders;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;

/**
 * The callers that wait for one barrier of the {@link ReadBarriers}. "The lock" is the lock of that class.
 *
 * <p>They wake in waves, each when the one before is awake and no command runs. If thousands woke at once, most would
 * meet the next command and wait a second time. The first caller of a wave wakes the others. It also keeps the time for
 * those whose deadline is not earlier, since a timed wait costs a virtual thread more than the rest of its read.
 */
final class SharedBarrier {
    static final int WAVE_SIZE = 128;

    /** Then all waves wake, so that slow commands or a busy scheduler do not add their delay once per wave. */
    private static final long MAX_PACING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    final CompletableFuture<ClientResponse> response = new CompletableFuture<>();

    /** The highest index that one of the callers must see. Written under the lock. */
    private volatile long minIndex;

    /** The wave that callers join. Written under the lock. */
    private volatile Wave last;

    /** The callers in the waves before the last one. Guarded by the lock. */
    private int earlierCallers;

    /** Adds the calling thread without the lock. Returns null if the last wave is full or sealed. */
    Wave tryJoin(long index) {
        Wave wave = last;
        return wave != null && index <= minIndex && wave.tryAdd() ? wave : null;
    }

    /** Adds the calling thread under the lock. That thread must {@linkplain Wave#await await} the result. */
    Wave join(long index, long deadlineNanos) {
        long highest = Math.max(minIndex, index);
        minIndex = highest;
        Wave wave = tryJoin(index);
        if (wave == null) {
            Wave full = last;
            earlierCallers += full == null ? 0 : WAVE_SIZE;
            wave = new Wave(full == null ? null : full.awake, deadlineNanos);
            last = wave;
        }
        return wave;
    }

    /** Under the lock: takes no more callers, and returns their number. */
    int seal() {
        return earlierCallers + Math.min(WAVE_SIZE, last.size.getAndSet(WAVE_SIZE));
    }

    long minIndex() {
        return minIndex;
    }

    final class Wave {
        private final Thread first = Thread.currentThread();
        private final long firstDeadlineNanos;
        private final AtomicInteger size = new AtomicInteger(1);

        /** A caller enters itself and then reads {@link #isReleased}, and the first one does the reverse. */
        private final AtomicReferenceArray<Thread> others = new AtomicReferenceArray<>(WAVE_SIZE);

        /** Opens once all callers were woken, so the next wave queues behind them. */
        private final CountDownLatch awake = new CountDownLatch(1);

        /** That of the wave before; null in the first one. */
        private final CountDownLatch turn;

        /** Whether the first caller has stopped waiting, for whatever reason. */
        private volatile boolean isReleased;

        private Wave(CountDownLatch turn, long firstDeadlineNanos) {
            this.turn = turn;
            this.firstDeadlineNanos = firstDeadlineNanos;
        }

        private boolean tryAdd() {
            int place = size.getAndIncrement();
            if (place < WAVE_SIZE) {
                others.set(place, Thread.currentThread());
            }
            return place < WAVE_SIZE;
        }

        ClientResponse await(SharedReaders readers, long beganNanos, long deadlineNanos)
                throws InterruptedException, ExecutionException, TimeoutException {
            // A first caller that has given up may join again with its next read.
            if (Thread.currentThread() == first && !isReleased) {
                return lead(readers);
            }
            // The difference of the deadlines themselves could overflow, since a timeout may be endless.
            boolean outlastsFirst = deadlineNanos - beganNanos >= firstDeadlineNanos - beganNanos;
            while (outlastsFirst && !isReleased) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                LockSupport.park(this);
            }
            return response.isDone() ? response.get() : response.get(until(deadlineNanos), TimeUnit.NANOSECONDS);
        }

        private ClientResponse lead(SharedReaders readers)
                throws InterruptedException, ExecutionException, TimeoutException {
            try {
                ClientResponse result = response.get(until(firstDeadlineNanos), TimeUnit.NANOSECONDS);
                if (turn != null) {
                    long nanos = Math.min(MAX_PACING_NANOS, until(firstDeadlineNanos));
                    long endNanos = SystemClock.INSTANCE.nanoTime() + nanos;
                    if (turn.await(nanos, TimeUnit.NANOSECONDS)) {
                        awaitCommand(readers, endNanos);
                    }
                }
                return result;
            } finally {
                isReleased = true;
                for (int place = 0; place < WAVE_SIZE; place++) {
                    LockSupport.unpark(others.get(place));
                }
                awake.countDown();
            }
        }
    }

    /** Waits until a command that runs now is over. */
    private static void awaitCommand(SharedReaders readers, long endNanos) {
        ReaderTicket ticket = ReaderTicket.ofCurrentThread();
        try {
            readers.enqueue(ticket);
            while (!ticket.tryClaim(readers)
                    && until(endNanos) > 0
                    && !readers.isClosed()
                    && !Thread.currentThread().isInterrupted()) {
                ticket.await(readers, SystemClock.INSTANCE, until(endNanos));
            }
        } finally {
            readers.leave(ticket);
        }
    }

    private static long until(long deadlineNanos) {
        return deadlineNanos - SystemClock.INSTANCE.nanoTime();
    }
}
