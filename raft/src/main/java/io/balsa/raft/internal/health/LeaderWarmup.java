package io.balsa.raft.internal.health;

import java.util.List;

/**
 * Recognizes slowness that follows the leadership. A <em>warm-up</em> is a pause of the state that begins soon after its member's election, as when each
 * new leader loads its jobs. It looks like a hang, so its leader hands over. But a handover to a member that has had one too would
 * only start it again.
 *
 * <p>A pause in another part than that member's warm-up is a hang. In the same part, only time tells them apart: a call that waits for a database
 * looks the same until it returns, and one that computes looks like an endless loop.
 *
 * <p>Reads no clock. Used by the driver only, unless a method says otherwise.
 */
public final class LeaderWarmup {
    /** A warm-up begins within so many tolerances of the election: 9 s by default. */
    private static final int ONSET_TOLERANCES = 3;

    /** A read may begin later, as that of a scheduler with an initial delay does: within a minute by default. */
    private static final int READ_ONSET_TOLERANCES = 20;

    /** A longer pause counts as a hang, whatever the other members have had: ten minutes by default. */
    private static final int MAX_TOLERANCES = 200;

    /** Their positions are the bits of {@link Summary#parts}, which other versions read. */
    private static final List<Part> PARTS = List.of(Part.LOG, Part.APPLY, Part.READ, Part.SNAPSHOT, Part.RESTORE);

    /**
     * The warm-up of a member's latest leadership, so far.
     *
     * @param parts a bit for each part that has held up commands meanwhile
     */
    public record Summary(long nanos, int parts) {
        public static final Summary NONE = new Summary(0, 0);
    }

    private final long toleranceNanos;
    private boolean isMeasuring;
    private long electedNanos;
    private long onsetNanos;
    private long sinceOnsetNanos;
    private boolean isRead;
    private int hungParts;
    private volatile long pauseNanos;
    private volatile int pausedParts;

    LeaderWarmup(long toleranceNanos) {
        this.toleranceNanos = toleranceNanos;
    }

    public void elected(long nowNanos) {
        pauseNanos = 0;
        pausedParts = 0;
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
        isMeasuring &= isPaused || isSlow || pauseNanos < toleranceNanos;
        if (isPaused && isWarmingUp()) {
            pauseNanos = Math.max(pauseNanos, sinceOnsetNanos);
        }
    }

    /**
     * Notes where the member was held up in that period. The thresholds differ, so that a warm-up which takes a little longer here is no hang.
     *
     * @param paused for half of the tolerance
     * @param hung for all of it
     */
    void sampleParts(List<Part> paused, List<Part> hung) {
        int before = pausedParts;
        pausedParts = isWarmingUp() ? before | bitsOf(paused) | bitsOf(hung) : before;
        hungParts = bitsOf(hung);
    }

    private static int bitsOf(List<Part> parts) {
        return parts.stream()
                .filter(PARTS::contains)
                .mapToInt(part -> 1 << PARTS.indexOf(part))
                .reduce(0, (a, b) -> a | b);
    }

    private boolean isWarmingUp() {
        return isMeasuring
                && onsetNanos - electedNanos <= (isRead ? READ_ONSET_TOLERANCES : ONSET_TOLERANCES) * toleranceNanos;
    }

    /** From any thread. */
    Summary summary() {
        long nanos = pauseNanos;
        return nanos >= toleranceNanos ? new Summary(nanos, pausedParts) : Summary.NONE;
    }

    /**
     * Whether this leader should finish its warm-up, and not hand over to a candidate. It gets twice as long as the candidate took. No other pause is
     * evidence: one that has not ended may be a hang, and an earlier one of this member may be its own fault.
     *
     * @param ofCandidate the warm-up of a member that keeps up, so it has ended
     */
    public boolean shouldFinish(Summary ofCandidate) {
        return isWarmingUp()
                && pauseNanos > 0
                && (hungParts & ~ofCandidate.parts) == 0
                && sinceOnsetNanos < Math.min(2 * ofCandidate.nanos, MAX_TOLERANCES * toleranceNanos);
    }
}
