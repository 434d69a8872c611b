package io.balsa.raft.internal.client.loop;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.client.BatchingExecutor;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.TaskLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the tasks that change the state of one client and its sessions, one at a time and in their order. Callers, timers and responses all
 * enqueue here, so that state needs no locks. Tasks never block and never run application code.
 *
 * <p>A task that throws may leave that state half changed. So each owner of state has a {@linkplain #onFailure repair}, which starts over.
 *
 * <p>The loop has no thread of its own; see {@link Turns}. It still runs tasks after the client is closed, so none is lost. Thread-safe.
 */
// The failure of a continuation starts the repair, or reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Loop implements Executor {
    /** The part of a {@link Timer} that a loop needs. */
    public interface Alarms {
        /** See {@link Timer#schedule}. */
        Runnable schedule(long delayNanos, Runnable task);
    }

    private final Turns turns;
    private final Alarms alarms;

    public Loop(Turns turns, Alarms alarms) {
        this.turns = turns;
        this.alarms = alarms;
    }

    /** This loop for an owner whose timers stop before those of the client. */
    public Loop with(Alarms ownAlarms) {
        return new Loop(turns, ownAlarms);
    }

    /** This loop for a {@link BatchingExecutor}, which then gathers the completions of one turn. */
    public TaskLoop asTaskLoop() {
        return new TaskLoop() {
            @Override
            public void execute(Runnable task) {
                Loop.this.execute(task);
            }

            @Override
            public void beforeNextLook(Runnable task) {
                Loop.this.execute(task);
            }

            @Override
            public void schedule(Runnable task, long delayNanos) {
                Loop.this.schedule(delayNanos, task);
            }

            @Override
            public boolean isCurrent() {
                return inLoop();
            }
        };
    }

    /** Whether the caller is a task of this loop. */
    public boolean inLoop() {
        return turns.isCurrent();
    }

    /** Runs a task after all that are queued. If the caller is a task itself, that one returns first. */
    @Override
    public void execute(Runnable task) {
        turns.add(task);
    }

    /** Runs a task at once if the caller is in the loop, and enqueues it otherwise. */
    public void run(Runnable task) {
        if (inLoop()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /** Starts a request in the loop, as {@link #run} does, and returns its result. */
    public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> request) {
        if (inLoop()) {
            return Futures.begin(request);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        execute(() -> {
            try {
                Futures.pass(request, result);
            } catch (Error defect) {
                failed(defect);
                FullHeap.outlast(defect);
                result.completeExceptionally(defect);
            }
        });
        return result;
    }

    /** Runs an action as a task when a future is complete. It gets the value, or the unwrapped failure. */
    public <T> void when(CompletableFuture<T> future, BiConsumer<? super T, Throwable> action) {
        follow(future, (value, failure) -> execute(() -> action.accept(value, Futures.unwrap(failure))));
    }

    /** Like {@link CompletableFuture#whenComplete}, which would swallow what the action throws. Here that starts the repair. */
    public <T> void follow(CompletableFuture<T> future, BiConsumer<? super T, Throwable> action) {
        future.handle((value, failure) -> {
            try {
                action.accept(value, failure);
            } catch (RuntimeException | Error defect) {
                failed(defect);
            }
            return null;
        });
    }

    /**
     * A future for a caller, whose continuations run on an executor where the application may block.
     *
     * @param mapping makes its value there; what it throws fails the future
     */
    public <T, R> CompletableFuture<R> deliver(CompletableFuture<T> future, Function<T, R> mapping, Executor callers) {
        CompletableFuture<R> delivered = new CompletableFuture<>();
        follow(future, (value, failure) -> {
            try {
                callers.execute(() -> complete(delivered, value, failure, mapping));
            } catch (OutOfMemoryError | InternalError full) {
                FullHeap.outlast(full);
                callers.execute(() -> complete(delivered, value, failure, mapping));
            }
        });
        return delivered;
    }

    private static <T, R> void complete(
            CompletableFuture<R> target, T value, Throwable failure, Function<T, R> mapping) {
        try {
            Futures.complete(target, failure == null ? mapping.apply(value) : null, failure);
        } catch (RuntimeException | Error thrown) {
            FullHeap.outlast(thrown);
            target.completeExceptionally(thrown);
        }
    }

    /** A copy of a future whose continuations run in the loop, if the loop adds them. */
    public <T> CompletableFuture<T> adopt(CompletableFuture<T> future) {
        CompletableFuture<T> adopted = new CompletableFuture<>();
        when(future, (value, failure) -> Futures.complete(adopted, value, failure));
        return adopted;
    }

    /**
     * Runs a task after a delay, unless its owner is closed before.
     *
     * @return cancels the task. Called in the loop, it also stops a task that is due and queued
     */
    public Runnable schedule(long delayNanos, Runnable task) {
        AtomicBoolean isOver = new AtomicBoolean();
        // The timer runs its task again if the heap was full.
        Runnable once = () -> {
            if (!isOver.getAndSet(true)) {
                task.run();
            }
        };
        Runnable cancelAlarm = alarms.schedule(Math.max(0, delayNanos), () -> execute(once));
        return () -> {
            isOver.set(true);
            cancelAlarm.run();
        };
    }

    /** Reports that an event for this loop may have been lost on another thread. Allocates nothing. */
    public void failed(Throwable failure) {
        turns.damaged(failure);
    }

    /**
     * Adds a repair. It runs in the loop after a task has failed, and again if the heap is full meanwhile, so it must be idempotent.
     *
     * @return removes it
     */
    public Runnable onFailure(Consumer<Throwable> repair) {
        run(() -> turns.repairs().add(repair));
        return () -> execute(() -> turns.repairs().remove(repair));
    }
}
