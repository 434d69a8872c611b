package io.balsa.raft.internal.client;

/** Interrupts a thread at most once, and only while it runs a piece of work. Such work may be nested. For Balsa's modules. Thread-safe. */
public final class WorkInterrupter implements AutoCloseable {
    private static final ThreadLocal<WorkInterrupter> INNERMOST = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();
    private final WorkInterrupter outer = INNERMOST.get();
    private final ThreadState state = outer == null ? new ThreadState() : outer.state;

    /** An uninterruptible wait hides the status while it lasts, so it is also read at the start. */
    private final boolean beganInterrupted;

    private boolean isClosed;
    private boolean hasInterrupted;

    /** Shared by the nested work of a thread, which has only one interrupt status. Its monitor guards all their fields. */
    private static final class ThreadState {
        /** How many pieces of work were interrupted, and are not closed yet. */
        private int interruptedWork;

        /** Whether the application's own interrupt was pending when the first of them was interrupted. */
        private boolean wasInterrupted;
    }

    private WorkInterrupter() {
        synchronized (state) {
            beganInterrupted = state.interruptedWork == 0 && thread.isInterrupted();
        }
    }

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
    public void interrupt() {
        synchronized (state) {
            if (!isClosed && !hasInterrupted) {
                hasInterrupted = true;
                if (state.interruptedWork++ == 0) {
                    state.wasInterrupted = beganInterrupted || thread.isInterrupted();
                }
                thread.interrupt();
            }
        }
    }

    /** Whether the work was interrupted. */
    public boolean hasInterrupted() {
        synchronized (state) {
            return hasInterrupted;
        }
    }

    /** Sets the interrupt status again if the application's own interrupt caused a failure that the caller will not rethrow. */
    public void keepInterruptOf(Throwable failure) {
        synchronized (state) {
            if (failure instanceof InterruptedException && !hasInterrupted) {
                thread.interrupt();
            }
        }
    }

    /**
     * Restores the interrupt status that this work's interrupt found. An interrupt of enclosing work is set again, because this work may
     * have consumed it.
     */
    @Override
    public void close() {
        synchronized (state) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            if (hasInterrupted) {
                state.interruptedWork--;
            }
            if (state.interruptedWork > 0 || (hasInterrupted && state.wasInterrupted)) {
                thread.interrupt();
            } else if (hasInterrupted) {
                Thread.interrupted();
            }
        }
        if (outer == null) {
            // The thread may belong to a pool that outlives the application's class loader.
            INNERMOST.remove();
        } else {
            INNERMOST.set(outer);
        }
    }
}
