package io.balsa.raft.internal.platform.threads;

import io.balsa.raft.internal.port.TaskLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** The thread of a {@link TaskLoop}, which gives turns to tasks between its own work on network connections. */
final class LoopThread extends TaskThread {
    /** How often tasks have their turns before the loop looks at its connections again. */
    private static final int MAX_PASSES = 16;

    private final TaskLoop loop;
    private final Runnable turns = this::run;
    private final Runnable look = this::onLook;
    /** Whether the loop has been asked to run {@link #turns}. */
    private final AtomicBoolean requested = new AtomicBoolean();

    private volatile boolean running;

    // Used by the loop only.
    private boolean hasTimer;
    private long timerNanos;
    /** Whether tasks had turns since the loop last looked at its connections. */
    private boolean mustLook;

    private boolean requestedBeforeLook;

    LoopThread(TaskLoop loop, LongSupplier nanoTime) {
        super(nanoTime);
        this.loop = loop;
    }

    @Override
    boolean isCurrent() {
        return loop.isCurrent();
    }

    @Override
    void wake() {
        if (!requested.get() && requested.compareAndSet(false, true)) {
            execute();
        }
    }

    private void execute() {
        try {
            loop.execute(turns);
        } catch (RejectedExecutionException | OutOfMemoryError failure) {
            notSubmitted(failure);
        }
    }

    /** After a full heap no later signal or timer is certain to wake the loop, so its tasks fail, and their node halts. */
    private void notSubmitted(Throwable failure) {
        requested.set(false);
        if (failure instanceof OutOfMemoryError) {
            for (ThreadSlot slot : slots()) {
                slot.tell(failure);
            }
        } else {
            endStoppedTasks();
        }
    }

    /** The loop has ended before its tasks. The threads that wait for the end of a task must not wait for ever. */
    private void endStoppedTasks() {
        // While the loop is still in its last turns, it calls this method itself at the end of them.
        if (running) {
            return;
        }
        for (ThreadSlot slot : slots()) {
            slot.endIfStopping();
        }
    }

    /** Gives turns until no task has work, so that a received message becomes an append, a sync and an answer without a pause. */
    private void run() {
        if (mustLook) {
            // A client that sends without a pause must not keep the loop from reading the answers of other servers.
            requestedBeforeLook = true;
            return;
        }
        try {
            loop.beforeNextLook(look);
        } catch (RejectedExecutionException | OutOfMemoryError failure) {
            notSubmitted(failure);
            return;
        }
        mustLook = true;
        running = true;
        long idle = 0;
        try {
            for (int pass = 0; pass < MAX_PASSES && idle == 0; pass++) {
                idle = giveTurns();
            }
        } finally {
            running = false;
            requested.set(false);
            // A signal that came while the request stood did not make another.
            if (idle == 0 || isAnySignalled()) {
                wake();
            } else if (idle != Long.MAX_VALUE) {
                wakeIn(idle);
            }
        }
    }

    private void onLook() {
        mustLook = false;
        if (requestedBeforeLook) {
            requestedBeforeLook = false;
            execute();
        }
    }

    private void wakeIn(long nanos) {
        long due = nanoTime() + nanos;
        if (hasTimer && timerNanos - due <= 0) {
            return;
        }
        try {
            loop.schedule(() -> onTimer(due), nanos);
            hasTimer = true;
            timerNanos = due;
        } catch (RejectedExecutionException | OutOfMemoryError failure) {
            notSubmitted(failure);
        }
    }

    private void onTimer(long due) {
        // Otherwise an earlier timer has taken its place.
        if (hasTimer && timerNanos == due) {
            hasTimer = false;
            wake();
        }
    }
}
