package io.balsa.raft.internal.platform.threads;

import java.lang.invoke.VarHandle;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.Consumer;

/** Runs a task on a {@link TaskThread}. */
class ThreadSlot implements TaskSlot {
    private enum Stage {
        IDLE,
        RUNNING,
        /** It is queued, or will be after its turn. Also the stage before the start, so that a signal queues nothing then. */
        SIGNALLED
    }

    private static final AtomicReferenceFieldUpdater<ThreadSlot, Stage> STAGE =
            AtomicReferenceFieldUpdater.newUpdater(ThreadSlot.class, Stage.class, "stage");

    /** Later times could not be compared by their difference. */
    private static final long MAX_TIMER_NANOS = Long.MAX_VALUE / 4;

    private final TaskKind kind;
    private final Optional<WorkerThread> ownThread;
    private final AtomicBoolean ending = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Runnable signalling = this::signal;
    private volatile TaskThread thread;
    private volatile Task task;
    private volatile Consumer<Throwable> onFailure;
    private volatile Stage stage = Stage.SIGNALLED;
    private volatile boolean stopping;

    // Used by the task's thread only.
    private boolean begun;
    private boolean waiting;
    private long waitingSinceNanos;

    /** The link of a {@link ReadyQueue}. */
    ThreadSlot next;

    /** Its position in a {@link TimerHeap}. */
    int timerPosition;

    /** @param ownThread ends with the task */
    ThreadSlot(TaskKind kind, TaskThread thread, Optional<WorkerThread> ownThread) {
        this.kind = kind;
        this.thread = thread;
        this.ownThread = ownThread;
    }

    @Override
    public final void start(Task newTask, Consumer<Throwable> newOnFailure) {
        onFailure = newOnFailure;
        task = newTask;
        try {
            thread.ensureStarted();
            thread.add(this);
            thread.enqueue(this);
        } catch (Throwable noThread) {
            // Otherwise join would wait for a task that never has a turn.
            end();
            throw noThread;
        }
    }

    @Override
    public final void signal() {
        // Queues publish their elements without a full fence, so the read below could come before that. The task
        // would then take the signal back, find an empty queue, and sleep although an element arrives.
        VarHandle.fullFence();
        if (stage != Stage.SIGNALLED && STAGE.getAndSet(this, Stage.SIGNALLED) == Stage.IDLE) {
            thread.enqueue(this);
        }
    }

    /** Calls {@link #signal}; always the same object, for {@link TaskThread#afterTurns}. */
    final Runnable signalling() {
        return signalling;
    }

    @Override
    public final void stop() {
        stopping = true;
        signal();
        // The task may be queued on a loop that has ended.
        thread.wake();
    }

    @Override
    public final boolean join(long millis) throws InterruptedException {
        if (task == null || isCurrent()) {
            return true;
        }
        // If the caller is another task of the same thread, this one can't end before the caller returns.
        if (!ended.await(thread.isCurrent() ? 0 : millis, TimeUnit.MILLISECONDS)) {
            return false;
        }
        return ownThread.isEmpty() || ownThread.get().join(millis);
    }

    @Override
    public final boolean isCurrent() {
        return thread.isIn(this);
    }

    @Override
    public final long queuedDrivers() {
        return thread.queuedDrivers();
    }

    final TaskKind kind() {
        return kind;
    }

    final Task task() {
        return task;
    }

    final boolean isOn(TaskThread other) {
        return thread == other;
    }

    /** Whether the caller is the thread on which the task has its turns. */
    final boolean isOnCurrentThread() {
        return thread.isCurrent();
    }

    /** Whether a task that is due lets others go first. It does so for a limited time. */
    final boolean waits(long now, long maxNanos) {
        if (stopping || !task.mayWait()) {
            waiting = false;
            return false;
        }
        if (!waiting) {
            waiting = true;
            waitingSinceNanos = now;
        }
        return now - waitingSinceNanos < maxNanos;
    }

    /**
     * Gives the task a turn, or ends it if it was stopped.
     *
     * @param now when the turn begins
     * @return when it ended
     */
    final long turn(long now) {
        stage = Stage.RUNNING;
        try {
            return run(now);
        } finally {
            // Last, since a task that has moved may have its next turn at once.
            if (!ending.get() && (stopping || !STAGE.compareAndSet(this, Stage.RUNNING, Stage.IDLE))) {
                stage = Stage.SIGNALLED;
                thread.enqueue(this);
            }
        }
    }

    private long run(long now) {
        TaskThread here = thread;
        if (stopping || ending.get()) {
            here.timers.cancel(this);
            end();
            return now;
        }
        waiting = false;
        try {
            if (movesBeforeTurn(now)) {
                return now;
            }
            if (!begun) {
                begun = true;
                task.onStart();
            }
            int work = task.doWork();
            long idle = work > 0 ? Long.MAX_VALUE : task.idleNanos();
            long endedNanos = here.nanoTime();
            if (work > 0) {
                stage = Stage.SIGNALLED;
            } else if (idle > MAX_TIMER_NANOS) {
                here.timers.cancel(this);
            } else {
                here.timers.set(this, here.dueNanos(endedNanos, idle));
            }
            took(now, endedNanos, work);
            return endedNanos;
        } catch (Throwable failure) {
            here.timers.cancel(this);
            fail(failure);
            return here.nanoTime();
        }
    }

    /** Moves the task to another thread if its next turn should not run on this one. Returns whether it did. */
    boolean movesBeforeTurn(long now) {
        return false;
    }

    /** A turn has ended, and the thread goes on with other tasks. */
    void took(long beganNanos, long endedNanos, int work) {}

    /** Goes on with the task on another thread. By the current one, at the beginning or end of a turn. */
    final void moveTo(TaskThread other) {
        // First, since it fails if the heap is full. The task is then still on this one, which ends it.
        other.ensureStarted();
        thread.timers.cancel(this);
        thread.remove(this);
        thread = other;
        stage = Stage.SIGNALLED;
        other.add(this);
    }

    /** Ends a task whose thread has ended before it. From any thread. */
    final void endIfStopping() {
        if (stopping) {
            end();
        }
    }

    private void fail(Throwable failure) {
        tell(failure);
        end();
    }

    /** Ends the task, once. */
    final void end() {
        // First, since this fails if the heap is full. The task can then still be ended later.
        thread.remove(this);
        if (!ending.compareAndSet(false, true)) {
            return;
        }

        try {
            task.onClose();
        } catch (Throwable failure) {
            tell(failure);
        }
        ownThread.ifPresent(WorkerThread::stop);
        ended.countDown();
    }

    /** Reports a failure. Other tasks on this thread must go on even if the handling of the failure fails. */
    final void tell(Throwable failure) {
        try {
            onFailure.accept(failure);
        } catch (Throwable another) {
            Thread current = Thread.currentThread();
            current.getUncaughtExceptionHandler().uncaughtException(current, another);
        }
    }
}
