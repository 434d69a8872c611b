package io.balsa.raft.node;

import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.node.requests.Budget;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * The options of a node. Immutable; {@link #builder()} begins with the defaults.
 *
 * @param heartbeatInterval how often a leader sends a message to a follower at least; above a second, it still does so every second
 * @param electionTimeout a follower campaigns after a random time from this to twice this without a leader, or
 *     just after this if its connection to the leader has closed
 * @param inboxCapacity how many messages of other servers wait at most; further ones are dropped, and the senders repeat them
 * @param inboxBytes how many bytes these messages have at most; also the limit for the queries of unanswered reads
 * @param maxCommandBytes a larger command or query is refused as invalid
 * @param maxPendingProposals how many proposals may be unanswered; further ones are refused
 * @param maxPendingReads how many reads may be unanswered, including those that wait in the state machine; further ones are refused
 * @param maxUncommittedBytes a leader refuses proposals while this many bytes wait to be committed, or wait for its disk
 * @param maxCachedBytes how many bytes of the log's end stay in memory, for followers and for the state machine; also how many committed
 *     bytes may wait for the state machine. Divide this among the groups of a process
 * @param compaction when a snapshot is taken and the log shortened
 * @param maxSnapshotBytesPerSecond how fast a leader sends snapshots, to all followers together. The value of a {@code RaftGroups} builder
 *     also limits all its groups together
 * @param snapshotTimeout a leader stops sending a snapshot when the follower takes nothing for this time
 * @param electionPriority from 1 to 100: the lower, the longer this node waits for others to campaign first
 * @param maxClockDriftPercent from 0 to 50: how much the speed of two nodes' clocks may differ without harm to lease reads
 * @param handoverTimeout how long a leader that is closed tries to transfer its leadership; zero if it does not try
 * @param seed of the random election timeouts; drawn from the system when empty
 */
public record RaftOptions(
        Duration heartbeatInterval,
        Duration electionTimeout,
        int inboxCapacity,
        long inboxBytes,
        int maxCommandBytes,
        int maxPendingProposals,
        int maxPendingReads,
        long maxUncommittedBytes,
        long maxCachedBytes,
        CompactionPolicy compaction,
        long maxSnapshotBytesPerSecond,
        Duration snapshotTimeout,
        int electionPriority,
        int maxClockDriftPercent,
        Duration handoverTimeout,
        OptionalLong seed) {
    /** Room for a value of 1 MiB and 4 KiB for the rest of the command. */
    public static final int DEFAULT_MAX_COMMAND_BYTES = (1 << 20) + (4 << 10);

    private static final Duration LONGEST = Duration.ofMinutes(10);
    private static final long MOST_BYTES = 1L << 40;

    /** Half of the largest entry that log and network take, including their overhead. */
    private static final int MOST_COMMAND_BYTES = 4 << 20;

    /** The defaults. */
    public static final RaftOptions DEFAULT = builder().build();

    public RaftOptions {
        checkDuration("heartbeatInterval", heartbeatInterval);
        checkDuration("electionTimeout", electionTimeout);
        if (electionTimeout.compareTo(heartbeatInterval.multipliedBy(2)) < 0) {
            throw new IllegalArgumentException("electionTimeout must be at least twice heartbeatInterval, but "
                    + electionTimeout.toMillis() + "ms is not twice " + heartbeatInterval.toMillis() + "ms");
        }
        checkRange("inboxCapacity", inboxCapacity, 16, 1 << 20);
        checkRange("maxCommandBytes", maxCommandBytes, 1, MOST_COMMAND_BYTES);
        checkRange("inboxBytes", inboxBytes, 2L * maxCommandBytes, MOST_BYTES);
        checkRange("maxPendingProposals", maxPendingProposals, 1, Budget.LARGEST_COUNT);
        checkRange("maxPendingReads", maxPendingReads, 1, Budget.LARGEST_COUNT);
        checkRange("maxUncommittedBytes", maxUncommittedBytes, maxCommandBytes, MOST_BYTES);
        checkRange("maxCachedBytes", maxCachedBytes, 1, MOST_BYTES);
        Objects.requireNonNull(compaction, "compaction");
        checkRange("maxSnapshotBytesPerSecond", maxSnapshotBytesPerSecond, 1 << 10, MOST_BYTES);
        checkDuration("snapshotTimeout", snapshotTimeout);
        checkRange("electionPriority", electionPriority, 1, CoreOptions.HIGHEST_PRIORITY);
        checkRange("maxClockDriftPercent", maxClockDriftPercent, 0, 50);
        if (!handoverTimeout.isZero()) {
            checkDuration("handoverTimeout", handoverTimeout);
        }
        Objects.requireNonNull(seed, "seed");
    }

    /** Begins with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    private static void checkDuration(String option, Duration value) {
        Objects.requireNonNull(value, option);
        if (value.compareTo(Duration.ofMillis(1)) < 0 || value.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(option + " must be from 1 ms to 10 minutes, not " + value);
        }
    }

    private static void checkRange(String option, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(option + " must be from " + least + " to " + most + ", not " + value);
        }
    }

    /** Collects the options. */
    public static final class Builder {
        private Duration heartbeatInterval = Duration.ofMillis(100);
        private Duration electionTimeout = Duration.ofMillis(500);
        private int inboxCapacity = 8 << 10;
        private long inboxBytes = 64L << 20;
        private int maxCommandBytes = DEFAULT_MAX_COMMAND_BYTES;
        private int maxPendingProposals = 32 << 10;
        /** More than a state machine parks, so that there is always room for reads that need not wait. */
        private int maxPendingReads = 128 << 10;

        private long maxUncommittedBytes = 64L << 20;
        private long maxCachedBytes = CoreOptions.USUAL_CACHED_BYTES;
        private CompactionPolicy compaction = CompactionPolicy.DEFAULT;
        private long maxSnapshotBytesPerSecond = 64L << 20;
        private Duration snapshotTimeout = Duration.ofSeconds(30);
        private int electionPriority = CoreOptions.HIGHEST_PRIORITY;
        private int maxClockDriftPercent = CoreOptions.USUAL_CLOCK_DRIFT_PERCENT;
        private Duration handoverTimeout = Duration.ZERO;
        private OptionalLong seed = OptionalLong.empty();

        private Builder() {}

        /** See {@link RaftOptions#heartbeatInterval()}. */
        public Builder heartbeatInterval(Duration value) {
            heartbeatInterval = value;
            return this;
        }

        /** See {@link RaftOptions#electionTimeout()}. */
        public Builder electionTimeout(Duration value) {
            electionTimeout = value;
            return this;
        }

        /** See {@link RaftOptions#inboxCapacity()}. */
        public Builder inboxCapacity(int value) {
            inboxCapacity = value;
            return this;
        }

        /** See {@link RaftOptions#inboxBytes()}. */
        public Builder inboxBytes(long value) {
            inboxBytes = value;
            return this;
        }

        /** See {@link RaftOptions#maxCommandBytes()}. */
        public Builder maxCommandBytes(int value) {
            maxCommandBytes = value;
            return this;
        }

        /** See {@link RaftOptions#maxPendingProposals()}. */
        public Builder maxPendingProposals(int value) {
            maxPendingProposals = value;
            return this;
        }

        /** See {@link RaftOptions#maxPendingReads()}. */
        public Builder maxPendingReads(int value) {
            maxPendingReads = value;
            return this;
        }

        /** See {@link RaftOptions#maxUncommittedBytes()}. */
        public Builder maxUncommittedBytes(long value) {
            maxUncommittedBytes = value;
            return this;
        }

        /** See {@link RaftOptions#maxCachedBytes()}. */
        public Builder maxCachedBytes(long value) {
            maxCachedBytes = value;
            return this;
        }

        /** See {@link RaftOptions#compaction()}. */
        public Builder compaction(CompactionPolicy value) {
            compaction = value;
            return this;
        }

        /** See {@link RaftOptions#maxSnapshotBytesPerSecond()}. */
        public Builder maxSnapshotBytesPerSecond(long value) {
            maxSnapshotBytesPerSecond = value;
            return this;
        }

        /** See {@link RaftOptions#snapshotTimeout()}. */
        public Builder snapshotTimeout(Duration value) {
            snapshotTimeout = value;
            return this;
        }

        /** See {@link RaftOptions#electionPriority()}. */
        public Builder electionPriority(int value) {
            electionPriority = value;
            return this;
        }

        /** See {@link RaftOptions#maxClockDriftPercent()}. */
        public Builder maxClockDriftPercent(int value) {
            maxClockDriftPercent = value;
            return this;
        }

        /** See {@link RaftOptions#handoverTimeout()}. */
        public Builder handoverTimeout(Duration value) {
            handoverTimeout = value;
            return this;
        }

        /** See {@link RaftOptions#seed()}. */
        public Builder seed(long value) {
            seed = OptionalLong.of(value);
            return this;
        }

        /** Fails with an {@link IllegalArgumentException} that names the option if one is out of its range. */
        public RaftOptions build() {
            return new RaftOptions(
                    heartbeatInterval,
                    electionTimeout,
                    inboxCapacity,
                    inboxBytes,
                    maxCommandBytes,
                    maxPendingProposals,
                    maxPendingReads,
                    maxUncommittedBytes,
                    maxCachedBytes,
                    compaction,
                    maxSnapshotBytesPerSecond,
                    snapshotTimeout,
                    electionPriority,
                    maxClockDriftPercent,
                    handoverTimeout,
                    seed);
        }
    }
}
