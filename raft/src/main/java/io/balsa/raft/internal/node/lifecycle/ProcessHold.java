package io.balsa.raft.internal.node.lifecycle;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the process running after {@code main} has returned. It is a thread that only waits. All other threads of nodes are daemons.
 * Thread-safe.
 */
public final class ProcessHold implements AutoCloseable {
    private static final long JOIN_MILLIS = 5_000;

    private final CountDownLatch released = new CountDownLatch(1);
    private final Thread thread;

    /** @param owner part of the thread's name */
    public ProcessHold(String owner) {
        thread = new Thread(this::awaitRelease, "balsa-process-" + owner);
        // A new thread is a daemon if the thread that makes it is one.
        thread.setDaemon(false);
    }

    public void begin() {
        thread.start();
    }

    private void awaitRelease() {
        boolean isReleased = false;
        while (!isReleased) {
            try {
                released.await();
                isReleased = true;
            } catch (InterruptedException notForThisThread) {
                // Only release() ends it.
            }
        }
    }

    /** Lets the process end, from any thread, also before {@link #begin}. */
    void release() {
        released.countDown();
    }

    /** Lets the process end, and waits until the thread is gone. */
    @Override
    public void close() {
        release();
        try {
            if (thread.getState() != Thread.State.NEW) {
                TimeUnit.MILLISECONDS.timedJoin(thread, JOIN_MILLIS);
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }
}
