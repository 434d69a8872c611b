package io.balsa.raft.internal.memory;

import io.balsa.raft.port.Clock;

/**
 * The clock of one machine of a test. It goes on with real time, and the test can move it forward.
 *
 * <p>The test can also stop the machine. From then on each thread that looks at the clock waits. When the machine goes on, they all see the later
 * time. So nothing on this machine acts meanwhile by an old reading, unless it took that reading before. Thread-safe.
 */
public final class MovableClock implements Clock {
    private volatile boolean isStopped;
    private volatile long movedNanos;

    @Override
    public long nanoTime() {
        if (isStopped) {
            awaitStart();
        }
        return System.nanoTime() + movedNanos;
    }

    @Override
    public long movedNanos() {
        return movedNanos;
    }

    private synchronized void awaitStart() {
        boolean wasInterrupted = false;
        while (isStopped) {
            try {
                wait();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the machine. */
    public synchronized void stop() {
        isStopped = true;
    }

    /** Whether the machine stands still. */
    @Override
    public boolean isStopped() {
        return isStopped;
    }

    /** Lets the machine go on after it was stopped, or moves the clock of one that runs. */
    public synchronized void goOn(long passedNanos) {
        movedNanos += passedNanos;
        isStopped = false;
        notifyAll();
    }
}
