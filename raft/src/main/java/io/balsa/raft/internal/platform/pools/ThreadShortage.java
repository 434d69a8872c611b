package io.balsa.raft.internal.platform.pools;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.DaemonThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Retries the starts of threads that failed because the process is at its limit. That takes a thread which exists
 * already, so one standby thread sleeps while any node or client is open. It never runs application code. Thread-safe.
 */
public final class ThreadShortage {
    private static final Log LOG = Log.of(ThreadShortage.class);
    private static final FullHeap.Message FAILED = new FullHeap.Message(LOG, "a task of {} failed");
    private static final String NAME = "balsa-standby";

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long JOIN_MILLIS = 1_000;

    /** The JVM prints a warning for each start that fails, so the retries back off, and each ends early. */
    private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int MAX_FAILURES_PER_RETRY = 4;

    private static final Object LOCK = new Object();

    /** In the order of their next attempts. Guarded by the lock, as are the next two fields. */
    private static final Set<DelayedStart> DELAYED = new LinkedHashSet<>();

    private static int users;

    /** Null only if there is no user and no delayed start. */
    private static Thread standby;

    static {
        Log.queue().retryStartsWith(ThreadShortage::start);
        FullHeap.prepare(ThreadShortage.class, ContextLoaders.class, UrgentTask.class);
    }

    private ThreadShortage() {}

    private static final class DelayedStart {
        final Runnable start;
        final Runnable meanwhile;

        DelayedStart(Runnable start, Runnable meanwhile) {
            this.start = ContextLoaders.carry(start);
            this.meanwhile = meanwhile;
        }
    }

    /**
     * Keeps the standby thread for a node or client that is being opened.
     *
     * @return the action for its close; the last one waits until the thread has exited
     * @throws OutOfMemoryError if there is no standby thread, and none can start
     */
    public static Runnable prepare() {
        AtomicBoolean isReleased = new AtomicBoolean();
        Runnable release = () -> {
            if (!isReleased.getAndSet(true)) {
                release();
            }
        };
        synchronized (LOCK) {
            ensureStandby();
            users++;
        }
        return release;
    }

    /** Runs a task on a new daemon thread, as soon as one can start. See {@link #start(Runnable, Runnable)}. */
    public static void startThread(String name, Runnable task) {
        Runnable start = () -> DaemonThreads.create(name, task).start();
        try {
            start.run();
        } catch (OutOfMemoryError | InternalError noThread) {
            if (task instanceof Urgent) {
                Queue<Runnable> once = new ArrayDeque<>(List.of(ContextLoaders.carry(task)));
                delay(new DelayedStart(() -> runUrgent(once), () -> runUrgent(once)));
            } else {
                startLater(start);
            }
        }
    }

    /** Like {@link #start(Runnable, Runnable)}, with nothing to do meanwhile. */
    public static void start(Runnable start) {
        start(start, () -> {});
    }

    /**
     * Runs an action that starts a thread. If that fails, the standby thread runs it again until it succeeds.
     *
     * @param start has no effect if it throws, and does not block
     * @param meanwhile what must not wait for the thread. The standby thread runs it every 10 ms until then
     * @throws OutOfMemoryError if nothing will retry: the heap is full, or no node or client is open
     */
    public static void start(Runnable start, Runnable meanwhile) {
        try {
            start.run();
        } catch (OutOfMemoryError | InternalError noThread) {
            delay(new DelayedStart(start, meanwhile));
        }
    }

    /**
     * Whether a thread can start now, for calls into libraries that don't survive a start that fails. The answer may be
     * outdated at once.
     */
    public static boolean canStartThread() {
        try {
            probe();
            return true;
        } catch (OutOfMemoryError | InternalError noThread) {
            return false;
        }
    }

    /** Runs an action that does not block on the standby thread, once {@link #canStartThread} holds. */
    public static void afterwards(Runnable action) {
        startLater(() -> {
            probe();
            action.run();
        });
    }

    private static void probe() {
        Thread probe = DaemonThreads.create("balsa-probe", () -> {});
        probe.start();
        join(probe);
    }

    /** Leaves also the first attempt to the standby thread. */
    private static void startLater(Runnable start) {
        delay(new DelayedStart(start, () -> {}));
    }

    /** Takes the {@link Urgent} tasks out of a queue, and runs them. */
    static void runUrgent(Queue<Runnable> tasks) {
        for (Runnable task : tasks.stream().filter(Urgent.class::isInstance).toList()) {
            if (tasks.remove(task)) {
                task.run();
            }
        }
    }

    private static void delay(DelayedStart delayed) {
        synchronized (LOCK) {
            ensureStandby();
            LockSupport.unpark(standby);
            // Last, so that nothing is retried for a call that has failed.
            DELAYED.add(delayed);
        }
    }

    private static void ensureStandby() {
        if (standby == null) {
            Thread starting = ContextLoaders.neutral(new Standby());
            starting.start();
            standby = starting;
        }
    }

    private static void release() {
        Thread exiting;
        synchronized (LOCK) {
            if (--users > 0 || !DELAYED.isEmpty()) {
                return;
            }
            exiting = standby;
            standby = null;
        }
        LockSupport.unpark(exiting);
        if (!exiting.equals(Thread.currentThread())) {
            join(exiting);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join(JOIN_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class Standby extends Thread {
        private long backoffNanos;
        private long retriedNanos;
        private long warnedNanos = System.nanoTime() - WARNING_NANOS;

        Standby() {
            // It has none of the thread locals of the application that happens to start it.
            super(null, null, NAME, 0, false);
            setDaemon(true);
        }

        @Override
        public void run() {
            while (isNeeded()) {
                try {
                    takeTurn();
                } catch (RuntimeException | Error failure) {
                    FAILED.log(NAME, failure);
                }
            }
        }

        private boolean isNeeded() {
            synchronized (LOCK) {
                if (equals(standby) && users == 0 && DELAYED.isEmpty()) {
                    standby = null;
                }
                return equals(standby);
            }
        }

        private void takeTurn() {
            // An interrupt would end each wait at once.
            boolean unused = Thread.interrupted();
            if (isIdle()) {
                backoffNanos = 0;
                LockSupport.park(this);
                return;
            }
            if (System.nanoTime() - retriedNanos >= backoffNanos || backoffNanos == 0) {
                retry();
                retriedNanos = System.nanoTime();
                backoffNanos = Math.min(2 * backoffNanos + TICK_NANOS, MAX_BACKOFF_NANOS);
            }
            for (DelayedStart delayed : delayed()) {
                delayed.meanwhile.run();
            }
            LockSupport.parkNanos(this, TICK_NANOS);
        }

        private static boolean isIdle() {
            synchronized (LOCK) {
                return DELAYED.isEmpty();
            }
        }

        private static List<DelayedStart> delayed() {
            synchronized (LOCK) {
                return new ArrayList<>(DELAYED);
            }
        }

        private void retry() {
            int failures = 0;
            for (DelayedStart delayed : delayed()) {
                if (failures < MAX_FAILURES_PER_RETRY && !attempt(delayed)) {
                    failures++;
                }
            }
        }

        /** Returns false if the start stays delayed. */
        private boolean attempt(DelayedStart delayed) {
            try {
                delayed.start.run();
            } catch (OutOfMemoryError | InternalError noThread) {
                FullHeap.retry(() -> moveToEnd(delayed));
                warn(noThread);
                return false;
            } catch (RuntimeException | Error defect) {
                FAILED.log(NAME, defect);
            }
            synchronized (LOCK) {
                DELAYED.remove(delayed);
            }
            return true;
        }

        /** Another start may succeed where this one fails, since a pool may have an idle thread by now. */
        private static void moveToEnd(DelayedStart delayed) {
            synchronized (LOCK) {
                DELAYED.remove(delayed);
                DELAYED.add(delayed);
            }
        }

        private void warn(Throwable noThread) {
            if (System.nanoTime() - warnedNanos >= WARNING_NANOS) {
                warnedNanos = System.nanoTime();
                LOG.warn(
                        "a thread can't start ({}), so listeners, continuations and background work wait until one"
                                + " can; bound the application's pools, or raise the limit of processes (ulimit -u,"
                                + " or the container's pids limit)",
                        noThread.getMessage());
            }
        }
    }
}
