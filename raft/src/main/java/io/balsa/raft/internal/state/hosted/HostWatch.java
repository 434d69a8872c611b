package io.balsa.raft.internal.state.hosted;

import io.balsa.raft.internal.health.Activities;
import io.balsa.raft.internal.platform.threads.TaskRunner;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/** The watchdog's one check for all replicas of a host. It watches the host's heartbeats in place of the replicas that sleep. Thread-safe. */
final class HostWatch {
    private final AwakeChecks checks = new AwakeChecks();
    private final LongSupplier pulse;

    // Guarded by this.
    private final Set<AwakeChecks.Check> watched = new HashSet<>();
    private Runnable stopWatchdog = () -> {};

    // Used by the watchdog only.
    private long seenPulse;
    private long elapsedNanos;

    /** @param pulse changes with each heartbeat of the host */
    HostWatch(LongSupplier pulse) {
        this.pulse = pulse;
    }

    /** See {@link HostHeartbeats.Replica#watchHealth}. */
    synchronized Runnable add(
            HostHeartbeats.Replica replica, TaskRunner runner, Activities activities, LongPredicate action) {
        if (watched.isEmpty()) {
            stopWatchdog = runner.watch(this::round);
        }
        AwakeChecks.Check check = checks.add(Optional.of(replica), () -> action.test(elapsedNanos));
        watched.add(check);
        activities.onBegin(check::resume);
        // A call may have begun between the first run and the line above.
        check.resume();
        // Stopping the watchdog waits for its thread, which may need the lock.
        return () -> remove(check).run();
    }

    private synchronized Runnable remove(AwakeChecks.Check check) {
        check.cancel();
        return watched.remove(check) && watched.isEmpty() ? stopWatchdog : () -> {};
    }

    private void round(long nanos) {
        long before = seenPulse;
        seenPulse = pulse.getAsLong();
        if (seenPulse == before) {
            // The thread that would wake the replicas is blocked.
            checks.resumeAll();
        }
        elapsedNanos = nanos;
        checks.run();
    }
}
