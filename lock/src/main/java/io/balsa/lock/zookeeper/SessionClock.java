package io.balsa.lock.zookeeper;

import io.balsa.raft.port.Clock;
import io.balsa.statemachine.session.LockGrant;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Calculates how long a session is certainly alive, from this process's monotonic clock. The servers end a session when the
 * leader has not heard of it for the session timeout.
 *
 * <p>An answer that needed a majority proves that the leader knew the session and was still the leader. It does not prove that
 * the leader just heard of the session. Each follower reports its active sessions to the leader twice in a tick, in order with
 * its requests. If the follower is cut off, its last report counts. So an answer only confirms requests that were sent at least
 * one report interval ({@link #reportNanos}) earlier.
 *
 * <p>A read confirms nothing, because a follower that is cut off answers reads for several more ticks. A new leader restarts the
 * timeout of every session.
 *
 * <p>Not thread-safe.
 */
final class SessionClock {
    /** By default, the servers grant no timeout below two ticks, so the report interval is at most a fourth of the timeout. */
    private static final int REPORT_DIVISOR = 4;

    /** ZooKeeper's client sends a message at least in each third of the timeout. */
    private static final int HEARTBEAT_DIVISOR = 3;

    /** Requests within this part of the timeout are noted as one. */
    private static final int NOTE_DIVISOR = 64;

    /** The send times of answered requests, the oldest first. */
    private final Deque<Long> answered = new ArrayDeque<>();

    private long timeoutNanos;
    private long heardNanos;
    private boolean known;
    private boolean resting = true;

    private long reportNanos() {
        return timeoutNanos / REPORT_DIVISOR;
    }

    /** Notes that regular requests start now. Before, only the client's own heartbeats reached the servers. */
    void wake() {
        resting = true;
        // The heartbeats have kept the session alive beyond its last confirmation.
        known = false;
    }

    /**
     * Notes the answer to a request that needed a majority of the servers.
     *
     * @param sentNanos the time just before the request was sent
     * @param newTimeoutNanos the session timeout that the servers granted
     */
    void answered(long sentNanos, long newTimeoutNanos) {
        timeoutNanos = newTimeoutNanos;
        note(sentNanos);
        if (resting) {
            // This is the first regular request. Before it, only the client's heartbeat is certain.
            resting = false;
            hear(sentNanos - reportNanos() - timeoutNanos / HEARTBEAT_DIVISOR);
        }
        long reportedNanos = sentNanos - reportNanos();
        while (answered.size() > 1 && second() - reportedNanos <= 0) {
            answered.removeFirst();
        }
        if (answered.getFirst() - reportedNanos <= 0) {
            hear(answered.getFirst());
        }
    }

    private void note(long sentNanos) {
        if (answered.isEmpty() || sentNanos - answered.getLast() >= timeoutNanos / NOTE_DIVISOR) {
            answered.addLast(sentNanos);
        }
    }

    private long second() {
        var all = answered.iterator();
        all.next();
        return all.next();
    }

    private void hear(long nanos) {
        if (!known || nanos - heardNanos > 0) {
            known = true;
            heardNanos = nanos;
        }
    }

    /** Whether any request was answered since {@link #wake}. */
    boolean isKnown() {
        return known;
    }

    /**
     * How long the session is certainly still alive; zero or negative if it may be over. Includes a margin for clock drift, and
     * the time that this machine was suspended.
     */
    long remainingNanos(Clock clock) {
        return timeoutNanos - timeoutNanos / LockGrant.DRIFT_DIVISOR - clock.nanosSince(heardNanos);
    }
}
