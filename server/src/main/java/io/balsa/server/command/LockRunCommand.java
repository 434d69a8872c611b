package io.balsa.server.command;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.logging.Log;
import io.balsa.raft.pools.Urgent;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.server.ExitCode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionExpiredException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lock run}: runs a command while it holds a lock, and ends the command if the lock is lost. */
@Command(
        name = "run",
        aliases = "exec",
        description = {
            "Run a command while holding a lock.",
            "The lock is renewed until the command exits. The command gets the fencing token in "
                    + "BALSA_LOCK_TOKEN; pass it to the protected resource, which should reject a token lower than "
                    + "one it has seen. That also protects against a paused process, or one that outlives a balsa "
                    + "killed by SIGKILL.",
            "If the lock is lost, the command and its descendants get SIGTERM, then SIGKILL after --kill-after.",
            "SIGINT and SIGTERM are forwarded to the command and, once it exits, to the descendants that it had "
                    + "(SIGTERM if they ignore SIGINT or left the process group). If the command handles the signal, "
                    + "they get it only after --kill-after. The lock is held until all have "
                    + "exited, but a signal to the whole group can miss one that is under 500 ms old. Daemons that "
                    + "detached earlier, or remain after a normal exit, keep running.",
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
            description = "Grace period before SIGKILL when the lock is lost, and before descendants get a signal. "
                    + "Default: ${DEFAULT-VALUE}.")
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

    /** Completed with the running command when the lock is lost, or with nothing when there is none to end any more. */
    private final CompletableFuture<Optional<ChildProcess>> toEnd = new CompletableFuture<>();

    /** Starts before the command, which may use up all processes that the system allows. */
    private final Thread ending =
            DaemonThreads.create("balsa-lock-run-end", () -> toEnd.join().ifPresent(this::end));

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
        try (lease) {
            ending.start();
            Optional<ChildProcess> started = start(lease, wait);
            if (started.isEmpty()) {
                return notRun(wait);
            }
            Thread hook = new Thread(() -> started.get().endTree(killAfter), "balsa-lock-run-hook");
            Runtime.getRuntime().addShutdownHook(hook);
            lease.onLost(Urgent.task(() -> toEnd.complete(started)));
            Orphans.reapIfFirstProcess(started.get().pid(), output);
            int exitCode = started.get().await();
            started.get().awaitSurvivors(killAfter, toEnd::isDone, this::tellOfSurvivors);
            removeUnlessShuttingDown(hook);
            return isHeldToTheEnd(lease) ? exitCode : lost();
        } finally {
            toEnd.complete(Optional.empty());
        }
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

    private synchronized Optional<ChildProcess> start(LockLease lease, StoppableWait wait) {
        if (wait.end().isEmpty()) {
            Map<String, String> environment =
                    Map.of("BALSA_LOCK_NAME", name, "BALSA_LOCK_TOKEN", Long.toString(lease.token()));
            child = Optional.of(ChildProcess.start(command, environment));
        }
        return child;
    }

    private synchronized void onSignal(Signals.Signal signal, StoppableWait wait) {
        child.ifPresentOrElse(running -> running.forward(signal), () -> wait.stop(signal));
    }

    private void end(ChildProcess running) {
        // Queued, since the command must stop even if standard error blocks.
        Log.queue().offer(() -> output.note("lock '" + name + "' was lost; ending the command"), 0);
        running.endTree(killAfter);
    }

    private int lost() throws InterruptedException {
        if (toEnd.complete(Optional.empty())) {
            output.note("lock '" + name + "' was lost before the command ended");
        } else {
            ending.join();
            Log.queue().flush();
        }
        return ExitCode.LOCK_LOST.code();
    }

    /** If this process was paused, the command may end before the loss of the lock is known here. */
    private boolean isHeldToTheEnd(LockLease lease) {
        if (toEnd.isDone() || !lease.isValid()) {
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
