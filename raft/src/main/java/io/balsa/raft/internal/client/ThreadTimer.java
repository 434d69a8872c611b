package io.balsa.raft.internal.client;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.ContextLoaders;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.port.Clock;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A {@link Timer} for very many timeouts, nearly all of which are cancelled before they are due. It has a thread of its own,
 * which ends when there is nothing to wait for. The thread is a daemon, so that a client that was not closed does not keep
 * the process alive. Tasks run up to about a millisecond late, never early. A task that fails because the heap is full runs again
 * when it no longer is, so tasks must tolerate that.
 *
 * <p>Tasks must not block: while the thread can't start, the process's standby thread runs them.
 */
public final class ThreadTimer implements Timer {
    private static final Log LOG = Log.of(ThreadTimer.class);
    private static final FullHeap.Message TASK_FAILED = new FullHeap.Message(LOG, "a task of {} failed");
    /** A tick is 2^20 ns, about a millisecond. */
    private static final int TICK_SHIFT = 20;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /**
     * How often the timer checks whether the machine was suspended. The time of a suspension does not shorten the sleep of
     * its thread.
     */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Longer than any real delay, and far from an overflow. */
    private static final long LONGEST_DELAY_NANOS = Long.MAX_VALUE / 4;

    private final String threadName;
    private final ThreadFactory threads;
    private final Runnable withoutThread;
    private final Clock clock;
    private final long longestSleepNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition earlier = lock.newCondition();
    // Guarded by the lock.
    private final TimerWheel wheel = new TimerWheel();
    private Thread thread;
    /** Whether the start of the thread is being retried. */
    private boolean isStarting;
    /** The tick until which the thread sleeps. */
    private long wakeTick = TimerWheel.NEVER;

    private boolean closed;
    /** Whether the thread runs tasks that were due. */
    private boolean isWorking;
    /** The last reading of the clock, and the time that had passed by then since this timer was created. */
    private long readNanos;

    private long passedNanos;

    /** A timer for timeouts that only concern this process. The time for which the machine is suspended does not count. */
    public ThreadTimer(String threadName) {
        this(threadName, System::nanoTime, Long.MAX_VALUE, Thread::new, false);
    }

    /**
     * A timer for the ends of leases. The time for which the machine is suspended counts. A task that becomes due during a
     * suspension runs within about a second after it.
     *
     * @param clock measures suspensions too
     */
    public ThreadTimer(String threadName, Clock clock) {
        this(threadName, clock, LOOK_NANOS, Thread::new, false);
    }

    /** @param threads creates the threads; the timer names and starts them */
    ThreadTimer(String threadName, ThreadFactory threads) {
        this(threadName, System::nanoTime, Long.MAX_VALUE, threads, false);
    }

    private ThreadTimer(
            String threadName, Clock clock, long longestSleepNanos, ThreadFactory threads, boolean mayBlock) {
        this.withoutThread = mayBlock ? () -> {} : this::runDue;
        this.threadName = threadName;
        this.clock = clock;
        this.longestSleepNanos = longestSleepNanos;
        this.threads = threads;
        this.readNanos = clock.nanoTime();
        FullHeap.prepare();
        FullHeap.prepare(ThreadShortage.class);
    }

    /** A timer whose tasks may block, and delay each other. They wait while its thread can't start. */
    public static ThreadTimer forBlockingTasks(String threadName) {
        return new ThreadTimer(threadName, System::nanoTime, Long.MAX_VALUE, Thread::new, true);
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    /** The time that has passed since this timer was created. Called while holding the lock. */
    private long passedNanos() {
        long now = clock.nanoTime();
        passedNanos += clock.elapsedNanos(readNanos, now);
        readNanos = now;
        return passedNanos;
    }

    /** {@inheritDoc} After the timer is closed nothing begins to run any more. */
    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        long delay = Math.max(0, Math.min(delayNanos, LONGEST_DELAY_NANOS));
        lock.lock();
        try {
            if (closed) {
                // The owner ends everything that waits for a timeout before it closes the timer.
                return () -> {};
            }
            if (thread == null && !isStarting) {
                // Starts the thread first: if that fails, no task is left behind of a call that has failed.
                begin();
            }
            // The first tick that begins after the task is due, so that the task never runs early. Computed while
            // holding the lock, so that the wheel has not advanced beyond it.
            long tick = ((passedNanos() + delay) >> TICK_SHIFT) + 1;
            TimerWheel.Node node = new TimerWheel.Node(tick, ContextLoaders.carry(task));
            // Allocated first, so that a call that fails on a full heap has scheduled nothing.
            Runnable cancellation = () -> cancel(node);
            wheel.add(node);
            if (tick < wakeTick) {
                earlier.signal();
            }
            return cancellation;
        } finally {
            lock.unlock();
        }
    }

    private void cancel(TimerWheel.Node node) {
        lock.lock();
        try {
            wheel.remove(node);
        } finally {
            lock.unlock();
        }
    }

    private void begin() {
        isStarting = true;
        try {
            ThreadShortage.start(this::startThread, withoutThread);
        } catch (RuntimeException | Error notRetried) {
            // The next task tries again.
            isStarting = false;
            throw notRetried;
        }
    }

    private void startThread() {
        lock.lock();
        try {
            if (!closed) {
                Thread beginning = ContextLoaders.neutral(threads.newThread(this::run));
                beginning.setName(threadName);
                beginning.setDaemon(true);
                beginning.start();
                thread = beginning;
            }
            isStarting = false;
        } finally {
            lock.unlock();
        }
    }

    /** Runs on the standby thread, which also retries the start. So no two tasks run at once. */
    private void runDue() {
        TimerWheel.Node due;
        lock.lock();
        try {
            due = wheel.advance(passedNanos() >> TICK_SHIFT);
        } finally {
            lock.unlock();
        }
        for (; due != null; due = TimerWheel.afterwards(due)) {
            try {
                runIfWanted(due);
            } catch (RuntimeException | Error defect) {
                TASK_FAILED.log(threadName, defect);
            }
        }
    }

    private void runIfWanted(TimerWheel.Node due) {
        if (isWanted(due)) {
            FullHeap.retry(due.task);
        }
    }

    private void run() {
        TimerWheel.Node due = null;

        while (true) {
            try {
                due = due == null ? awaitDue() : due;
                if (due == null) {
                    return;
                }
                runIfWanted(due);
            } catch (RuntimeException | Error defect) {
                // Other tasks wait for this thread too, so it continues.
                TASK_FAILED.log(threadName, defect);
            }
            due = due == null ? null : TimerWheel.afterwards(due);
        }
    }

    /**
     * Whether a due task was not cancelled. Another task that became due with it may cancel it, also while that one runs.
     */
    private boolean isWanted(TimerWheel.Node due) {
        try {
            lock.lock();
        } catch (OutOfMemoryError full) {
            // Waiting for a lock allocates, and the task must not be skipped.
            FullHeap.outlast(full);
            lock.lock();
        }
        try {
            return !closed && !due.isTakenBack();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the first due task. Returns null if there has been nothing to wait for; the thread then ends. */
    private TimerWheel.Node awaitDue() {
        lock.lock();
        try {
            isWorking = false;
            boolean isIdle = false;
            while (!closed) {
                long now = passedNanos();
                TimerWheel.Node due = wheel.advance(now >> TICK_SHIFT);
                if (due != null) {
                    isWorking = true;
                    return due;
                }
                wakeTick = wheel.nextDueTick();
                if (wakeTick == TimerWheel.NEVER && isIdle) {
                    break;
                }
                boolean hasNothing = wakeTick == TimerWheel.NEVER;
                // Cancelling the last task does not wake this thread. So it never sleeps longer than this, or it would
                // stay until that task would have been due.
                long longestNanos = Math.min(IDLE_NANOS, longestSleepNanos);
                long rest = earlier.awaitNanos(
                        hasNothing ? IDLE_NANOS : Math.min((wakeTick << TICK_SHIFT) - now, longestNanos));
                isIdle = hasNothing && rest <= 0;
            }
            if (!closed) {
                thread = null;
            }
            return null;
        } catch (InterruptedException stray) {
            // A task has interrupted this thread. The other tasks must still run.
            LOG.error("{} was interrupted; another thread continues its work", threadName, stray);
            thread = null;
            begin();
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Lets the timer look at its clock, which a test has moved. */
    public void clockMoved() {
        lock.lock();
        try {
            earlier.signal();
        } finally {
            lock.unlock();
        }
    }

    /**
     * The time until this timer has something to do: 0 while tasks are due or run, and {@link Long#MAX_VALUE} if it has none. It may be too short,
     * never too long.
     */
    public long nanosUntilWork() {
        lock.lock();
        try {
            long next = wheel.nextTick();
            if (closed || (next == TimerWheel.NEVER && !isWorking)) {
                return Long.MAX_VALUE;
            }
            long rest = isWorking ? 0 : Math.max(0, (next << TICK_SHIFT) - passedNanos());
            if (rest == 0) {
                // The thread may sleep beyond this tick, and the caller waits until it has advanced the wheel.
                earlier.signal();
            }
            return rest;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            earlier.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Whether {@link #close} was called. */
    public boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the timer's thread has ended, after {@link #close}. Returns at once on that thread itself. */
    public void awaitEnd(long nanos) throws InterruptedException {
        Thread ending;
        lock.lock();
        try {
            ending = thread;
        } finally {
            lock.unlock();
        }
        if (ending != null && ending != Thread.currentThread()) {
            TimeUnit.NANOSECONDS.timedJoin(ending, nanos);
        }
    }
}
