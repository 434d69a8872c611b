package io.balsa.server.command.locks;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.Signals;
import io.balsa.server.command.supervision.ChildProcess;
import io.balsa.server.command.supervision.JobProcesses;
import io.balsa.server.command.supervision.Orphans;
import io.balsa.server.command.supervision.ProcessStates;
import io.balsa.server.command.supervision.StopSchedule;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lock run}: runs a command while it holds a lock, and stops its job before the lock can be granted again. */
@Command(
        name = "run",
        aliases = "exec",
        description = {
            "Run a command while holding a lock.",
            "The lock is renewed while the job runs: the command and the processes that it starts. A job that is "
                    + "told to stop, loses its lock, or whose balsa is killed or frozen has ended before the lock can "
                    + "be granted again.",
            "SIGINT and SIGTERM go to the command and, once it exits, to the rest of the job. After SIGHUP, or if the "
                    + "lock can't be renewed, the job gets SIGTERM, then SIGKILL. If balsa is frozen, as by Ctrl-Z, "
                    + "the job gets SIGKILL just before the lease expires.",
            "Daemons that remain after a normal exit keep running. An exit code from 129 to 192 means a signal, and "
                    + "stops the rest of the job. On Linux, that spares a daemon that had already left both the "
                    + "command's process tree and its session, as with setsid -f. If balsa itself got a signal, only "
                    + "exit code 0 spares a daemon: one that began after the signal, in a new session. A lost lock "
                    + "spares none.",
            "Only fencing covers a frozen host or container, a forced release, a job under sudo or in its own "
                    + "container, a process that loses both its parent and its environment within half a second of "
                    + "its start (on macOS and Windows, its parent alone), and a killed or frozen balsa on Windows. "
                    + "So pass BALSA_LOCK_TOKEN to the protected resource, which should reject a token lower than "
                    + "one it has seen.",
            "Exits with the command's exit code, or with one of Balsa's own (80 and above)."
        })
final class LockRunCommand extends ClusterCommand {
    private static final Log LOG = Log.of(LockRunCommand.class);

    @Parameters(index = "0", paramLabel = "NAME", description = "Lock name.")
    private String name;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "Command to run. Put balsa's options first, then --, then the command.")
    private List<String> command;

    @Option(
            names = "--kill-after",
            paramLabel = "DURATION",
            defaultValue = "2s",
            description = "Time to clean up between SIGTERM and SIGKILL; at most a third of the TTL if the lock "
                    + "can't be renewed. Also how long the rest of the job gets no signal after the command has "
                    + "handled one. Default: ${DEFAULT-VALUE}.")
    private Duration killAfter;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            defaultValue = "15s",
            description = "Time to live: if this machine fails, the cluster releases the lock after this time. Default:"
                    + " ${DEFAULT-VALUE}.")
    private Duration ttl;

    @Mixin
    private AcquireOptions options;

    // Guarded by this: after a signal, the command must not start.
    private Optional<ChildProcess> child = Optional.empty();

    /** Completed with true when the lock is lost or about to expire, or with false when the job is over first. */
    private final CompletableFuture<Boolean> isLost = new CompletableFuture<>();

    /** Opens when the lock has been released, or that has failed. */
    private final CountDownLatch finished = new CountDownLatch(1);

    @SuppressWarnings("try") // the resources are only used by being open
    @Override
    public Integer call() throws InterruptedException {
        StoppableWait wait = new StoppableWait();
        try (Signals signals = Signals.handle(signal -> onSignal(signal, wait));
                Session session = cluster.connect(Cluster.ttl(ttl))) {
            Optional<LockLease> lease = acquire(session, wait);
            return lease.isPresent() ? runUnder(lease.get(), wait) : notRun(wait);
        } catch (RequestException e) {
            return wait.end().map(Signals.Signal::exitCode).orElseThrow(() -> e);
        } finally {
            finished.countDown();
        }
    }

    /** Empty if the lock was not free, or a signal came. */
    private Optional<LockLease> acquire(Session session, StoppableWait wait) {
        DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
        try {
            return locks.tryAcquire(name, Cluster.ttl(ttl), options.waitTime());
        } catch (RequestException e) {
            if (wait.end().isEmpty()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private int notRun(StoppableWait wait) {
        return wait.end().map(Signals.Signal::exitCode).orElseThrow(() -> options.notAcquired(name));
    }

    private int runUnder(LockLease lease, StoppableWait wait) throws InterruptedException {
        StopSchedule schedule = StopSchedule.of(ttl, killAfter);
        // It is added before the command starts, so that no SIGHUP finds a job without it.
        Thread hook = new Thread(() -> child().ifPresent(this::stopAtShutdown), "balsa-lock-run-hook");
        try (lease) {
            Runtime.getRuntime().addShutdownHook(hook);
            // A late grant may have so little time left that the job would be stopped at once.
            if (lease.remaining().compareTo(ttl.dividedBy(2)) < 0 && !lease.renew(ttl)) {
                output.note("lock '" + name + "' was lost before the command started");
                return ExitCode.LOCK_LOST.code();
            }
            lease.onLost(Urgent.task(() -> isLost.complete(true)));
            JobProcesses job = new JobProcesses(ProcessStates.hasProc(), this::tellOfMissingGuard);
            job.extendDeadline(() -> schedule.untilKill(lease));
            // It starts before the command, which may use up all processes that the system allows.
            Thread watcher = DaemonThreads.create("balsa-lock-run-watch", () -> stopBeforeExpiry(lease, schedule, job));
            Optional<ChildProcess> started = start(lease, wait, watcher, job);
            if (started.isEmpty()) {
                job.detach();
                return notRun(wait);
            }
            int exitCode;
            try (ChildProcess running = started.get()) {
                exitCode = await(running);
                if (!isLost.complete(false)) {
                    watcher.join();
                    Log.queue().flush();
                    return ExitCode.LOCK_LOST.code();
                }
            }
            if (job.hasExpired()) {
                output.note("lock '" + name + "' was not renewed in time, so the command was killed");
                return ExitCode.LOCK_LOST.code();
            }
            if (!isHeldToTheEnd(lease)) {
                output.note("lock '" + name + "' was lost before the command ended");
                return ExitCode.LOCK_LOST.code();
            }
            return exitCode;
        } finally {
            isLost.complete(false);
            removeUnlessShuttingDown(hook);
        }
    }

    private int await(ChildProcess running) throws InterruptedException {
        Orphans.reapIfFirstProcess(running.pid());
        int exitCode = running.await();
        running.awaitSurvivors(killAfter, isLost::isDone, this::tellOfSurvivors);
        return exitCode;
    }

    /** After SIGHUP, the JVM halts when this returns. */
    private void stopAtShutdown(ChildProcess running) {
        running.stopAfterHangUp(killAfter);
        try {
            if (!finished.await(cluster.timeout().toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("lock '{}' is left to expire", name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void stopBeforeExpiry(LockLease lease, StopSchedule schedule, JobProcesses job) {
        while (!isLost.isDone()) {
            job.extendDeadline(() -> schedule.untilKill(lease));
            Duration interval = schedule.checkInterval(ttl, lease.remaining());
            if (interval.isNegative()) {
                isLost.complete(true);
            } else {
                awaitLoss(interval);
            }
        }
        if (isLost.join()) {
            child().ifPresent(running -> stop(running, lease, schedule, job));
        }
    }

    private void awaitLoss(Duration timeout) {
        try {
            isLost.get(timeout.toMillis() + 1, TimeUnit.MILLISECONDS);
        } catch (TimeoutException stillHeld) {
            // The caller checks the lease again.
        } catch (InterruptedException | ExecutionException e) {
            isLost.complete(true);
        }
    }

    private void stop(ChildProcess running, LockLease lease, StopSchedule schedule, JobProcesses job) {
        boolean isHeld = lease.isValid();
        String note =
                "lock '" + name + (isHeld ? "' could not be renewed in time" : "' was lost") + "; ending the command";
        // Queued, since the command must stop even if standard error blocks.
        Log.queue().offer(() -> output.note(note), 0);
        // A forced release leaves no expiry to beat, so the job keeps its time to clean up.
        boolean isRevoked = !isHeld && lease.renewed().compareTo(ttl.minus(ttl.dividedBy(3))) < 0;
        if (isRevoked) {
            job.extendDeadline(() -> killAfter);
        }
        BooleanSupplier isOverdue = () -> {
            // A late renewal still gives the cleanup more time.
            job.extendDeadline(() -> schedule.untilKill(lease));
            return !isRevoked && schedule.untilKill(lease).isNegative();
        };
        running.stopAfterLoss(killAfter, isOverdue);
    }

    private void tellOfSurvivors(String ids) {
        String note = "lock '" + name + "' stays held until these processes of the command exit: " + ids;
        // Queued, since the lock must be released even if standard error blocks.
        Log.queue().offer(() -> output.note(note), 0);
    }

    private static void removeUnlessShuttingDown(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // After SIGHUP, the shutdown hook of this JVM has ended the command.
            LOG.debug("the JVM ends while the command does", e);
        }
    }

    private synchronized Optional<ChildProcess> start(
            LockLease lease, StoppableWait wait, Thread watcher, JobProcesses job) {
        if (wait.end().isEmpty()) {
            watcher.start();
            Map<String, String> environment =
                    Map.of("BALSA_LOCK_NAME", name, "BALSA_LOCK_TOKEN", Long.toString(lease.token()));
            child = Optional.of(ChildProcess.start(command, environment, job));
        }
        return child;
    }

    private void tellOfMissingGuard(String reason) {
        String note = "if balsa is killed or frozen, the command will run on without its lock: " + reason;
        Log.queue().offer(() -> output.note(note), 0);
    }

    private synchronized Optional<ChildProcess> child() {
        return child;
    }

    private synchronized void onSignal(Signals.Signal signal, StoppableWait wait) {
        child.ifPresentOrElse(running -> running.forward(signal), () -> wait.stop(signal));
    }

    /** If this process was paused, the command may end before the loss of the lock is known here. */
    private boolean isHeldToTheEnd(LockLease lease) {
        if (!lease.isValid()) {
            return false;
        }
        try {
            return lease.release();
        } catch (SessionExpiredException e) {
            return false;
        } catch (RequestException e) {
            output.note("lock '" + name + "' could not be released, and ends with its time to live: " + e.getMessage());
            return true;
        }
    }
}
