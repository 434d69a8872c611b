package io.balsa.raft.health;

/**
 * Recognizes slowness that follows the leadership. A <em>warm-up</em> is a pause of the state that begins soon after its member's election, as when each
 * new leader loads its jobs. It looks like a hang, so its leader hands over. But a handover to a member that has had one too would
 * only start it again. Reads no clock. Used by the driver only, unless a method says otherwise.
 */
public final class LeaderWarmup {
    /** A warm-up begins within so many tolerances of the election: 9 s by default. */
    private static final int ONSET_TOLERANCES = 3;

    /** A read may begin later, as that of a scheduler with an initial delay does: within a minute by default. */
    private static final int READ_ONSET_TOLERANCES = 20;

    /** A longer pause counts as a hang, whatever the other members have had: ten minutes by default. */
    private static final int MAX_TOLERANCES = 200;

    private final long toleranceNanos;
    private boolean isMeasuring;
    private long electedNanos;
    private long onsetNanos;
    private long sinceOnsetNanos;
    private boolean isRead;
    private volatile long pauseNanos;

    LeaderWarmup(long toleranceNanos) {
        this.toleranceNanos = toleranceNanos;
    }

    public void elected(long nowNanos) {
        pauseNanos = 0;
        electedNanos = nowNanos;
        onsetNanos = nowNanos;
        isMeasuring = true;
    }

    /** Notes a period, also after a handover. A pause lasts until the member is no longer slow, since commands have queued behind it. */
    void sample(long nowNanos, long stateLagNanos, boolean isSlow, boolean isReading) {
        onsetNanos = isSlow ? onsetNanos : nowNanos - stateLagNanos;
        sinceOnsetNanos = nowNanos - onsetNanos;
        isRead = isReading || (isRead && isSlow);
        boolean isPaused = stateLagNanos >= Vitals.PERIOD_NANOS;
        // A leadership has only one warm-up.
        isMeasuring &= isPaused || isSlow || nanos() == 0;
        if (isPaused && isWarmingUp()) {
            pauseNanos = Math.max(pauseNanos, sinceOnsetNanos);
        }
    }

    private boolean isWarmingUp() {
        return isMeasuring
                && onsetNanos - electedNanos <= (isRead ? READ_ONSET_TOLERANCES : ONSET_TOLERANCES) * toleranceNanos;
    }

    /** How long the warm-up of this member's latest leadership has taken so far; 0 if it had none. From any thread. */
    long nanos() {
        long nanos = pauseNanos;
        return nanos >= toleranceNanos ? nanos : 0;
    }

    /**
     * Whether this leader should finish its warm-up, and not hand over to a candidate. It gets twice as long as the candidate took. No other pause is
     * evidence: one that has not ended may be a hang, and an earlier one of this member may be its own fault.
     *
     * @param ofCandidateNanos the warm-up of a member that keeps up, so it has ended
     */
    public boolean shouldFinish(long ofCandidateNanos) {
        return isWarmingUp()
                && pauseNanos > 0
                && sinceOnsetNanos < Math.min(2 * ofCandidateNanos, MAX_TOLERANCES * toleranceNanos);
    }
}
