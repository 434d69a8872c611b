package io.balsa.raft.internal.platform.threads;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets one thread sleep until another signals it. Publish the work before you call {@link #signal()}. The sleeping thread looks for
 * work after every {@link #await}, so nothing is missed.
 */
final class Wakeup {
    private static final int AWAKE = 0;
    private static final int SIGNALLED = 1;
    private static final int ASLEEP = 2;

    private final AtomicInteger state = new AtomicInteger(AWAKE);
    private volatile Thread sleeper;

    /** Wakes the thread, or makes its next {@link #await} return at once. Cheap while it is awake. */
    void signal() {
        if (state.getAndSet(SIGNALLED) == ASLEEP) {
            LockSupport.unpark(sleeper);
        }
    }

    /** Sleeps until signalled, or for the time given. Always called by the same thread. */
    void await(long nanos) {
        // An interrupt would turn every sleep into a busy loop. These threads are stopped by a flag and a signal.
        Thread.interrupted();
        sleeper = Thread.currentThread();
        if (nanos > 0 && state.compareAndSet(AWAKE, ASLEEP)) {
            LockSupport.parkNanos(this, nanos);
        }
        state.set(AWAKE);
    }
}
