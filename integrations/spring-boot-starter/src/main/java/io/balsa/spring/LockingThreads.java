package io.balsa.spring;

import io.balsa.spring.internal.held.Elections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.context.SmartLifecycle;

/**
 * The threads that hold locks of one kind. At the end of the application they are interrupted and waited for, before any bean is closed. So their
 * work ends under its lock, and they release it themselves. For the parts of the starter. Thread-safe.
 */
public abstract class LockingThreads implements SmartLifecycle {
    private static final long LONGEST_END_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The thread that holds each lock. Guarded by itself. */
    private final Map<Object, Thread> holders = new HashMap<>();

    /** Guarded by the holders. */
    private boolean isStopped;

    private volatile Predicate<Thread> isSpared = thread -> false;

    /** A bean that manages such an object, which is not a bean itself. */
    public interface Owner {
        /** The managed object. */
        LockingThreads lockingThreads();
    }

    protected LockingThreads() {}

    /** The other threads that hold a lock now. */
    final List<Thread> threads() {
        synchronized (holders) {
            return others().toList();
        }
    }

    /** Exempts threads from the interrupt at shutdown. */
    final void spare(Predicate<Thread> threads) {
        isSpared = threads;
    }

    /** The calling thread holds the lock from now on. Returns false if the application ends, and no other work should begin. */
    protected final boolean begin(Object lock) {
        synchronized (holders) {
            holders.put(lock, Thread.currentThread());
            return !isStopped;
        }
    }

    /** The lock is released. */
    protected final void end(Object lock) {
        synchronized (holders) {
            holders.remove(lock);
            holders.notifyAll();
        }
    }

    /** Whether the cluster has ended the lock, although its thread has not released it. That thread is left alone. */
    protected boolean isOver(Object lock) {
        return false;
    }

    @Override
    public final void start() {
        synchronized (holders) {
            isStopped = false;
        }
    }

    @Override
    public final boolean isRunning() {
        synchronized (holders) {
            return !isStopped;
        }
    }

    /** Lower than the phase of Spring's schedulers, so that their tasks may end by themselves first. */
    @Override
    public final int getPhase() {
        return Elections.PHASE;
    }

    /** Interrupts the threads that hold locks, and waits for them. */
    @Override
    public final void stop() {
        long beganNanos = System.nanoTime();
        synchronized (holders) {
            isStopped = true;
            others().filter(isSpared.negate()).forEach(Thread::interrupt);
            try {
                long leftNanos = LONGEST_END_NANOS;
                while (others().findAny().isPresent() && leftNanos > 0) {
                    // Rounded up, because a wait of zero never ends.
                    holders.wait(TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1);
                    leftNanos = LONGEST_END_NANOS - (System.nanoTime() - beganNanos);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A thread that ends the application while it holds a lock must not wait for itself. */
    private Stream<Thread> others() {
        return holders.entrySet().stream()
                .filter(holder -> !isOver(holder.getKey()))
                .map(Map.Entry::getValue)
                .filter(thread -> thread != Thread.currentThread());
    }
}
