package io.balsa.lock.internal.partition;

import io.balsa.lock.PartitionLostException;
import io.balsa.lock.PartitionWorker;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.port.Backoff;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Calls the application for one ownership: starts it, retries it, and stops it within the timeout. Guarded by the instance's monitor. */
final class Run {
    private static final Log LOG = Log.of(Run.class);
    private static final Backoff BACKOFF = Backoff.ofMillis(100, 30_000);
    private static final long RERUN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Work keeps failing after so many failures in a row, over at least this time. */
    private static final int PERSISTENT_FAILURES = 3;

    private static final long PERSISTENT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A call that lasts longer than the usual timeouts has worked, even if it fails in the end. */
    private static final long WORKED_NANOS = TimeUnit.MINUTES.toNanos(3);

    /** The counts of all runs of an instance. */
    static final class Counts {
        long assigned;
        long lost;
        long failures;
        long timeouts;
    }

    private enum Phase {
        OWNED,
        REVOKING,
        OVER
    }

    private final Instance instance;
    private final Ownership partition;
    private Phase phase = Phase.OWNED;
    private boolean isLost;
    private boolean needsStop;
    private int retries;
    private int listenerCalls;
    private long beganNanos;

    /** Null unless the last call has failed. */
    private Streak streak;

    /** Consecutive failures without a checkpoint between them. */
    private record Streak(int failures, long sinceNanos, long lastCallNanos, long checkpointRevision) {}

    /** The call in progress, or null. */
    private Host.Call call;

    /** Cancels the retry, or the timeout of the revocation. */
    private Runnable cancelTimer = () -> {};

    Run(Instance instance, Ownership partition) {
        this.instance = instance;
        this.partition = partition;
    }

    Ownership partition() {
        return partition;
    }

    void start() {
        if (!partition.isOwned()) {
            // The instance is about to hear that its session is lost.
            return;
        }
        beganNanos = instance.host.nanoTime();
        call(instance.work.start(), instance.work.isWorker(), this::started);
    }

    private void call(PartitionWorker code, boolean isLong, Consumer<Optional<Throwable>> next) {
        call = instance.host.call(
                code,
                partition,
                isLong,
                failure -> instance.onRun(() -> {
                    call = null;
                    next.accept(failure);
                }));
    }

    private void started(Optional<Throwable> failure) {
        needsStop = failure.isEmpty() && !instance.work.isWorker();
        failure.ifPresent(this::failed);
        if (phase != Phase.OWNED) {
            stop();
        } else if (!needsStop) {
            if (failure.isEmpty() || instance.host.nanosSince(beganNanos) > BACKOFF.maxNanos()) {
                retries = 0;
            }
            cancelTimer = instance.after(
                    failure.isEmpty() ? RERUN_NANOS : BACKOFF.delayNanos(retries++), instance::onRun, this::start);
        }
        streak = failure.isPresent() ? nextStreak() : null;
        if (keepsFailing()) {
            instance.runFailed();
        }
    }

    private Streak nextStreak() {
        long callNanos = instance.host.nanosSince(beganNanos);
        long revision = partition.checkpointRevision();
        return streak == null || callNanos > WORKED_NANOS || revision != streak.checkpointRevision
                ? new Streak(1, instance.host.nanoTime(), callNanos, revision)
                : new Streak(streak.failures + 1, streak.sinceNanos, callNanos, revision);
    }

    /** False once a retry lasts much longer than the call that failed. */
    boolean keepsFailing() {
        return phase == Phase.OWNED
                && streak != null
                && streak.failures >= PERSISTENT_FAILURES
                && instance.host.nanosSince(streak.sinceNanos) >= PERSISTENT_NANOS
                && (call == null || instance.host.nanosSince(beganNanos) <= 2 * streak.lastCallNanos);
    }

    /** Begins the revocation, unless it has begun. */
    void revoke() {
        if (phase != Phase.OWNED) {
            return;
        }
        phase = Phase.REVOKING;
        partition.revoke();
        cancelTimer.run();
        cancelTimer = instance.after(
                Durations.toNanos(instance.settings.revocationTimeout()), instance::onRun, this::timedOut);
        if (call == null) {
            stop();
        } else {
            call.expectReturn();
        }
    }

    /** Another instance may start at any moment. */
    void lose() {
        if (isLost) {
            return;
        }
        isLost = true;
        instance.counts.lost++;
        Host.Call running = call;
        revoke();
        // An onRevoked is stopping the work already.
        if (running != null && !needsStop) {
            running.interrupt();
        }
    }

    private void stop() {
        if (!needsStop) {
            finish();
            return;
        }
        call(instance.work.stop().orElseThrow(), false, failure -> {
            failure.ifPresent(this::failed);
            finish();
        });
    }

    private void timedOut() {
        if (phase == Phase.OVER) {
            return;
        }
        instance.counts.timeouts++;
        report(new TimeoutException("the revocation has not returned within "
                + Durations.text(instance.settings.revocationTimeout()) + ", so the next owner starts"));
        call.interrupt();
        finish();
    }

    private void finish() {
        if (phase != Phase.OVER) {
            phase = Phase.OVER;
            cancelTimer.run();
            instance.finished(partition.number());
        }
    }

    private void failed(Throwable failure) {
        // These are how work is expected to stop when its partition is gone.
        if (isLost || phase == Phase.OVER || (failure instanceof PartitionLostException && !partition.isOwned())) {
            LOG.debug("the work on {} has stopped", partition, failure);
            return;
        }
        instance.counts.failures++;
        report(failure);
    }

    private void report(Throwable failure) {
        // Otherwise a listener that hangs would take another thread with each retry, until none is left for the work.
        boolean notifies = listenerCalls == 0 || phase != Phase.OWNED;
        listenerCalls += notifies ? 1 : 0;
        // The exception is the application's, and so is its toString.
        instance.host.call(
                same -> {
                    LOG.warn("the work on {} failed", partition, failure);
                    partition.publish(failure);
                    if (notifies) {
                        instance.settings.onFailure().accept(partition, failure);
                    }
                },
                partition,
                false,
                thrown -> {
                    instance.onRun(() -> listenerCalls -= notifies ? 1 : 0);
                    thrown.ifPresent(defect -> LOG.error("the failure listener of {} failed", partition, defect));
                });
    }
}
