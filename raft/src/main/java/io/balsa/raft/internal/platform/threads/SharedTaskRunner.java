package io.balsa.raft.internal.platform.threads;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Runs the tasks of many nodes on a few threads. Each {@linkplain TaskKind kind} of task has threads of its own, so that a large
 * snapshot of one group delays neither the logs nor the heartbeats of any. The log writer and the state machine of a node are on the
 * thread of its driver while their turns are short ({@link #forOneNode()}).
 *
 * <p>Timers that are due at about the same time go off together, so that an idle group rarely wakes a thread. Thread-safe.
 */
public final class SharedTaskRunner implements TaskRunner, AutoCloseable {
    private static final long JOIN_MILLIS = 5_000;

    /** Lower than for a single node, since the other nodes on the thread wait while a log waits for its disk. */
    private static final long SLOW_LOG_NANOS = TimeUnit.MICROSECONDS.toNanos(60);

    private static final long SLOW_NANOS = TimeUnit.MICROSECONDS.toNanos(600);

    private final Map<TaskKind, List<SharedThread>> threads = new EnumMap<>(TaskKind.class);
    private final Map<TaskKind, AtomicInteger> next = new EnumMap<>(TaskKind.class);

    /**
     * Threads start when they are needed.
     *
     * @param name part of the threads' names
     * @param threads how many threads each kind of task has
     */
    public SharedTaskRunner(String name, int threads) {
        this(name, threads, threads);
    }

    /**
     * Threads start when they are needed.
     *
     * @param name part of the threads' names
     * @param threads how many threads drivers and state machines have each
     * @param diskThreads how many threads logs and snapshots have each, which is how many of them can wait for the disk at once
     */
    public SharedTaskRunner(String name, int threads, int diskThreads) {
        this(name, threads, diskThreads, System::nanoTime);
    }

    SharedTaskRunner(String name, int threads, int diskThreads, LongSupplier nanoTime) {
        for (TaskKind kind : TaskKind.values()) {
            int count = kind == TaskKind.LOG || kind == TaskKind.BULK ? diskThreads : threads;
            if (count < 1) {
                throw new IllegalArgumentException("tasks need at least one thread, not " + count);
            }
            String prefix = "balsa-" + name + "-" + kind.name().toLowerCase(Locale.ROOT) + "-";
            next.put(kind, new AtomicInteger());
            this.threads.put(
                    kind,
                    IntStream.rangeClosed(1, count)
                            .mapToObj(number -> new SharedThread(prefix + number, nanoTime))
                            .toList());
        }
    }

    @Override
    public TaskSlot slot(String name) {
        return slot(name, TaskKind.DRIVER);
    }

    /** A slot on a thread that only tasks of this kind use, apart from those of {@link #forOneNode()}. */
    @Override
    public TaskSlot slot(String name, TaskKind kind) {
        return new ThreadSlot(kind, nextThread(kind), Optional.empty());
    }

    @Override
    public Runnable watch(LongConsumer check) {
        return Watchdog.add(check);
    }

    private SharedThread nextThread(TaskKind kind) {
        List<SharedThread> ofKind = threads.get(kind);
        return ofKind.get(Math.floorMod(next.get(kind).getAndIncrement(), ofKind.size()));
    }

    /** Runs the tasks of one node on the thread of its driver while their turns are short. */
    public TaskRunner forOneNode() {
        SharedThread home = nextThread(TaskKind.DRIVER);
        return new TaskRunner() {
            @Override
            public Runnable watch(LongConsumer check) {
                return Watchdog.add(check);
            }

            @Override
            public TaskSlot slot(String name) {
                return slot(name, TaskKind.DRIVER);
            }

            @Override
            public TaskSlot slot(String name, TaskKind kind) {
                return switch (kind) {
                    case DRIVER -> new ThreadSlot(kind, home, Optional.empty());
                    case LOG -> MovableSlot.beginningAway(kind, home, nextThread(kind), SLOW_LOG_NANOS);
                    case APPLY -> MovableSlot.beginningAtHome(kind, home, nextThread(kind), SLOW_NANOS);
                    case BULK -> new ThreadSlot(kind, nextThread(kind), Optional.empty());
                };
            }
        };
    }

    /** A slot for the task that syncs the logs of many nodes at once: on a driver's thread while its turns are short. */
    public TaskSlot syncSlot() {
        SharedThread home = threads.get(TaskKind.DRIVER).get(0);
        return MovableSlot.beginningAway(TaskKind.LOG, home, nextThread(TaskKind.LOG), SLOW_LOG_NANOS);
    }

    /**
     * Signals a task of this runner. If a driver calls this for a task on another thread, the signal waits until the other drivers on
     * the calling thread have had their turns: they may have work for that task too.
     */
    public void signalAfterTurns(TaskSlot slot) {
        ThreadSlot shared = (ThreadSlot) slot;
        if (shared.isOnCurrentThread() || !afterTurns(shared.signalling())) {
            shared.signal();
        }
    }

    /**
     * Runs an action after the drivers on the calling thread that are due have had their turns, 0.5 ms later at most. If several of
     * them give the same action, it runs once.
     *
     * @return false if the caller is on no driver's thread; then the action does not run
     */
    public boolean afterTurns(Runnable action) {
        for (SharedThread thread : threads.get(TaskKind.DRIVER)) {
            if (thread.isCurrent()) {
                thread.afterTurns(action);
                return true;
            }
        }
        return false;
    }

    /** Ends the threads, and with them every task that still runs. Closing twice does nothing. */
    @Override
    public void close() {
        List<SharedThread> all = threads.values().stream().flatMap(List::stream).toList();
        all.forEach(SharedThread::stop);
        boolean interrupted = false;
        for (SharedThread thread : all) {
            try {
                thread.join(JOIN_MILLIS);
            } catch (InterruptedException interruption) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Rounds the timers of its tasks up, so that many go off together. */
    private static final class SharedThread extends WorkerThread {
        /** Timers below this time are exact. */
        private static final long GRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

        /** No timer is late by more than this, nor by more than a quarter of its time, or one grain. */
        private static final long MAX_GRAIN_NANOS = 4 * GRAIN_NANOS;

        SharedThread(String name, LongSupplier nanoTime) {
            super(name, nanoTime);
        }

        @Override
        long dueNanos(long now, long idleNanos) {
            long due = now + idleNanos;
            if (idleNanos < GRAIN_NANOS) {
                return due;
            }
            long quarter = GRAIN_NANOS * Long.highestOneBit(idleNanos / (4 * GRAIN_NANOS));
            long grain = Math.max(GRAIN_NANOS, Math.min(MAX_GRAIN_NANOS, quarter));
            return Math.floorDiv(due, grain) * grain + grain;
        }
    }
}
