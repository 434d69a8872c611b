package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.LinkStatus;
import io.balsa.raft.internal.port.RaftService;
import java.util.concurrent.TimeUnit;

/**
 * The clocks of a {@link Call}: its timeout, and that of its current attempt. Both measure progress. They stop while the link to the server is
 * busy moving data, so a slow transfer is neither failed nor sent again on top of itself. They restart when what the call waits behind has moved.
 * A superclass, since a second object per call would cost more.
 */
abstract class TimedCall {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** The longest time for which a slow link may stop the clocks of one call. */
    static final long MAX_TRANSFER_NANOS = TimeUnit.MINUTES.toNanos(2);

    final Dispatcher dispatcher;
    final long timeoutNanos;
    private long startNanos;
    private long attemptNanos;

    /** The timeouts that this call has outlasted. */
    private long extensionNanos;

    /** Cancels the alarm of a call that may take long; null without one. {@link CallTimeouts} looks at the other calls. */
    private Runnable cancelAlarm;

    /** The service of the current attempt. */
    private RaftService link;

    /** Its transfer time when this call last looked, and its replacements when the attempt began. */
    private long seenTransferNanos;

    private int seenReplacements;

    /** For how long the clocks were stopped. */
    private long transferNanos;

    TimedCall(Dispatcher dispatcher, long startNanos, long timeoutNanos) {
        this.dispatcher = dispatcher;
        this.timeoutNanos = timeoutNanos;
        this.startNanos = startNanos;
    }

    /** How long to wait for one server before the next one is tried; {@link #UNLIMITED} to wait until the call's timeout. */
    long attemptTimeoutNanos() {
        return UNLIMITED;
    }

    /** Whether a long wait for this call's response is normal. */
    final boolean mayTakeLong() {
        return attemptTimeoutNanos() == UNLIMITED;
    }

    /** The time of the last progress, given the start of the timeout so far. */
    long progressNanos(long sinceNanos) {
        return sinceNanos;
    }

    /** Whether progress restarts only the clock of the attempt. */
    boolean hasFixedTimeout() {
        return false;
    }

    abstract boolean hasEnded();

    abstract boolean isInFlight();

    /** Ends the call, or {@linkplain #extendTimeout extends} its timeout. */
    abstract void onTimeout();

    abstract void onAttemptTimeout();

    final void startClocks() {
        if (mayTakeLong()) {
            setAlarm(restNanos(dispatcher.nanoTime()));
        } else {
            // No later attempt can time out before this one.
            dispatcher.timeouts().watch(startNanos + Math.min(timeoutNanos, attemptTimeoutNanos()));
        }
    }

    final void stopClocks() {
        if (cancelAlarm != null) {
            cancelAlarm.run();
        }
    }

    /** Gives the call another whole timeout, which does not count as progress. */
    final void extendTimeout() {
        extensionNanos = dispatcher.nanoTime() - startNanos;
    }

    /** Starts the clock of an attempt, and returns the time that the call has left. */
    final long startAttemptClock() {
        noteProgress();
        link = null;
        attemptNanos = dispatcher.nanoTime();
        return restNanos(attemptNanos);
    }

    final long restNanos(long nowNanos) {
        return timeoutNanos - (nowNanos - startNanos - extensionNanos);
    }

    /** Notes which service has the current attempt. */
    final void sentOver(RaftService service) {
        LinkStatus status = service.linkStatus();
        link = service;
        seenTransferNanos = status.transferNanos();
        seenReplacements = status.replacements();
    }

    final boolean attemptBeganBy(long nanos) {
        return attemptNanos - nanos <= 0;
    }

    /** Sets the clocks back by the time that the link has spent on transfers, or to the last progress. */
    final void noteProgress() {
        long total = isLinked() ? link.linkStatus().transferNanos() : 0;
        if (total > seenTransferNanos) {
            long more = Math.min(total - seenTransferNanos, MAX_TRANSFER_NANOS - transferNanos);
            seenTransferNanos = total;
            transferNanos += more;
            attemptNanos += more;
            startNanos += more;
        }
        long progressNanos = progressNanos(startNanos);
        if (progressNanos - startNanos > 0) {
            attemptNanos += Math.max(0, progressNanos - attemptNanos);
            if (!hasFixedTimeout()) {
                startNanos = progressNanos;
                transferNanos = 0;
                extensionNanos = 0;
            }
        }
    }

    /** Why the link delays the current attempt; empty if it does not. */
    final String linkProblem() {
        return isLinked() ? link.linkStatus().problem() : "";
    }

    /** Whether the connection of the current attempt was dead, and a working one has replaced it. */
    final boolean wasConnectionReplaced() {
        return isLinked() && link.linkStatus().replacements() != seenReplacements;
    }

    private boolean isLinked() {
        return link != null && isInFlight();
    }

    final boolean hasUsedAllTransferTime() {
        return transferNanos == MAX_TRANSFER_NANOS;
    }

    private void setAlarm(long delayNanos) {
        cancelAlarm = dispatcher.loop().schedule(delayNanos, () -> {
            long rest = timeOut();
            if (!hasEnded()) {
                setAlarm(rest);
            }
        });
    }

    /**
     * Ends the call or its current attempt, if the time for it is over.
     *
     * @return how long until the next look; {@link #UNLIMITED} if the call has ended
     */
    final long timeOut() {
        noteProgress();
        long now = dispatcher.nanoTime();
        if (restNanos(now) <= 0) {
            onTimeout();
        }
        if (hasEnded()) {
            return UNLIMITED;
        }
        long attemptRest = isInFlight() ? attemptTimeoutNanos() - Math.max(0, now - attemptNanos) : UNLIMITED;
        // A new attempt needs no earlier look: it times out after this one.
        long untilNext =
                Math.min(Math.min(restNanos(now), attemptTimeoutNanos()), attemptRest > 0 ? attemptRest : UNLIMITED);
        if (attemptRest <= 0) {
            onAttemptTimeout();
        }
        return untilNext;
    }

    static String inWords(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }
}
