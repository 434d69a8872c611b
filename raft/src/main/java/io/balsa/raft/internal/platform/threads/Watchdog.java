package io.balsa.raft.internal.platform.threads;

import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.port.DaemonThreads;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** The thread of {@link TaskRunner#watch}. All nodes of a process share it, and it exits with the last of them. Thread-safe. */
final class Watchdog {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long JOIN_MILLIS = 1_000;
    private static final Set<LongConsumer> CHECKS = ConcurrentHashMap.newKeySet();

    /** Null without checks. */
    private static volatile Thread thread;

    /** Releases the standby thread, which nodes without a network need too. Guarded by the class. */
    private static Runnable releaseStandby;

    private Watchdog() {}

    static synchronized Runnable add(LongConsumer check) {
        if (CHECKS.isEmpty()) {
            Thread started = DaemonThreads.create("balsa-watchdog", Watchdog::run);
            // It may outlive the application that starts it.
            started.setContextClassLoader(Watchdog.class.getClassLoader());
            Runnable release = ThreadShortage.prepare();
            thread = started;
            try {
                started.start();
            } catch (OutOfMemoryError | InternalError noThread) {
                release.run();
                throw noThread;
            }
            releaseStandby = release;
        }
        CHECKS.add(check);
        return () -> remove(check);
    }

    private static void remove(LongConsumer check) {
        Thread exiting;
        Runnable release;
        synchronized (Watchdog.class) {
            if (!CHECKS.remove(check) || !CHECKS.isEmpty()) {
                return;
            }
            exiting = thread;
            thread = null;
            release = releaseStandby;
        }
        LockSupport.unpark(exiting);
        release.run();
        try {
            if (!exiting.equals(Thread.currentThread())) {
                exiting.join(JOIN_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void run() {
        while (Thread.currentThread().equals(thread)) {
            long dueNanos = System.nanoTime() + INTERVAL_NANOS;
            try {
                CHECKS.forEach(Watchdog::check);
            } catch (OutOfMemoryError full) {
                // The next round may find memory.
            }
            while (Thread.currentThread().equals(thread) && dueNanos - System.nanoTime() > 0) {
                boolean unused = Thread.interrupted();
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
        }
    }

    private static void check(LongConsumer check) {
        try {
            check.accept(INTERVAL_NANOS);
        } catch (RuntimeException | LinkageError | InternalError failure) {
            Thread current = Thread.currentThread();
            current.getUncaughtExceptionHandler().uncaughtException(current, failure);
        }
    }
}
