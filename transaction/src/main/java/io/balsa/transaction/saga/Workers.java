package io.balsa.transaction.saga;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs the application's steps on an executor, and keeps its capacity when steps hang. Thread-safe.
 *
 * <p>An interrupt does not end a read from a socket. So a thread that stays in its step after the timeout is abandoned, and a spare thread takes the
 * jobs that would wait for it. That is why jobs wait here, and not in the executor, which only gets a task that fetches the next one.
 */
final class Workers {
    /** With this many abandoned threads, the process starts no further step. */
    static final int MAX_ABANDONED_THREADS = 256;

    private static final Log LOG = Log.of(Workers.class);
    /** Time is counted in checks, so that a pause of the whole process is not taken for a hang. */
    private static final long CHECK_MILLIS = 100;
    /** How long a step has to react to its interrupt. */
    private static final int GRACE_CHECKS = 5;

    private static final int MIN_STALL_CHECKS = 20;

    private final Executor executor;
    private final SagaTimer timer;
    private final int maxAbandoned;
    private final long stallChecks;
    private final Runnable onAvailabilityChange;

    // All guarded by this.
    private final Queue<Job> queue = new ArrayDeque<>();
    private final Set<Call> interrupted = new HashSet<>();
    private final Set<Call> abandoned = new HashSet<>();
    /** Tasks that the executor has accepted and not begun. */
    private int offered;

    private int runningJobs;
    private int spareThreads;
    private long checks;
    private long lastProgressCheck;
    private boolean isCheckScheduled;

    private volatile boolean isAvailable = true;

    private record Job(Runnable task, long queuedAtCheck) {}

    /**
     * @param stallTimeout after this time without a thread from the executor, the workers are unavailable
     * @param onAvailabilityChange called on the timer
     */
    Workers(
            Executor executor,
            SagaTimer timer,
            int maxAbandoned,
            Duration stallTimeout,
            Runnable onAvailabilityChange) {
        this.executor = executor;
        this.timer = timer;
        this.maxAbandoned = maxAbandoned;
        this.stallChecks = Math.max(MIN_STALL_CHECKS, stallTimeout.toMillis() / CHECK_MILLIS);
        this.onAvailabilityChange = onAvailabilityChange;
    }

    /** False while too many threads are abandoned, or the executor runs nothing. */
    boolean isAvailable() {
        return isAvailable;
    }

    synchronized int abandonedThreads() {
        return abandoned.size();
    }

    /**
     * Whether an attempt should fail without a thread. Once half of the limit is used, the rest is kept for calls that have not hung yet. Otherwise
     * the retries of a few sagas would use it up.
     */
    synchronized boolean rejects(String callKey) {
        return 2 * abandoned.size() >= maxAbandoned && abandoned.stream().anyMatch(call -> call.key.equals(callKey));
    }

    void execute(Runnable task) {
        synchronized (this) {
            queue.add(new Job(task, checks));
            scheduleCheck();
        }
        offer();
    }

    private void offer() {
        while (true) {
            synchronized (this) {
                if (offered >= queue.size()) {
                    return;
                }
                offered++;
            }
            try {
                executor.execute(() -> run(nextForExecutor()));
            } catch (RejectedExecutionException full) {
                // The next check retries.
                synchronized (this) {
                    offered--;
                }
                return;
            }
        }
    }

    private synchronized Optional<Job> nextForExecutor() {
        offered--;
        return next();
    }

    private synchronized Optional<Job> nextForSpareThread() {
        if (spareThreads <= abandoned.size() && hasOverdueJob()) {
            return next();
        }
        spareThreads--;
        return Optional.empty();
    }

    /** The executor comes first, since the application may have chosen it for the context that its threads carry. */
    private synchronized boolean hasOverdueJob() {
        return !queue.isEmpty() && checks - queue.element().queuedAtCheck() > 1;
    }

    private synchronized Optional<Job> next() {
        lastProgressCheck = checks;
        Optional<Job> job = Optional.ofNullable(queue.poll());
        job.ifPresent(present -> runningJobs++);
        return job;
    }

    /** Returns whether there was a job. */
    private boolean run(Optional<Job> job) {
        if (job.isEmpty()) {
            return false;
        }
        try {
            job.get().task().run();
            return true;
        } finally {
            synchronized (this) {
                runningJobs--;
            }
        }
    }

    private synchronized void scheduleCheck() {
        if (!isCheckScheduled) {
            try {
                timer.schedule(this::check, CHECK_MILLIS);
                isCheckScheduled = true;
            } catch (RejectedExecutionException closed) {
                LOG.debug("the sagas were closed", closed);
            }
        }
    }

    private void check() {
        List<Call> hanging = new ArrayList<>();
        Optional<String> obstacle;
        boolean hasChanged;
        synchronized (this) {
            checks++;
            isCheckScheduled = false;
            interrupted.stream()
                    .filter(call -> checks - call.interruptedAtCheck > GRACE_CHECKS)
                    .forEach(hanging::add);
            hanging.forEach(interrupted::remove);
            abandoned.addAll(hanging);
            if (queue.isEmpty() || runningJobs > interrupted.size() + abandoned.size()) {
                lastProgressCheck = checks;
            }
            if (!queue.isEmpty() || !interrupted.isEmpty()) {
                scheduleCheck();
            }
            obstacle = obstacle();
            hasChanged = obstacle.isEmpty() != isAvailable;
            isAvailable = obstacle.isEmpty();
        }
        hanging.forEach(this::report);
        if (hasChanged) {
            obstacle.ifPresentOrElse(
                    why -> LOG.error("this process leaves its sagas to others: {}", why),
                    () -> LOG.info("this process executes sagas again"));
            onAvailabilityChange.run();
        }
        startSpareThreads();
        offer();
    }

    private synchronized Optional<String> obstacle() {
        if (abandoned.size() >= maxAbandoned) {
            return Optional.of(abandoned.size() + " threads hang in steps that have timed out, and the limit is "
                    + maxAbandoned + "; restart the process, and give the calls in its steps a timeout");
        }
        if (checks - lastProgressCheck > stallChecks) {
            return Optional.of("the executor of its steps has started none for " + stallChecks * CHECK_MILLIS
                    + " ms; it is shut down, or busy with other tasks");
        }
        return Optional.empty();
    }

    private void report(Call call) {
        Throwable where = new Throwable("thread " + call.thread.getName() + " is here");
        where.setStackTrace(call.thread.getStackTrace());
        LOG.warn(
                "step {} ignores its interrupt, so its thread is abandoned ({} of at most {}); give the call a timeout",
                call.key,
                abandonedThreads(),
                maxAbandoned,
                where);
    }

    private synchronized void startSpareThreads() {
        for (int jobs = queue.size(); jobs > 0 && spareThreads < abandoned.size() && hasOverdueJob(); jobs--) {
            ClassLoader classLoader = abandoned.iterator().next().classLoader;
            ThreadShortage.startThread("balsa-saga-spare", () -> {
                Thread.currentThread().setContextClassLoader(classLoader);
                runSpareThread();
            });
            spareThreads++;
        }
    }

    private void runSpareThread() {
        boolean hadJob = true;
        try {
            while (hadJob) {
                hadJob = run(nextForSpareThread());
            }
        } finally {
            if (hadJob) {
                // A job has thrown. The next check replaces this thread.
                synchronized (this) {
                    spareThreads--;
                }
            }
        }
    }

    /** The current thread, which runs a job, enters a step. */
    Call begin(String callKey) {
        return new Call(callKey);
    }

    /** A thread in a step. Either its end or the interrupt comes first, and the thread is interrupted only during the step. */
    final class Call {
        private final String key;
        private final Thread thread = Thread.currentThread();
        private final ClassLoader classLoader = thread.getContextClassLoader();
        private boolean isOver;
        private long interruptedAtCheck;

        private Call(String key) {
            this.key = key;
        }

        /** Returns whether the step was still in flight. */
        synchronized boolean interrupt() {
            if (isOver) {
                return false;
            }
            isOver = true;
            synchronized (Workers.this) {
                interruptedAtCheck = checks;
                interrupted.add(this);
                scheduleCheck();
            }
            thread.interrupt();
            return true;
        }

        /** Returns whether the step ended by itself. */
        @SuppressWarnings("ResultOfMethodCallIgnored")
        synchronized boolean end() {
            // The flag was meant for this step, also if the step set it, and not for the next one on this thread.
            Thread.interrupted();
            if (!isOver) {
                isOver = true;
                return true;
            }
            synchronized (Workers.this) {
                interrupted.remove(this);
                abandoned.remove(this);
                scheduleCheck();
            }
            return false;
        }
    }
}
