package io.balsa.raft.internal.core;

import io.balsa.raft.core.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * How long a leader may answer reads without confirmation by other servers (thesis, section 6.4.1).
 *
 * <p>A follower that has echoed a round of heartbeats votes for no other candidate for an election timeout after it received
 * the heartbeat. A majority has echoed the round. So no other leader can exist until that time is over, counted from when
 * the round was <em>sent</em>.
 *
 * <p>Servers may have different election timeouts. The shortest one counts among the followers that have responded and the
 * leader itself, which steps down after its own.
 *
 * <p>The lease relies on clocks of similar speed. It is shorter than the promised time by the configured clock drift and by
 * the rounding of ticks on both servers.
 *
 * <p>A leader that asks another server to campaign at once gives up its lease for the rest of its term. Voters do not wait
 * for an election timeout in that election, and the request may arrive late.
 */
final class LeaderLease {
    /** Both servers count whole milliseconds. Each may have read its clock just before the next millisecond began. */
    private static final long TICK_GRAIN_MILLIS = 2;

    private final int maxClockDriftPercent;
    private final long ownTimeoutMillis;
    private final Map<NodeId, Long> promises = new HashMap<>();

    /** The rounds are in ascending order, and all began after the last suspension. */
    private final Deque<Round> unconfirmed = new ArrayDeque<>();

    /**
     * The lease counts from this time, when a round began that a majority has since echoed. It is
     * {@link Long#MIN_VALUE} until there is such a round, and again after a suspension.
     */
    private long confirmedSentMillis = Long.MIN_VALUE;

    private long shortestMillis;

    /** This is shorter than the leader's own election timeout and than the latest promise of every follower. */
    private long leaseMillis;

    /** This is set before a {@link Message.TimeoutNow} is sent, and never reset, since that may arrive late. */
    private boolean givenUp;

    LeaderLease(CoreOptions options) {
        maxClockDriftPercent = options.maxClockDriftPercent();
        ownTimeoutMillis = options.electionTimeoutMillis();
        update();
    }

    private void update() {
        shortestMillis = promises.values().stream().reduce(ownTimeoutMillis, Math::min);
        leaseMillis = shortestMillis * (100 - maxClockDriftPercent) / 100 - TICK_GRAIN_MILLIS;
    }

    /** The shortest election timeout of this leader and the followers that have responded. */
    long shortestTimeoutMillis() {
        return shortestMillis;
    }

    /** Notes how long a follower votes for no other candidate after it has heard from this leader. */
    void promised(NodeId follower, long loyaltyMillis) {
        Long before = promises.put(follower, loyaltyMillis);
        if (before == null || before != loyaltyMillis) {
            update();
        }
    }

    /** Notes that a round is about to be sent, with heartbeats or entries. */
    void roundBegins(long round, long nowMillis) {
        unconfirmed.addLast(new Round(round, nowMillis));
    }

    /** Notes that a majority has echoed all rounds up to this one. */
    void confirmed(long round) {
        while (!unconfirmed.isEmpty() && unconfirmed.peekFirst().number <= round) {
            confirmedSentMillis = unconfirmed.removeFirst().sentMillis;
        }
    }

    /**
     * Ends the lease because more time may have passed than the ticks counted. Only a round that begins after this can start
     * it again.
     */
    void suspended() {
        unconfirmed.clear();
        confirmedSentMillis = Long.MIN_VALUE;
    }

    /** Ends the lease for the rest of this term. */
    void giveUp() {
        givenUp = true;
    }

    /** How much longer the lease lasts, in milliseconds; 0 without a lease. */
    long remainingMillis(long nowMillis) {
        return givenUp || confirmedSentMillis == Long.MIN_VALUE
                ? 0
                : Math.max(0, confirmedSentMillis + leaseMillis - nowMillis);
    }

    private record Round(long number, long sentMillis) {}
}
