package io.balsa.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** A {@link ClosedLoop} of chains of operations that run by themselves. The benchmark's thread only counts them. */
abstract class SelfDrivenLoop implements ClosedLoop {
    /** The counting thread looks this often and is never woken, so it costs the measured code no time. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final int outstanding;
    private final AtomicLong over = new AtomicLong();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile boolean ended;
    private boolean begun;
    private long counted;
    private long known;

    /** @param outstanding how many operations are in flight */
    SelfDrivenLoop(int outstanding) {
        this.outstanding = outstanding;
    }

    @Override
    public int outstanding() {
        return outstanding;
    }

    @Override
    public long skipCompleted() {
        known = over();
        long skipped = known - counted;
        counted = known;
        return skipped;
    }

    private void begin(Window.Operation operation, Latencies latencies) {
        begun = true;
        ended = false;
        inFlight.set(outstanding);
        for (int i = 0; i < outstanding; i++) {
            startChain(operation, latencies);
        }
    }

    private long over() {
        checkNoFailure();
        return over.get();
    }

    @Override
    public void operate(Window.Operation operation, Latencies latencies) {
        if (!begun) {
            begin(operation, latencies);
        }
        while (counted == known) {
            known = over();
            if (counted == known) {
                LockSupport.parkNanos(this, LOOK_NANOS);
            }
        }
        counted++;
    }

    /** Starts one operation after the other, for as long as {@link #continuesAfter} says so. Does not wait. */
    abstract void startChain(Window.Operation operation, Latencies latencies);

    /**
     * Counts an operation that is over, and returns whether its chain starts another.
     *
     * @param failed null after a success
     */
    final boolean continuesAfter(long beganNanos, Throwable failed, Latencies latencies) {
        if (failed != null) {
            failure.compareAndSet(null, failed);
        } else {
            latencies.record(System.nanoTime() - beganNanos);
            over.incrementAndGet();
            if (!ended) {
                return true;
            }
        }
        inFlight.decrementAndGet();
        return false;
    }

    @Override
    public void drain() throws TimeoutException {
        ended = true;
        begun = false;
        long began = System.nanoTime();
        while (inFlight.get() > 0) {
            if (System.nanoTime() - began >= DRAIN_NANOS) {
                throw new TimeoutException(inFlight.get() + " operations are still in flight");
            }
            LockSupport.parkNanos(this, LOOK_NANOS);
        }
        checkNoFailure();
    }

    private void checkNoFailure() {
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("an operation failed: " + failed, failed);
        }
    }
}
