package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Futures;
import io.balsa.statemachine.session.SessionRuntime;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks that change the state of one client, one at a time and in their order. Callers, timers and responses all enqueue here, so that
 * state needs no locks. Tasks never block and never run application code.
 *
 * <p>The loop has no thread of its own; see {@link SessionRuntime#loop}. It still runs tasks after the client is closed, so none is lost. Thread-safe.
 */
// The failure of a continuation is logged, or reaches the future that it completes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Loop implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(Loop.class);

    /** After these the thread gets to its other work, such as reading responses. */
    private static final int MAX_TASKS_PER_TURN = 1_024;

    private final SessionRuntime runtime;
    private final Executor idle;
    private final Executor busy;
    private final Runnable turn = this::turn;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** Set from the submission of a turn until the queue is empty. */
    private final AtomicBoolean hasTurn = new AtomicBoolean();
    /** Need not be volatile: a thread finds itself here only after its own write. */
    private Thread owner;

    public Loop(SessionRuntime runtime) {
        this.runtime = runtime;
        this.idle = runtime.loop();
        this.busy = runtime.busyLoop();
    }

    /** Whether the caller is a task of this loop. */
    public boolean inLoop() {
        return owner == Thread.currentThread();
    }

    /** Runs a task after all that are queued. If the caller is a task itself, that one returns first. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (!hasTurn.get() && hasTurn.compareAndSet(false, true)) {
            submitTurn(idle);
        }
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
        execute(() -> Futures.pass(request, result));
        return result;
    }

    /** Runs an action as a task when a future is complete. It gets the value, or the unwrapped failure. */
    public <T> void when(CompletableFuture<T> future, BiConsumer<? super T, Throwable> action) {
        future.whenComplete((value, failure) -> execute(() -> action.accept(value, Futures.unwrap(failure))));
    }

    /** A copy of a future whose continuations run in the loop, if the loop adds them. */
    public <T> CompletableFuture<T> adopt(CompletableFuture<T> future) {
        return Futures.handOver(future, this);
    }

    /**
     * Runs a task after a delay, unless the client is closed before.
     *
     * @return cancels the task. Called in the loop, it also stops a task that is due and queued
     */
    public Runnable schedule(long delayNanos, Runnable task) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        Runnable cancelTimer = runtime.schedule(
                Math.max(0, delayNanos),
                () -> execute(() -> {
                    if (!isCancelled.get()) {
                        task.run();
                    }
                }));
        return () -> {
            isCancelled.set(true);
            cancelTimer.run();
        };
    }

    private void submitTurn(Executor thread) {
        try {
            thread.execute(turn);
        } catch (RejectedExecutionException | OutOfMemoryError noThread) {
            // For example, the network thread has exited with its client. Callers still wait for their failures.
            turn();
        }
    }

    private void turn() {
        int left = MAX_TASKS_PER_TURN;
        do {
            owner = Thread.currentThread();
            for (Runnable task; left > 0 && (task = tasks.poll()) != null; left--) {
                runSafely(task);
            }
            owner = null;
            if (left == 0) {
                submitTurn(busy);
                return;
            }
            hasTurn.set(false);
            // A task that came after the last poll found the turn still taken.
        } while (!tasks.isEmpty() && hasTurn.compareAndSet(false, true));
    }

    private static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error defect) {
            // The next tasks belong to other callers.
            LOG.error("a task of the client's loop failed", defect);
        }
    }
}
