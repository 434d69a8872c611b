package io.balsa.raft.internal.client;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.TaskLoop;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Collects the tasks of one turn of a network thread, and passes them to another executor as one task. To wake a thread costs more than most
 * continuations of an application. Several threads would also contend for the same queues and counters.
 *
 * <p>A batch whose tasks are slow or block is split: the other executor gets the rest of them one by one, usually within 10 ms. The collected tasks
 * begin in their order. For each rejection by the other executor, one of them is logged and dropped. Thread-safe.
 */
public final class BatchingExecutor implements Executor {
    private static final Log LOG = Log.of(BatchingExecutor.class);
    private static final FullHeap.Message TASK_FAILED = new FullHeap.Message(LOG, "a task for {} has failed");
    private static final FullHeap.Message TASK_DROPPED =
            new FullHeap.Message(LOG, "a task is dropped, since {} rejected it");
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Tasks that take longer than this on average gain more by several threads than they lose by the hand-over. */
    private static final long SLOW_TASK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** The time of fewer tasks says little, since their thread may have waited for a processor. */
    private static final int TIMED_TASKS = 8;

    /** Null if all batches come from {@link #executeAll}. */
    private final TaskLoop loop;

    private final Consumer<Runnable> early;
    private final Executor target;
    private final Timer timer;
    private final Executor relay;
    private final Runnable handOn = this::handOn;
    private final Runnable runOne = this::runOne;
    private final Runnable offerOne = this::offerOne;

    /** The tasks that have not begun. The other executor gets only permits to run the next ones, so that a split keeps their order. */
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** The size of the next batch. Used only by the thread of the loop. */
    private int gathered;
    /** The number of tasks in all batches so far. Written only by the thread of the loop. */
    private volatile long batched;
    /** How many of these a batch has begun, or a split has passed on. */
    private final AtomicLong claimed = new AtomicLong();

    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** For a source that has no loop, and passes its batches to {@link #executeAll}. */
    public BatchingExecutor(Executor target) {
        this(null, target);
    }

    /** @param loop collects tasks from its own thread; tasks from other threads are passed on at once */
    public BatchingExecutor(TaskLoop loop, Executor target) {
        this(loop, action -> {}, target);
    }

    /**
     * For a loop whose tasks may wait for a disk.
     *
     * @param early gets the action that ends a batch, and may run it on the thread of the loop before such a wait. The loop runs it in any case
     */
    public BatchingExecutor(TaskLoop loop, Consumer<Runnable> early, Executor target) {
        this(loop, early, target, ApplicationThreads.TIMER, ApplicationThreads.shared());
    }

    /**
     * @param timer must outlive the loop, since the last batch may block too
     * @param relay calls the target for the timer. A target that was closed runs tasks on the calling thread, and the timer must not block
     */
    BatchingExecutor(TaskLoop loop, Consumer<Runnable> early, Executor target, Timer timer, Executor relay) {
        this.loop = loop;
        this.early = early;
        this.target = target;
        this.timer = timer;
        this.relay = relay;
    }

    @Override
    public void execute(Runnable task) {
        if (loop == null || !loop.isCurrent()) {
            target.execute(task);
            return;
        }
        tasks.add(task);
        if (gathered++ == 0) {
            try {
                // Runs after the present read and all tasks that it leads to.
                loop.execute(handOn);
                early.accept(handOn);
            } catch (RuntimeException | Error hasEnded) {
                handOn();
            }
        }
    }

    /**
     * Passes on tasks as one batch. The caller takes the place of the loop's thread, so one lock must guard all calls.
     */
    public void executeAll(List<Runnable> batch) {
        try {
            for (Runnable task : batch) {
                tasks.add(task);
                gathered++;
            }
        } finally {
            handOn();
        }
    }

    /** Passes on the rest of all batches one by one. Call this before the other executor is closed, so that it has them in its queue. */
    public void split() {
        split(batched);
    }

    private void handOn() {
        if (gathered == 0) {
            return;
        }
        long end = batched + gathered;
        gathered = 0;
        batched = end;
        // A single task needs no look, since it waits for no other one.
        if (end - claimed.get() > 1) {
            watch();
        }
        try {
            target.execute(() -> runBatch(end));
        } catch (RuntimeException | Error rejected) {
            split(end);
        }
    }

    /** Takes the right to run one more task, unless all up to the end of a batch are taken. */
    private boolean claim(long end) {
        for (long before = claimed.get(); before < end; before = claimed.get()) {
            if (claimed.compareAndSet(before, before + 1)) {
                return true;
            }
        }
        return false;
    }

    private void runBatch(long end) {
        long beganNanos = timer.nanoTime();
        for (int count = 1; claim(end); count++) {
            runOne();
            if (claimed.get() < end) {
                // An interrupt was meant for that task, and not for the next one.
                boolean unused = Thread.interrupted();
            }
            if (count % TIMED_TASKS == 0 && timer.nanoTime() - beganNanos > count * SLOW_TASK_NANOS) {
                split(end);
            }
        }
    }

    private void runOne() {
        try {
            tasks.remove().run();
        } catch (RuntimeException | Error failure) {
            // The next tasks have other sources.
            TASK_FAILED.log(target, failure);
        }
    }

    /** Passes on the tasks that are left up to the end of a batch, one by one. */
    private void split(long end) {
        while (claim(end)) {
            passOne();
        }
    }

    private void offerOne() {
        target.execute(runOne);
    }

    private void passOne() {
        try {
            FullHeap.retry(offerOne);
        } catch (RuntimeException | Error failure) {
            // The source of the task does not wait here, and the next tasks have other sources.
            tasks.remove();
            TASK_DROPPED.log(target, failure);
        }
    }

    /** Splits the present batches if they are not done in time. */
    private void watch() {
        if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
            long end = batched;
            try {
                timer.schedule(LOOK_NANOS, () -> look(end));
            } catch (OutOfMemoryError | InternalError noThread) {
                isWatched.set(false);
                split(end);
            }
        }
    }

    private void look(long end) {
        while (claim(end)) {
            try {
                relay.execute(this::passOne);
            } catch (OutOfMemoryError | InternalError noThread) {
                passOne();
            }
        }
        isWatched.set(false);
        if (claimed.get() < batched) {
            watch();
        }
    }
}
