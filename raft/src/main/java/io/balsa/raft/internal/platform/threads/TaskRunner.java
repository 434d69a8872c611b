package io.balsa.raft.internal.platform.threads;

import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Gives each task of a node a thread to run on: one of its own ({@link #ownThreads()}), the network's ({@link LoopTaskRunner}), or
 * one that many nodes share ({@link SharedTaskRunner}). Thread-safe.
 */
@FunctionalInterface
public interface TaskRunner {
    /**
     * Makes a slot for one task. Threads are started when the task is.
     *
     * @param name of the thread, if the task gets one of its own
     */
    TaskSlot slot(String name);

    /** Like {@link #slot(String)}, for runners that treat kinds of tasks differently. */
    default TaskSlot slot(String name, TaskKind kind) {
        return slot(name);
    }

    /**
     * Runs a quick check a few times a second, on a thread that no task can block. Balsa's runners share one for the process. By default the check
     * never runs, and a node then neither notices that its driver is blocked, nor logs what is wrong with it.
     *
     * @param check gets the nanoseconds since its last call, without pauses of the process
     * @return stops the checks
     */
    default Runnable watch(LongConsumer check) {
        return () -> {};
    }

    /** A thread for each task. */
    static TaskRunner ownThreads() {
        return new TaskRunner() {
            @Override
            public Runnable watch(LongConsumer check) {
                return Watchdog.add(check);
            }

            @Override
            public TaskSlot slot(String name) {
                WorkerThread thread = new WorkerThread(name, System::nanoTime);
                return new ThreadSlot(TaskKind.DRIVER, thread, Optional.of(thread));
            }
        };
    }
}
