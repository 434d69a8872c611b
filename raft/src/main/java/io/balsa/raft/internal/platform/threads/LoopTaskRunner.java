package io.balsa.raft.internal.platform.threads;

import io.balsa.raft.internal.port.TaskLoop;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Runs the tasks of a node on the thread that also reads and writes its network connections, so that a command is rarely handed from
 * one thread to another. Tasks whose turns are long move to threads of their own, and whole snapshots always have one.
 *
 * <p>For one node, or a few; for many groups see {@link SharedTaskRunner}. Thread-safe. It needs no closing: the owner of the loop
 * ends it after the nodes. All threads are daemons.
 */
public final class LoopTaskRunner implements TaskRunner {
    private static final long SLOW_NANOS = TimeUnit.MICROSECONDS.toNanos(600);

    private final LoopThread loop;
    private final LongSupplier nanoTime;

    /** @param loop must outlive the nodes */
    public LoopTaskRunner(TaskLoop loop) {
        this(loop, System::nanoTime);
    }

    LoopTaskRunner(TaskLoop loop, LongSupplier nanoTime) {
        this.loop = new LoopThread(Objects.requireNonNull(loop, "loop"), nanoTime);
        this.nanoTime = nanoTime;
    }

    @Override
    public TaskSlot slot(String name) {
        return slot(name, TaskKind.DRIVER);
    }

    @Override
    public TaskSlot slot(String name, TaskKind kind) {
        return switch (kind) {
            case DRIVER -> new ThreadSlot(kind, loop, Optional.empty());
            case APPLY, LOG -> movable(name, kind);
            case BULK -> TaskRunner.ownThreads().slot(name);
        };
    }

    @Override
    public Runnable watch(LongConsumer check) {
        return Watchdog.add(check);
    }

    /** Runs an action before the next turn of a log or state machine, at the latest. Does nothing unless the caller is on the thread of the loop. */
    public void beforeSync(Runnable action) {
        if (loop.isCurrent()) {
            loop.afterTurns(action);
        }
    }

    private TaskSlot movable(String name, TaskKind kind) {
        return MovableSlot.withOwnThread(kind, loop, new WorkerThread(name, nanoTime), SLOW_NANOS);
    }
}
