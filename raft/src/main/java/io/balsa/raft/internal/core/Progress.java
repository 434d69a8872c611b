package io.balsa.raft.internal.core;

/**
 * A leader's state of one follower: how far its log agrees, and how entries are sent to it (figure 2 of the paper, "volatile
 * state on leaders").
 */
final class Progress {
    /** How entries are sent to a follower. */
    enum Mode {
        /** The leader looks for the index up to which the logs agree. It sends one message with entries at a time. */
        PROBE,
        /** The logs agree. The leader sends entries before the earlier ones are acknowledged. */
        REPLICATE,
        /**
         * The follower lacks entries that are compacted away. It receives a snapshot, and no entries until the snapshot is
         * installed.
         */
        SNAPSHOT
    }

    /** From this many bytes on, entries are sent at once. */
    private static final long MAX_GATHERED_BYTES = 8 << 10;

    private static final long NEVER = Long.MIN_VALUE;

    /** This is empty in every mode but {@link Mode#REPLICATE}, so abandoned messages never block new ones. */
    private final Inflights inflights;

    private final long maxGatheringMillis;
    private Mode mode = Mode.PROBE;
    private boolean probeSent;

    /**
     * Up to this index, the follower has acknowledged that its durable log equals the leader's. It never decreases,
     * because commits rely on it: a follower that has lost such entries halts.
     */
    private long matchIndex;

    /**
     * The next entries are sent from this index, which is above {@link #matchIndex} and at most one past the leader's
     * last entry. It runs ahead of the acknowledgements and may fall back, so it proves nothing about the follower's
     * log.
     */
    private long nextIndex;

    /**
     * The follower still followed this leader after this round had begun. It is 0 before the first echo, and a late
     * response never lowers it.
     */
    private long echoedRound;

    /** The round that is measured. The next one is measured once the follower has echoed it. */
    private long measuredRound;

    private long measuredSentMillis;
    private long roundTripMillis;
    private long sentMillis;
    private long lastHeardMillis;

    /** Unlike {@link #lastHeardMillis}, this counts no sign of life. */
    private long lastResponseMillis;

    /** In {@link Mode#SNAPSHOT}, the leader keeps all entries after this index, since the follower needs them next. */
    private long snapshotIndex;

    /** Whether the follower has installed a snapshot, and has lacked committed entries ever since. */
    private boolean isBehindAfterSnapshot;

    /** The smallest {@link #lagBytes} since that snapshot. */
    private long minLagBytes;

    /** When the follower has last acknowledged an entry that it lacked, or installed a snapshot. */
    private long advancedMillis;

    /** Whether reads wait at the follower for further commits. */
    private boolean awaitsCommits;

    /** When the first commit happened of which the follower has not been told; {@link #NEVER} if it knows of all. */
    private long untoldSinceMillis = NEVER;
    /**
     * The leader's last index when this round of catching up began. The round ends when the follower's log has this entry
     * (thesis, section 4.2.1).
     */
    private long catchUpIndex;

    private long catchUpStartedMillis;
    private boolean lastRoundShort;

    Progress(long nextIndex, Inflights inflights, long maxGatheringMillis, long listeningMillis) {
        this.nextIndex = nextIndex;
        this.inflights = inflights;
        this.maxGatheringMillis = maxGatheringMillis;
        lastHeardMillis = listeningMillis;
        lastResponseMillis = listeningMillis;
        catchUpIndex = nextIndex - 1;
        catchUpStartedMillis = listeningMillis;
    }

    Mode mode() {
        return mode;
    }

    long matchIndex() {
        return matchIndex;
    }

    long nextIndex() {
        return nextIndex;
    }

    long echoedRound() {
        return echoedRound;
    }

    /** The time from a heartbeat to its echo; 0 before the first. */
    long roundTripMillis() {
        return roundTripMillis;
    }

    long lastHeardMillis() {
        return lastHeardMillis;
    }

    /** The last entry of the snapshot that the follower is receiving, as far as this leader knows. */
    long snapshotIndex() {
        return snapshotIndex;
    }

    /**
     * Whether a message with entries may be sent now. If only a few bytes are waiting and another message is in flight, they
     * wait for its acknowledgement, but for at most {@code maxGatheringMillis}. Many entries then leave in one message,
     * which costs both servers no more than a message with one entry.
     *
     * @param bytes the size of the entries that the follower lacks
     */
    boolean maySendEntries(long bytes, long nowMillis) {
        return switch (mode) {
            case PROBE -> !probeSent;
            case REPLICATE ->
                !inflights.isFull()
                        && (inflights.isEmpty()
                                || bytes >= MAX_GATHERED_BYTES
                                || nowMillis - sentMillis >= maxGatheringMillis);
            case SNAPSHOT -> false;
        };
    }

    /** How much longer entries wait for more entries, at least 1 millisecond; {@link Long#MAX_VALUE} if none are waiting. */
    long millisUntilGathered(long lastLogIndex, long nowMillis) {
        return mode == Mode.REPLICATE && nextIndex <= lastLogIndex && !inflights.isFull()
                ? Math.max(1, sentMillis + maxGatheringMillis - nowMillis)
                : Long.MAX_VALUE;
    }

    /** Lets entries that wait for more entries be sent now. */
    void endGathering(long nowMillis) {
        sentMillis = nowMillis - maxGatheringMillis;
    }

    /** Notes that the leader has committed entries. */
    void committed(long nowMillis) {
        if (untoldSinceMillis == NEVER) {
            untoldSinceMillis = nowMillis;
        }
    }

    /**
     * Notes that a message is sent to the follower. Every message with entries and every heartbeat carries the commit index.
     */
    void toldCommit() {
        untoldSinceMillis = NEVER;
    }

    /**
     * How much longer the leader waits for new entries, which would also tell the follower of a commit. After that it sends
     * a heartbeat. {@link Long#MAX_VALUE} if the follower knows of all commits, or lacks entries that will tell it.
     */
    long millisUntilCommitIsTold(long lastLogIndex, long delayMillis, long nowMillis) {
        return lacksNotice(lastLogIndex) ? untoldSinceMillis + delayMillis - nowMillis : Long.MAX_VALUE;
    }

    void setAwaitsCommits(boolean awaits) {
        awaitsCommits = awaits;
    }

    /** Whether the follower waits for a commit that no entries are about to announce. */
    boolean awaitsNotice(long lastLogIndex) {
        return awaitsCommits && lacksNotice(lastLogIndex);
    }

    /** Whether there is a commit that the follower has not been sent, and that no entries are about to announce. */
    boolean lacksNotice(long lastLogIndex) {
        return untoldSinceMillis != NEVER && mode == Mode.REPLICATE && nextIndex > lastLogIndex;
    }

    /** Whether a snapshot may be sent now. Messages that are still in flight do not matter: the snapshot replaces them. */
    boolean maySendSnapshot() {
        return mode == Mode.REPLICATE || (mode == Mode.PROBE && !probeSent);
    }

    /** Notes that one message with entries up to this index was sent. */
    void sent(long lastIndex, long bytes, long nowMillis) {
        sentMillis = nowMillis;
        if (mode == Mode.PROBE) {
            probeSent = true;
        } else {
            inflights.add(lastIndex, bytes);
            nextIndex = lastIndex + 1;
        }
    }

    /** Notes that a round of heartbeats is about to be sent. */
    void roundBegins(long round, long nowMillis) {
        if (echoedRound >= measuredRound) {
            measuredRound = round;
            measuredSentMillis = nowMillis;
        }
    }

    /** Notes that heartbeats were lost, so that their echo tells nothing about the network. */
    void lostHeartbeats() {
        measuredRound = 0;
    }

    /** Notes any response of the follower in the leader's term. */
    void heard(long round, long listeningMillis, long nowMillis) {
        if (echoedRound < measuredRound && round >= measuredRound) {
            roundTripMillis = nowMillis - measuredSentMillis;
        }
        echoedRound = Math.max(echoedRound, round);
        lastHeardMillis = listeningMillis;
        lastResponseMillis = listeningMillis;
    }

    /** See {@link RaftCore#signOfLife}. */
    void signOfLife(long listeningMillis) {
        if (listeningMillis - lastResponseMillis < RaftCore.MAX_FRAME_DELAY_MILLIS) {
            lastHeardMillis = listeningMillis;
        }
    }

    /** Whether the last that the leader has heard of the follower was a sign of life. */
    boolean isBehindSlowFrames() {
        return lastHeardMillis > lastResponseMillis;
    }

    /** Notes that the follower has acknowledged entries up to an index. */
    void accepted(long index) {
        matchIndex = Math.max(matchIndex, index);
        inflights.acknowledged(matchIndex);
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        if (mode != Mode.SNAPSHOT) {
            mode = Mode.REPLICATE;
        }
    }

    /** Notes that the follower needs a snapshot before it can use entries. */
    void sendSnapshot(long index) {
        mode = Mode.SNAPSHOT;
        snapshotIndex = index;
        inflights.clear();
    }

    /**
     * Continues after an installed snapshot.
     *
     * @param appendedBytes the size of all entries that this leader has appended
     */
    void snapshotInstalled(long appendedBytes) {
        mode = Mode.REPLICATE;
        nextIndex = matchIndex + 1;
        isBehindAfterSnapshot = true;
        minLagBytes = lagBytes(appendedBytes);
    }

    /** Notes that the follower has stored something new. */
    void advanced(long nowMillis) {
        advancedMillis = nowMillis;
    }

    long advancedMillis() {
        return advancedMillis;
    }

    /** Notes how far the follower is behind after an acknowledgement. */
    void measureLag(long commitIndex, long appendedBytes) {
        isBehindAfterSnapshot &= matchIndex < commitIndex;
        minLagBytes = Math.min(minLagBytes, lagBytes(appendedBytes));
    }

    /** Whether the follower is catching up after a snapshot, and has lost no more than a margin of what it had gained. */
    boolean isGainingAfterSnapshot(long appendedBytes, long marginBytes) {
        return isBehindAfterSnapshot && lagBytes(appendedBytes) - minLagBytes <= marginBytes;
    }

    /** The bytes that the follower lacks, apart from a constant: only differences of this value have a meaning. */
    private long lagBytes(long appendedBytes) {
        return appendedBytes - inflights.acknowledgedBytes();
    }

    /**
     * Notes that the snapshot did not arrive. The leader tries again only after the next response to a heartbeat, so that
     * failures do not follow each other without a pause.
     */
    void snapshotFailed() {
        probeFrom(matchIndex + 1);
        probeSent = true;
    }

    /**
     * Ends a round of catching up when the follower has reached its last entry, and begins the next (thesis, section 4.2.1).
     * If the last round took less than an election timeout, the follower may become a voter: the group would wait for it no
     * longer than for an election.
     */
    void measureCatchUp(long lastIndex, long listeningMillis, long electionTimeoutMillis) {
        if (matchIndex >= catchUpIndex) {
            lastRoundShort = listeningMillis - catchUpStartedMillis < electionTimeoutMillis;
            catchUpIndex = lastIndex;
            catchUpStartedMillis = listeningMillis;
        }
    }

    /** Whether the last round of catching up was short, and the present one has not already lasted too long. */
    boolean hasCaughtUp(long listeningMillis, long electionTimeoutMillis) {
        return lastRoundShort && listeningMillis - catchUpStartedMillis < electionTimeoutMillis;
    }

    /** Whether a refusal is about the leader's present {@code nextIndex}. A late refusal is about an earlier message. */
    boolean isCurrentRejection(long prevLogIndex) {
        return switch (mode) {
            case PROBE -> prevLogIndex == nextIndex - 1;
            case REPLICATE -> prevLogIndex > matchIndex;
            case SNAPSHOT -> false;
        };
    }

    /** Starts to probe from an index, after a refusal or a lost connection. */
    void probeFrom(long index) {
        mode = Mode.PROBE;
        nextIndex = Math.max(matchIndex + 1, index);
        probeSent = false;
        inflights.clear();
    }
}
