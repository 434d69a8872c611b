package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.zookeeper.Failures;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.port.Clock;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A session of ZooKeeper, as long as it is certainly alive. It is over when its end is known, or when the servers have not
 * confirmed it in time, so that they may have ended it. Then all its members are called once.
 *
 * <p>While it has members, the servers confirm it {@value #CONFIRMATIONS} times in each session timeout. Thread-safe.
 */
// Failures are handled where a confirmation completes.
@SuppressWarnings("FutureReturnValueIgnored")
final class LockSession {
    /** An acquisition or a holding that ends with the session. */
    interface Member {
        /** The session is over. Called once, without the session's monitor. */
        void sessionEnded(String reason);
    }

    private static final Log LOG = Log.of(LockSession.class);
    private static final int CONFIRMATIONS = 8;
    private static final long UNCONNECTED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /**
     * How often the session checks its time. The timer does not count the time that the machine was suspended, so one long timer
     * would fire too late.
     */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SessionRequests requests;
    private final Clock clock;
    private final Timer timer;
    private final LockPaths paths;
    private final SessionClock life = new SessionClock();
    private final Set<Member> members = new LinkedHashSet<>();
    private Runnable cancelConfirmation = () -> {};
    private Runnable cancelEnd = () -> {};
    private boolean confirming;
    private boolean over;

    LockSession(SessionRequests requests, Clock clock, Timer timer, LockPaths paths) {
        this.requests = requests;
        this.clock = clock;
        this.timer = timer;
        this.paths = paths;
    }

    SessionRequests requests() {
        return requests;
    }

    synchronized boolean isOver() {
        return over;
    }

    /** Adds a member. Returns false if the session is over. */
    synchronized boolean join(Member member) {
        if (over) {
            return false;
        }
        if (members.isEmpty()) {
            life.wake();
            confirmLater();
        }
        members.add(member);
        return true;
    }

    synchronized void leave(Member member) {
        if (members.remove(member) && members.isEmpty()) {
            cancelConfirmation.run();
            cancelEnd.run();
        }
    }

    /**
     * Notes the answer to a request that needed a majority of the servers.
     *
     * @param sentNanos the time just before the request was sent
     */
    synchronized void answered(long sentNanos) {
        boolean wasKnown = life.isKnown();
        life.answered(sentNanos, requests.timeoutNanos());
        if (!wasKnown && !over && !members.isEmpty()) {
            watchEnd();
        }
    }

    /** How long the session is certainly alive; zero if it may be over. */
    synchronized Duration remaining() {
        if (over || !life.isKnown() || !requests.isAlive()) {
            return Duration.ZERO;
        }
        return Duration.ofNanos(Math.max(0, life.remainingNanos(clock)));
    }

    private void confirmLater() {
        long timeoutNanos = requests.timeoutNanos();
        long delayNanos = timeoutNanos == 0 ? UNCONNECTED_NANOS : timeoutNanos / CONFIRMATIONS;
        cancelConfirmation.run();
        cancelConfirmation = timer.schedule(delayNanos, this::confirm);
    }

    private void confirm() {
        synchronized (this) {
            if (over || members.isEmpty()) {
                return;
            }
            confirmLater();
            if (confirming) {
                // The last confirmation is still in progress. It ends with its answer or its connection.
                return;
            }
            confirming = true;
        }
        if (!requests.isAlive()) {
            end("it expired, or its client was closed");
            return;
        }
        long sentNanos = clock.nanoTime();
        requests.confirm(paths.root()).whenComplete((done, failure) -> confirmed(sentNanos, failure));
    }

    private void confirmed(long sentNanos, Throwable failure) {
        synchronized (this) {
            confirming = false;
        }
        if (failure == null) {
            answered(sentNanos);
        } else if (Failures.isExpiry(failure)) {
            end("it expired");
        } else {
            LOG.debug("a session of ZooKeeper could not be confirmed: {}", Failures.message(failure));
        }
    }

    private void watchEnd() {
        cancelEnd.run();
        cancelEnd = timer.schedule(Math.min(life.remainingNanos(clock), LOOK_NANOS), this::endUnlessConfirmed);
    }

    private void endUnlessConfirmed() {
        synchronized (this) {
            if (over || members.isEmpty() || !life.isKnown()) {
                return;
            }
            if (life.remainingNanos(clock) > 0) {
                watchEnd();
                return;
            }
        }
        end("the servers did not confirm it in time, so that it may have expired");
    }

    /** Ends the session, and calls all members. */
    void end(String reason) {
        List<Member> told;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            cancelConfirmation.run();
            cancelEnd.run();
            told = List.copyOf(members);
            members.clear();
        }
        if (!told.isEmpty()) {
            LOG.warn("a session of ZooKeeper counts as over, with its locks: {}", reason);
        }
        told.forEach(member -> member.sessionEnded(reason));
    }
}
