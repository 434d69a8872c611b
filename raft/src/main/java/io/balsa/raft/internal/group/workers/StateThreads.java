package io.balsa.raft.internal.group.workers;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.platform.threads.TaskKind;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import io.balsa.raft.internal.platform.threads.TaskSlot;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that call the states of a process. There is one for each state that is busy, so a state that blocks holds up only itself, and
 * an idle one needs none.
 */
public final class StateThreads implements AutoCloseable {
    private static final long IDLE_SECONDS = 10;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final WorkerPool pool;
    private final Timer timer;

    private static final class StateThread extends Thread {
        StateThread(Runnable work, String name) {
            super(work, name);
            setDaemon(true);
        }
    }

    /** @param timer closed by its owner, after this object */
    public StateThreads(NodeId id, Timer timer) {
        this(work -> new StateThread(work, "balsa-state-" + id), timer);
    }

    StateThreads(ThreadFactory threads, Timer timer) {
        this.timer = timer;
        this.pool = new WorkerPool(
                new ThreadPoolExecutor(
                        0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), threads) {
                    @Override
                    public void execute(Runnable work) {
                        try {
                            super.execute(work);
                        } catch (OutOfMemoryError | InternalError noThread) {
                            // The caller may be the driver of many groups, so it must not run the state itself.
                            FullHeap.retry(() -> timer.schedule(RETRY_NANOS, () -> execute(work)));
                        }
                    }
                });
    }

    public static boolean isCurrent() {
        return Thread.currentThread() instanceof StateThread;
    }

    public TaskSlot newSlot() {
        return new StateSlot(pool, timer);
    }

    /** Runs the tasks of a node that call its state on these threads, and the others on its own. A quick state needs them only for snapshots. */
    public TaskRunner beside(TaskRunner ofNode, boolean isQuick) {
        return new TaskRunner() {
            @Override
            public TaskSlot slot(String task) {
                return ofNode.slot(task);
            }

            @Override
            public TaskSlot slot(String task, TaskKind kind) {
                return kind == TaskKind.BULK || (kind == TaskKind.APPLY && !isQuick)
                        ? newSlot()
                        : ofNode.slot(task, kind);
            }
        };
    }

    @Override
    public void close() {
        pool.close();
    }
}
