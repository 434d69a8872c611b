package io.balsa.raft.internal.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides when the next round of reads begins: a leader's heartbeats, or a follower's request for a read index. A read can't
 * use a round that began before it, so waiting for that round would cost it up to a second round trip.
 *
 * <p>Time only spaces the rounds, and confirms nothing. See number 7 in DIVERGENCES.md.
 */
final class ReadPipeline {
    /** Bounds the messages to a peer that has stopped responding. */
    static final int MAX_IN_FLIGHT = 16;

    /** A round on a local network is over by then, and needs no overlap. */
    private static final long MIN_SPACING_MILLIS = 2;

    /** Spreads the rounds over a long round trip, whose start would otherwise use them all up. */
    private static final int ROUNDS_PER_ROUND_TRIP = 8;

    private final ServerState server;
    /** Oldest first. */
    private final Deque<Sent> inFlight = new ArrayDeque<>(1);

    private long roundTripMillis;

    ReadPipeline(ServerState server) {
        this.server = server;
    }

    /** At most 0 if a round may begin now; {@link Long#MAX_VALUE} if it must wait for a response. */
    long millisUntilNextRound() {
        if (inFlight.isEmpty()) {
            return 0;
        }
        if (!server.overlapsReads || inFlight.size() >= MAX_IN_FLIGHT) {
            return Long.MAX_VALUE;
        }
        long spacingMillis = Math.max(MIN_SPACING_MILLIS, roundTripMillis / ROUNDS_PER_ROUND_TRIP);
        if (server.isLeader()) {
            // On a saturated host, rounds are slow for lack of CPU, and more of them would not help.
            spacingMillis = Math.max(spacingMillis, server.noticeDelayMillis);
        }
        return inFlight.peekLast().atMillis + spacingMillis - server.nowMillis;
    }

    void began(long round) {
        inFlight.addLast(new Sent(round, server.nowMillis));
    }

    /** Completes all rounds up to this one. Their numbers may overflow. */
    void confirmed(long round) {
        while (!inFlight.isEmpty() && inFlight.peekFirst().round - round <= 0) {
            roundTripMillis = server.nowMillis - inFlight.removeFirst().atMillis;
        }
    }

    void clear() {
        inFlight.clear();
    }

    private record Sent(long round, long atMillis) {}
}
