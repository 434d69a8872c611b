package io.balsa.raft.internal.client.loop;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Decides which thread runs the tasks of a {@link Loop}. A turn runs what is queued, and only one turn runs at a time.
 *
 * <p>Turns prefer one thread, such as that of the network. That thread may hang or die, as a node's does with its disk. So the timer takes over a
 * turn that has not begun, and until the thread is back, whichever thread enqueues a task runs it. Thread-safe.
 */
public final class Turns {
    private static final Log LOG = Log.of(Loop.class);
    private static final FullHeap.Message REPAIR_FAILED =
            new FullHeap.Message(LOG, "the client could not recover from {}");

    /** After these the thread gets to its other work, such as reading responses. */
    private static final int MAX_TASKS_PER_TURN = 1_024;

    private static final long TAKEOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int IDLE = 0;
    private static final int SUBMITTED = 1;
    private static final int RUNNING = 2;

    private final Executor thread;
    private final Executor relief;
    private final Timer timer;
    private final Runnable afterTasks;
    private final Runnable onThread = this::onThread;
    private final Runnable turn = this::turn;
    private final Runnable takeOver = this::takeOver;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** Whether the preferred thread has a turn that it has not come to. */
    private volatile boolean isAwaited;

    private volatile boolean isThreadLate;

    /** A failure that may have lost an event or left state half changed; null if there is none. */
    private volatile Throwable damage;

    /** Need not be volatile: a thread finds itself here only after its own write. */
    private Thread owner;

    /** Owned by the loop. */
    private final List<Consumer<Throwable>> repairs = new ArrayList<>();

    /**
     * @param thread the preferred thread
     * @param relief runs the next turn when one has left tasks behind
     * @param afterTasks the last step of each turn
     */
    public Turns(Executor thread, Executor relief, Timer timer, Runnable afterTasks) {
        this.thread = thread;
        this.relief = relief;
        this.timer = timer;
        this.afterTasks = afterTasks;
        FullHeap.prepare();
    }

    boolean isCurrent() {
        return owner == Thread.currentThread();
    }

    public List<Consumer<Throwable>> repairs() {
        return repairs;
    }

    void add(Runnable task) {
        try {
            tasks.add(task);
        } catch (OutOfMemoryError full) {
            FullHeap.outlast(full);
            tasks.add(task);
        }
        wake();
    }

    /** Has the loop repair its state before its next task. Allocates nothing. */
    void damaged(Throwable failure) {
        damage = failure;
        wake();
    }

    private void wake() {
        if (state.get() != IDLE || !state.compareAndSet(IDLE, SUBMITTED)) {
            return;
        }
        if (isThreadLate && isAwaited) {
            turn();
        } else {
            isAwaited = true;
            if (!submit(thread, onThread)) {
                isAwaited = false;
                turn();
            }
        }
    }

    /** Returns false if the caller must run the turn. */
    private boolean submit(Executor executor, Runnable next) {
        try {
            executor.execute(next);
            if (state.get() == SUBMITTED && !isWatched.get() && isWatched.compareAndSet(false, true)) {
                timer.schedule(TAKEOVER_NANOS, takeOver);
            }
            return true;
        } catch (RejectedExecutionException | OutOfMemoryError | InternalError noThread) {
            // For example, the network thread has exited with its client. Callers still wait for their failures.
            isWatched.set(false);
            return false;
        }
    }

    private void onThread() {
        isAwaited = false;
        isThreadLate = false;
        turn();
    }

    private void takeOver() {
        isWatched.set(false);
        isThreadLate = isAwaited;
        turn();
    }

    /** Runs the submitted turn on the calling thread, unless another thread has begun it. */
    public void turn() {
        if (!state.compareAndSet(SUBMITTED, RUNNING)) {
            return;
        }
        int left = MAX_TASKS_PER_TURN;
        do {
            owner = Thread.currentThread();
            repair();
            for (Runnable task; left > 0 && (task = tasks.poll()) != null; left--) {
                run(task);
            }
            run(afterTasks);
            owner = null;
            if (left == 0) {
                state.set(SUBMITTED);
                if (submit(relief, turn) || !state.compareAndSet(SUBMITTED, RUNNING)) {
                    return;
                }
                left = MAX_TASKS_PER_TURN;
            }
            state.set(IDLE);
            // A task that came after the last poll found the turn still running.
        } while ((!tasks.isEmpty() || damage != null) && state.compareAndSet(IDLE, RUNNING));
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            damage = failure;
        }
        repair();
    }

    private void repair() {
        for (Throwable failure = damage; failure != null; failure = damage) {
            damage = null;
            FullHeap.outlast(failure);
            try {
                LOG.error(
                        "a task of the client has failed; the client fails its calls, reconnects and goes on", failure);
                // The last owner is the outermost one, which should stop using the others first.
                for (int i = repairs.size() - 1; i >= 0; i--) {
                    repairs.get(i).accept(failure);
                }
            } catch (RuntimeException | Error defect) {
                if (FullHeap.caused(defect)) {
                    damage = defect;
                } else {
                    REPAIR_FAILED.log(failure, defect);
                }
            }
        }
    }
}
