package io.balsa.bench;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** A {@link ClosedLoop} in which each operation that is over starts the next, without a thread of its own. */
public final class ContinuationLoop implements ClosedLoop {
    /** The counting thread looks this often and is never woken, so it costs the measured code no time. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final int outstanding;
    private final AtomicLong over = new AtomicLong();
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile boolean ended;
    private boolean begun;
    private long counted;
    private long known;

    /** @param outstanding how many operations are under way */
    public ContinuationLoop(int outstanding) {
        this.outstanding = outstanding;
    }

    @Override
    public int outstanding() {
        return outstanding;
    }

    @Override
    public ClosedLoop resized(int count) {
        return new ContinuationLoop(count);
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
        underWay.set(outstanding);
        for (int i = 0; i < outstanding; i++) {
            start(operation, latencies);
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

    private void start(Window.Operation operation, Latencies latencies) {
        long began = System.nanoTime();
        operation.start(failed -> {
            if (failed != null) {
                failure.compareAndSet(null, failed);
                underWay.decrementAndGet();
                return;
            }
            latencies.record(System.nanoTime() - began);
            over.incrementAndGet();
            if (ended) {
                underWay.decrementAndGet();
            } else {
                start(operation, latencies);
            }
        });
    }

    @Override
    public void drain() throws TimeoutException {
        ended = true;
        begun = false;
        long began = System.nanoTime();
        while (underWay.get() > 0) {
            if (System.nanoTime() - began >= DRAIN_NANOS) {
                throw new TimeoutException(underWay.get() + " operations are still under way");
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
