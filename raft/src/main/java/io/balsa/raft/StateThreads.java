package io.balsa.raft;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.heap.FullHeap;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.DaemonThreads;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that call the states of a process. There is one for each state that is busy, so a state that blocks holds up only itself, and
 * an idle one needs none.
 */
final class StateThreads implements AutoCloseable {
    private static final FullHeap.Message CHECK_FAILED =
            new FullHeap.Message(Log.of(StateThreads.class), "a check on {} failed, and runs again in a second");
    private static final long IDLE_SECONDS = 10;

    private final Callbacks pool;
    private final ScheduledThreadPoolExecutor timer;

    private static final class StateThread extends Thread {
        StateThread(Runnable work, String name) {
            super(work, name);
            setDaemon(true);
        }
    }

    StateThreads(NodeId id) {
        pool = new Callbacks(new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                work -> new StateThread(work, "balsa-state-" + id)));
        timer = new ScheduledThreadPoolExecutor(
                1, DaemonThreads.named("balsa-state-timer-" + id), new ThreadPoolExecutor.DiscardPolicy());
        timer.setRemoveOnCancelPolicy(true);
    }

    static boolean isCurrent() {
        return Thread.currentThread() instanceof StateThread;
    }

    StateSlot newSlot() {
        return new StateSlot(pool, timer);
    }

    /** Runs a quick check once a second, until the result is closed. */
    AutoCloseable eachSecond(Runnable check) {
        long second = TimeUnit.SECONDS.toNanos(1);
        // All checks are due together, so that a thousand groups wake the thread once.
        long first = second - Math.floorMod(System.nanoTime(), second);
        ScheduledFuture<?> checks =
                timer.scheduleWithFixedDelay(() -> runGuarded(check), first, second, TimeUnit.NANOSECONDS);
        return () -> checks.cancel(false);
    }

    /** The timer would silently cancel a check that throws. */
    private static void runGuarded(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | Error failure) {
            CHECK_FAILED.log(Thread.currentThread().getName(), failure);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        pool.close();
    }
}
