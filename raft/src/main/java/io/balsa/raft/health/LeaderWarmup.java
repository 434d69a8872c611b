package io.balsa.raft.health;

/**
 * Recognizes slowness that follows the leadership. A <em>warm-up</em> is a pause of the state that begins soon after its member's election, as when each
 * new leader loads its jobs. The first one looks like a hang, and its leader hands over. But if an earlier leader had one too, another handover would
 * only start it again. Reads no clock. Used by the driver only, unless a method says otherwise.
 */
public final class LeaderWarmup {
    /** A warm-up begins within so many tolerances of the election: 9 s by default. */
    private static final int ONSET_TOLERANCES = 3;

    /** A read may begin later, as that of a scheduler with an initial delay does: within a minute by default. */
    private static final int READ_ONSET_TOLERANCES = 20;

    /** For how long a leader may keep a member from trying that has had no warm-up: a minute by default. */
    private static final int MAX_UNTRIED_TOLERANCES = 20;

    /** The same for a member that has had one: ten minutes by default. */
    private static final int MAX_TRIED_TOLERANCES = 200;

    private final long toleranceNanos;
    private boolean isMeasuring;
    private long electedNanos;
    private long onsetNanos;
    private long sinceOnsetNanos;
    private boolean isRead;
    private long formerNanos;
    private volatile long pauseNanos;

    LeaderWarmup(long toleranceNanos) {
        this.toleranceNanos = toleranceNanos;
    }

    public void elected(long nowNanos) {
        formerNanos = nanos();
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
        return isMeasuring && beganWithin(isRead ? READ_ONSET_TOLERANCES : ONSET_TOLERANCES);
    }

    private boolean beganWithin(int tolerances) {
        return onsetNanos - electedNanos <= tolerances * toleranceNanos;
    }

    /** How long the warm-up of this member's latest leadership has taken so far; 0 if it had none. From any thread. */
    long nanos() {
        long nanos = pauseNanos;
        return nanos >= toleranceNanos ? nanos : 0;
    }

    /**
     * Whether this leader should finish its warm-up, and not hand over to a candidate. It gets twice as long as the earlier one took. A third member's
     * warm-up counts only for an early read: all members apply the same commands, so the candidate has shown that it does not hang in those.
     *
     * @param ofCandidateNanos the warm-up of the candidate
     * @param ofAnyNanos the longest warm-up of any follower
     */
    public boolean shouldFinish(long ofCandidateNanos, long ofAnyNanos) {
        long earlierNanos =
                Math.max(formerNanos, isRead && beganWithin(ONSET_TOLERANCES) ? ofAnyNanos : ofCandidateNanos);
        long maxNanos = (ofCandidateNanos > 0 ? MAX_TRIED_TOLERANCES : MAX_UNTRIED_TOLERANCES) * toleranceNanos;
        return isWarmingUp() && pauseNanos > 0 && sinceOnsetNanos < Math.min(2 * earlierNanos, maxNanos);
    }
}
