package io.balsa.raft.internal.platform.threads;

import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A {@link TaskThread} that does nothing else. It starts with its first task and ends when it is stopped. */
class WorkerThread extends TaskThread {
    private final String name;
    private final Wakeup wakeup = new Wakeup();
    private volatile Thread thread;
    private volatile boolean stopping;
    private volatile boolean ended;

    /** Whether the start of the thread is being retried. Guarded by this. */
    private boolean isStarting;

    WorkerThread(String name, LongSupplier nanoTime) {
        super(nanoTime);
        this.name = name;
    }

    @Override
    final void wake() {
        wakeup.signal();
    }

    @Override
    final boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    @Override
    final void add(ThreadSlot slot) {
        super.add(slot);
        if (ended) {
            slot.end();
        }
    }

    @Override
    final synchronized boolean ensureStarted() {
        if (thread == null && !stopping && !isStarting) {
            isStarting = true;
            try {
                ThreadShortage.start(this::startThread);
            } catch (Throwable notRetried) {
                isStarting = false;
                throw notRetried;
            }
        }
        return !isStarting;
    }

    private synchronized void startThread() {
        if (!ended) {
            Thread starting = newThread(this::run, name);
            starting.setDaemon(true);
            thread = starting;
            try {
                starting.start();
            } catch (Throwable noThread) {
                thread = null;
                throw noThread;
            }
        }
        isStarting = false;
    }

    /** Overridden by tests. */
    Thread newThread(Runnable turns, String threadName) {
        return new Thread(turns, threadName);
    }

    private void run() {
        while (!stopping) {
            long idle = giveTurns();
            if (idle > 0) {
                wakeup.await(idle);
            }
        }
        ended = true;
        for (ThreadSlot slot : slots()) {
            slot.end();
        }
    }

    /** Ends the thread after the current turn, and with it the tasks that are still on it. */
    final synchronized void stop() {
        stopping = true;
        // Without a thread no other code ends a task that is added later. A delayed one must still end its tasks.
        ended |= thread == null && !(isStarting && slots().length > 0);
        wakeup.signal();
    }

    /**
     * Waits for the thread to end.
     *
     * @return whether it has ended or was never started, or the caller is this thread
     */
    final boolean join(long millis) throws InterruptedException {
        Thread started = thread;
        if (started == null || started == Thread.currentThread()) {
            return true;
        }
        TimeUnit.MILLISECONDS.timedJoin(started, millis);
        return !started.isAlive();
    }
}
