package io.balsa.raft.client;

/** Interrupts a thread at most once, and only while it runs a piece of work. Such work may be nested. For Balsa's modules. Thread-safe. */
public final class WorkInterrupter implements AutoCloseable {
    private static final ThreadLocal<WorkInterrupter> INNERMOST = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();
    private final WorkInterrupter outer = INNERMOST.get();
    private boolean isClosed;
    private boolean hasInterrupted;

    private WorkInterrupter() {}

    /** Begins work on the calling thread, which must also close the result. */
    public static WorkInterrupter begin() {
        WorkInterrupter interrupter = new WorkInterrupter();
        INNERMOST.set(interrupter);
        return interrupter;
    }

    /** The thread that runs the work. */
    public Thread thread() {
        return thread;
    }

    /** Interrupts the thread, unless the work has finished or was interrupted before. */
    public synchronized void interrupt() {
        if (!isClosed && !hasInterrupted) {
            hasInterrupted = true;
            thread.interrupt();
        }
    }

    /** Whether the work was interrupted. */
    public synchronized boolean hasInterrupted() {
        return hasInterrupted;
    }

    /** Clears this work's interrupt. An interrupt of enclosing work is set again, because this work may have consumed it. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (hasInterrupted) {
                Thread.interrupted();
            }
        }
        if (outer == null) {
            // The thread may belong to a pool that outlives the application's class loader.
            INNERMOST.remove();
            return;
        }
        INNERMOST.set(outer);
        for (WorkInterrupter work = outer; work != null; work = work.outer) {
            if (work.hasInterrupted()) {
                thread.interrupt();
            }
        }
    }
}
