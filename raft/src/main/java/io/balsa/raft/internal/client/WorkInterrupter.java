package io.balsa.raft.internal.client;

import io.balsa.raft.internal.platform.pools.Urgent;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Interrupts a thread at most once, and only while it runs a piece of work. Such work may be nested. For Balsa's modules. Thread-safe. */
public final class WorkInterrupter implements AutoCloseable {
    /**
     * How long a close lets a virtual thread work before it interrupts it. That interrupt closes the thread's socket,
     * while a database goes on with the statement. A platform thread would have waited for the response, under its
     * lock.
     */
    public static final Duration GRACE = Duration.ofSeconds(10);

    /** Bounds the wait for a grace period, whose timer may be late. */
    static final Duration MAX_GRACE_WAIT = GRACE.plusSeconds(1);

    private static final ThreadLocal<WorkInterrupter> INNERMOST = new ThreadLocal<>();

    private final Thread thread = Thread.currentThread();
    private final WorkInterrupter outer = INNERMOST.get();
    private final ThreadState state = outer == null ? new ThreadState() : outer.state;

    /** An uninterruptible wait hides the status while it lasts, so it is also read at the start. */
    private final boolean beganInterrupted;

    private boolean isClosed;
    private boolean hasInterrupted;

    /** Completes when the work is interrupted or has finished. Null unless a grace period has begun. */
    private CompletableFuture<Void> grace;

    /** Shared by the nested work of a thread, which has only one interrupt status. Its monitor guards all their fields. */
    private static final class ThreadState {
        /** How many pieces of work were interrupted, and are not closed yet. */
        private int interruptedWork;

        /** Whether the application's own interrupt was pending when the first of them was interrupted. */
        private boolean wasInterrupted;

        /** The commit for which interrupts are deferred, or null. */
        private Object commit;

        /** Whether an interrupt waits for the end of that commit. */
        private boolean isInterruptDue;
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
                deliver();
                endGrace();
            }
        }
    }

    private void deliver() {
        if (state.commit == null) {
            thread.interrupt();
        } else {
            state.isInterruptDue = true;
        }
    }

    /**
     * Interrupts work whose lock stays held while a close waits for it: a virtual thread after its {@link #GRACE}, and
     * any other at once. Further calls don't extend that period.
     *
     * @return completes when the work is interrupted or has finished
     */
    // The continuation only cancels the timer.
    @SuppressWarnings("FutureReturnValueIgnored")
    public CompletableFuture<Void> interruptForClose() {
        synchronized (state) {
            // A close does not wait for its own thread.
            if (!thread.isVirtual() || thread == Thread.currentThread() || isWithinInterruptedWork()) {
                interrupt();
            } else if (grace == null && !isClosed) {
                grace = new CompletableFuture<>();
                grace.thenRun(ApplicationThreads.schedule(GRACE, Urgent.task(this::interrupt)));
            }
            return grace == null ? CompletableFuture.completedFuture(null) : grace;
        }
    }

    private boolean isWithinInterruptedWork() {
        return hasInterrupted || (outer != null && outer.isWithinInterruptedWork());
    }

    private void endGrace() {
        if (grace != null) {
            grace.complete(null);
        }
    }

    /** Waits for results of {@link #interruptForClose}. */
    public static void awaitGrace(CompletableFuture<?> graces) {
        Uninterrupted.await(graces, MAX_GRACE_WAIT.toNanos());
    }

    /**
     * Defers the interrupts of the calling thread's work until {@link #resumeAfter}, including one that is pending. On
     * a virtual thread, they would make a commit fail that the database completes.
     *
     * @return false if the thread runs no such work, or is within another commit
     */
    public static boolean deferDuring(Object commit) {
        WorkInterrupter work = INNERMOST.get();
        if (work == null) {
            return false;
        }
        ThreadState state = work.state;
        synchronized (state) {
            if (state.commit != null) {
                return false;
            }
            state.commit = commit;
            state.isInterruptDue = state.interruptedWork > 0 && Thread.interrupted();
            return true;
        }
    }

    /** Delivers the interrupt that the calling thread has deferred during this commit. Further calls do nothing. */
    public static void resumeAfter(Object commit) {
        WorkInterrupter work = INNERMOST.get();
        if (work == null) {
            return;
        }
        ThreadState state = work.state;
        synchronized (state) {
            if (commit.equals(state.commit)) {
                state.commit = null;
                if (state.isInterruptDue && state.interruptedWork > 0) {
                    work.deliver();
                }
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
            endGrace();
            if (state.interruptedWork > 0) {
                deliver();
            } else if (hasInterrupted && state.wasInterrupted) {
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
