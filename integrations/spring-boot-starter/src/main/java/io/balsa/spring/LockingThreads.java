package io.balsa.spring;

import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.spring.internal.held.Elections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    /** When the virtual threads are interrupted, or null outside a grace period. Guarded by the holders. */
    private Long graceEndNanos;

    /** Whether {@link #stop} is waiting for the grace period. Guarded by the holders. */
    private boolean isAwaitingGrace;

    /** The virtual threads that released a lock during that wait, and may miss their interrupt. Guarded likewise. */
    private final Set<Thread> dismissed = new HashSet<>();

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

    /** Starts the time that virtual threads have before {@link #stop} interrupts them, unless it has begun. */
    final void beginGrace() {
        synchronized (holders) {
            if (graceEndNanos == null) {
                graceEndNanos = System.nanoTime() + WorkInterrupter.GRACE.toNanos();
            }
        }
    }

    /** The calling thread holds the lock from now on. Returns false if the application ends, and no other work should begin. */
    protected final boolean begin(Object lock) {
        synchronized (holders) {
            holders.put(lock, Thread.currentThread());
            if (!isStopped && Thread.currentThread().isVirtual()) {
                // A grace period that began before this work could be over in the middle of its first statement.
                graceEndNanos = null;
            }
            return !isStopped;
        }
    }

    /** The lock is released. */
    protected final void end(Object lock) {
        synchronized (holders) {
            Thread holder = holders.remove(lock);
            if (isAwaitingGrace && holder != null && holder.isVirtual() && !isSpared.test(holder)) {
                dismissed.add(holder);
            }
            holders.notifyAll();
        }
    }

    /**
     * Whether the calling thread has finished its work during the grace period of a shutdown. It must take no further
     * lock: no interrupt has stopped its loop, and the shutdown no longer waits for it.
     */
    protected final boolean isDismissed() {
        synchronized (holders) {
            return dismissed.contains(Thread.currentThread()) && !holders.containsValue(Thread.currentThread());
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
            dismissed.clear();
            graceEndNanos = null;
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

    /**
     * Interrupts the threads that hold locks, and waits for them. A virtual thread is interrupted only after 10 s,
     * since that would close its socket while a database goes on.
     */
    @Override
    public final void stop() {
        synchronized (holders) {
            isStopped = true;
            Predicate<Thread> mustStop = isSpared.negate();
            others().filter(mustStop).filter(thread -> !thread.isVirtual()).forEach(Thread::interrupt);
            beginGrace();
            isAwaitingGrace = true;
            awaitEnd(mustStop.and(Thread::isVirtual), graceEndNanos - System.nanoTime());
            isAwaitingGrace = false;
            others().filter(mustStop).filter(Thread::isVirtual).forEach(Thread::interrupt);
            awaitEnd(_ -> true, LONGEST_END_NANOS);
        }
    }

    /** The caller holds the monitor of the holders. */
    private void awaitEnd(Predicate<Thread> isAwaited, long timeoutNanos) {
        long beganNanos = System.nanoTime();
        try {
            long leftNanos = timeoutNanos;
            while (others().anyMatch(isAwaited) && leftNanos > 0) {
                // Rounded up, because a wait of zero never ends.
                holders.wait(TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1);
                leftNanos = timeoutNanos - (System.nanoTime() - beganNanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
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
