package io.balsa.bench;

import io.balsa.bench.replication.ReplicationGroup;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * A {@link ClosedLoop} in which one thread starts all operations. The completion of an operation makes room for the next, and wakes
 * this thread only if it sleeps.
 */
public final class Window implements ClosedLoop {
    private static final long LOOK_NANOS = 100_000_000;

    private static final long DRAIN_NANOS = TimeUnit.MINUTES.toNanos(3);

    private final int outstanding;
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicReference<Thread> sleeper = new AtomicReference<>();

    /**
     * Begins with nothing under way.
     *
     * @param outstanding how many operations are under way at most
     */
    public Window(int outstanding) {
        this.outstanding = outstanding;
    }

    @Override
    public int outstanding() {
        return outstanding;
    }

    @Override
    public ClosedLoop resized(int count) {
        return new Window(count);
    }

    /** Something that is started, and is over later. */
    @FunctionalInterface
    public interface Operation {
        /** Starts it, and does not wait; the completion is run once, when it is over. */
        void start(ReplicationGroup.Completion completion);
    }

    @Override
    public void operate(Operation operation, Latencies latencies) {
        submit(operation, 0, latencies);
    }

    /**
     * Starts an operation when there is room.
     *
     * @param beganNanos when its latency begins to count, or 0 for when there is room
     * @throws IllegalStateException if an earlier one has failed
     */
    void submit(Operation operation, long beganNanos, Latencies latencies) {
        awaitAtMost(outstanding - 1, Long.MAX_VALUE);
        underWay.incrementAndGet();
        long began = beganNanos == 0 ? System.nanoTime() : beganNanos;
        operation.start(failed -> {
            if (failed == null) {
                latencies.record(System.nanoTime() - began);
            } else {
                failure.compareAndSet(null, failed);
            }
            underWay.decrementAndGet();
            if (sleeper.get() != null) {
                // One of many that are completed together wakes it: to wake is a system call, also when it is awake by
                // then.
                LockSupport.unpark(sleeper.getAndSet(null));
            }
        });
    }

    @Override
    public void drain() throws TimeoutException {
        if (!awaitAtMost(0, DRAIN_NANOS)) {
            throw new TimeoutException(underWay.get() + " operations are still under way");
        }
    }

    private boolean awaitAtMost(int count, long maxNanos) {
        if (underWay.get() <= count) {
            checkNoFailure();
            return true;
        }
        long began = System.nanoTime();
        sleeper.set(Thread.currentThread());
        while (underWay.get() > count && System.nanoTime() - began < maxNanos) {
            LockSupport.parkNanos(this, LOOK_NANOS);
            sleeper.set(Thread.currentThread());
        }
        sleeper.set(null);
        checkNoFailure();
        return underWay.get() <= count;
    }

    private void checkNoFailure() {
        Throwable failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("an operation failed: " + failed, failed);
        }
    }
}
