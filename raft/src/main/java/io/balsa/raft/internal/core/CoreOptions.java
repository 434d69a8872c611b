package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Objects;

/**
 * The settings of a {@link RaftCore}.
 *
 * @param self this server
 * @param initialConfiguration the group's members until the log or a snapshot says otherwise; the same on all of them.
 *     {@link Configuration#EMPTY} for a server that joins an existing group
 * @param heartbeatMillis how often a leader without entries to send sends a heartbeat; at least 1
 * @param electionTimeoutMillis a follower campaigns after it has not heard from a leader for a random time between this and
 *     twice this; more than {@code heartbeatMillis}
 * @param seed the seed of the random election timeouts; different on each server
 * @param maxMessageBytes the maximum size of the entries in one message; a single larger entry is still sent
 * @param maxInflightMessages the maximum number of unacknowledged messages with entries to one follower
 * @param maxGatheringMillis how long a few entries may wait for a follower's response to the earlier ones, so that more
 *     entries can join them in one message; 0 to send them at once
 * @param maxUncommittedBytes a leader refuses proposals while this many bytes are not yet committed
 * @param maxPendingReads a leader refuses reads while this many requests wait for confirmation; reads that share one request
 *     count once
 * @param maxCachedBytes the size of the durable entries that are kept in memory for followers and for the state machine
 * @param electionPriority from 1 to {@link #HIGHEST_PRIORITY}. A server with a lower priority waits longer before it
 *     campaigns, by up to one more election timeout
 * @param maxClockDriftPercent from 0 to 50: the largest difference in speed between the clocks of two servers. The lease is
 *     shorter than the election timeout by this part. If clocks differ by more, lease reads may not be linearizable
 */
public record CoreOptions(
        NodeId self,
        Configuration initialConfiguration,
        long heartbeatMillis,
        long electionTimeoutMillis,
        long seed,
        long maxMessageBytes,
        int maxInflightMessages,
        long maxGatheringMillis,
        long maxUncommittedBytes,
        int maxPendingReads,
        long maxCachedBytes,
        int electionPriority,
        int maxClockDriftPercent) {

    /** The default of {@link #maxMessageBytes()}. */
    public static final long USUAL_MESSAGE_BYTES = 1 << 20;

    /** The default of {@link #maxInflightMessages()}. */
    public static final int USUAL_INFLIGHT_MESSAGES = 64;

    /** The default of {@link #maxGatheringMillis()}. */
    public static final long USUAL_GATHERING_MILLIS = 1;

    /** The default of {@link #maxCachedBytes()}. */
    public static final long USUAL_CACHED_BYTES = 16L << 20;

    private static final long USUAL_UNCOMMITTED_BYTES = 64L << 20;
    private static final int USUAL_PENDING_READS = 16_384;

    /** The default {@link #electionPriority()}: the server campaigns as soon as its election timeout ends. */
    public static final int HIGHEST_PRIORITY = 100;

    /** The default of {@link #maxClockDriftPercent()}. */
    public static final int USUAL_CLOCK_DRIFT_PERCENT = 10;

    /** Options with the default limits. */
    public static CoreOptions of(
            NodeId self, List<NodeId> voters, long heartbeatMillis, long electionTimeoutMillis, long seed) {
        return new CoreOptions(
                self,
                Configuration.of(voters),
                heartbeatMillis,
                electionTimeoutMillis,
                seed,
                USUAL_MESSAGE_BYTES,
                USUAL_INFLIGHT_MESSAGES,
                USUAL_GATHERING_MILLIS,
                USUAL_UNCOMMITTED_BYTES,
                USUAL_PENDING_READS,
                USUAL_CACHED_BYTES,
                HIGHEST_PRIORITY,
                USUAL_CLOCK_DRIFT_PERCENT);
    }

    public CoreOptions {
        Objects.requireNonNull(self, "self");
        Objects.requireNonNull(initialConfiguration, "initialConfiguration");
        Invariant.check(!initialConfiguration.isJoint(), "a group does not begin with a joint configuration");
        Invariant.check(
                initialConfiguration.isEmpty() || initialConfiguration.isMember(self),
                "a server is among the members of its group");
        Invariant.check(heartbeatMillis > 0, "the heartbeat interval is at least one millisecond");
        Invariant.check(electionTimeoutMillis > heartbeatMillis, "the election timeout exceeds the heartbeat interval");
        Invariant.check(maxMessageBytes > 0, "maxMessageBytes is positive");
        Invariant.check(maxInflightMessages > 0, "maxInflightMessages is positive");
        Invariant.check(maxGatheringMillis >= 0, "maxGatheringMillis is not negative");
        Invariant.check(maxUncommittedBytes > 0, "maxUncommittedBytes is positive");
        Invariant.check(maxPendingReads > 0, "maxPendingReads is positive");
        Invariant.check(maxCachedBytes > 0, "maxCachedBytes is positive");
        Invariant.check(
                electionPriority >= 1 && electionPriority <= HIGHEST_PRIORITY, "electionPriority is from 1 to 100");
        Invariant.check(
                maxClockDriftPercent >= 0 && maxClockDriftPercent <= 50, "maxClockDriftPercent is from 0 to 50");
    }
}
