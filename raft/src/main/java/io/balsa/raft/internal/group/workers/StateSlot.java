package io.balsa.raft.internal.group.workers;

import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Runs a task on any thread of a pool, and holds that thread only while the task has work. */
public final class StateSlot implements TaskSlot {
    private enum Stage {
        IDLE,
        RUNNING,
        /** Another turn follows. Also the stage before the start and after the end, so that a signal starts no thread then. */
        SIGNALLED
    }

    private final Executor pool;
    private final Timer timer;
    private final Runnable turns = this::giveTurns;
    private final Runnable wake = this::signal;
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.SIGNALLED);
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile Task task;
    private volatile boolean stopping;
    private volatile Thread current;

    // Used by one thread at a time.
    private Consumer<Throwable> onFailure;
    private boolean hasBegun;
    /** Null before the first alarm. */
    private Runnable cancelAlarm;

    private long alarmNanos;

    public StateSlot(Executor pool, Timer timer) {
        this.pool = pool;
        this.timer = timer;
    }

    @Override
    public void start(Task newTask, Consumer<Throwable> newOnFailure) {
        onFailure = newOnFailure;
        task = newTask;
        pool.execute(turns);
    }

    @Override
    public void signal() {
        if (stage.getAndSet(Stage.SIGNALLED) == Stage.IDLE) {
            try {
                pool.execute(turns);
            } catch (OutOfMemoryError full) {
                // No turn follows, so the next signal must try again.
                stage.set(Stage.IDLE);
                throw full;
            }
        }
    }

    @Override
    public void stop() {
        stopping = true;
        signal();
    }

    @Override
    public boolean join(long millis) throws InterruptedException {
        return task == null || isCurrent() || ended.await(millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean isCurrent() {
        return current == Thread.currentThread();
    }

    private void giveTurns() {
        do {
            stage.getAndSet(Stage.RUNNING);
            current = Thread.currentThread();
            // An interrupt that other code left behind would close the files of this task.
            boolean unused = Thread.interrupted();
            if (stopping || !turn()) {
                end();
                return;
            }
            current = null;
        } while (!stage.compareAndSet(Stage.RUNNING, Stage.IDLE));
    }

    /** Returns false if the task has failed. */
    private boolean turn() {
        try {
            if (!hasBegun) {
                hasBegun = true;
                task.onStart();
            }
            if (task.doWork() > 0) {
                stage.set(Stage.SIGNALLED);
            } else {
                wakeIn(task.idleNanos());
            }
            return true;
        } catch (Throwable failure) {
            tell(failure);
            return false;
        }
    }

    private void wakeIn(long nanos) {
        if (nanos == Long.MAX_VALUE) {
            return;
        }
        long now = timer.nanoTime();
        long pendingNanos = cancelAlarm == null ? 0 : alarmNanos - now;
        if (pendingNanos <= 0 || pendingNanos > nanos) {
            cancelAlarm();
            cancelAlarm = timer.schedule(nanos, wake);
            alarmNanos = now + nanos;
        }
    }

    private void cancelAlarm() {
        if (cancelAlarm != null) {
            cancelAlarm.run();
        }
    }

    private void end() {
        stage.set(Stage.SIGNALLED);
        try {
            cancelAlarm();
            task.onClose();
        } catch (Throwable failure) {
            tell(failure);
        } finally {
            current = null;
            ended.countDown();
        }
    }

    private void tell(Throwable failure) {
        try {
            onFailure.accept(failure);
        } catch (Throwable another) {
            current.getUncaughtExceptionHandler().uncaughtException(current, another);
        }
    }
}
