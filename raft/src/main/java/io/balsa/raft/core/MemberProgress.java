package io.balsa.raft.core;

/**
 * A leader's state of one other member, for status reports.
 *
 * @param voter whether the member is a voter; otherwise it is a learner
 * @param matchIndex up to this index, the member's durable log is known to equal the leader's
 * @param caughtUp whether a learner may be promoted
 * @param mode how entries are sent to it: {@code PROBE}, {@code REPLICATE} or {@code SNAPSHOT}. A status has
 *     {@code BEHIND} instead of the first two if the member responds, but lacks an entry that was committed 3 s ago
 * @param silentMillis how long ago the leader last heard from it
 * @param roundTripMillis the time from a heartbeat to its answer; 0 before the first
 * @param slow whether that takes longer than the heartbeat interval
 */
public record MemberProgress(
        NodeId id,
        boolean voter,
        long matchIndex,
        boolean caughtUp,
        String mode,
        long silentMillis,
        long roundTripMillis,
        boolean slow) {}
