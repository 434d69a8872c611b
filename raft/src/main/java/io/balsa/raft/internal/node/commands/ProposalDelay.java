package io.balsa.raft.internal.node.commands;

/**
 * Decides how long a batch of proposals waits for more before it goes to the core. A small batch waits until the entries before it are
 * committed, and then a moment longer for the clients that are being answered. Clients that propose again at once then share one round
 * with the others: one sync and one message for all. Without the delay, clients that miss one batch keep missing the next.
 *
 * <p>The number of proposals to wait for is that of the last round. At first, a delay takes up to half a round. If the proposals do not come in time, as
 * with clients that do not wait for answers, delays are turned off for a while, and for longer each time.
 *
 * <p>On a busy machine, clients that do wait for their answers are late now and then. Without delays they would split into groups that take turns.
 * So a batch that is complete in time earns a credit. With credits, a delay may take up to a round, and a failure is forgiven. Used by one driver.
 */
public final class ProposalDelay {
    /** A batch of this size does not wait for more. 256 clients with small commands share one sync then. */
    static final long MAX_GATHERED_BYTES = 64 << 10;

    /** After a delay that brought no further proposal, delays are off for 32 times as long. Each further failure doubles this. */
    private static final int REST = 32;

    /** The time is doubled at most this often. */
    private static final int MAX_FAILURES = 5;

    /** The credits for which one failure is forgiven. */
    private static final int FAILURE_CREDITS = 3;

    private static final int MAX_CREDITS = 8 * FAILURE_CREDITS;

    /** A smaller batch earns no credit, since it often becomes complete by chance. */
    private static final int MIN_CREDITED_BATCH = 4;

    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final long maxNanos;
    private long busyNanos;
    /** How many entries were in the log and not committed at the last look. */
    private long underWay;
    /** When the last of them went there. */
    private long wentNanos;
    /** How long the last round took. */
    private long roundNanos;
    /** How many proposals the next batch should have. */
    private long expected;

    private long committedNanos = LONG_AGO;
    /** When the first waiting proposal came; only valid if one waits. */
    private long waitingSinceNanos;

    private int credits;
    private int failures;
    private long restsUntilNanos = LONG_AGO;

    /** @param maxNanos the longest delay, unless the host is busy */
    public ProposalDelay(long maxNanos) {
        this.maxNanos = maxNanos;
    }

    /** Sets how long a batch may wait for a commit because the host is busy with other groups. */
    public void setBusyNanos(long nanos) {
        busyNanos = nanos;
    }

    /** Notes that a first proposal waits. */
    void began(long nowNanos) {
        waitingSinceNanos = nowNanos;
    }

    /**
     * Notes what has been committed.
     *
     * @param uncommitted how many entries of the log are not committed
     * @param waiting how many proposals wait
     */
    void observe(long uncommitted, int waiting, long nowNanos) {
        if (underWay > 0 && uncommitted == 0) {
            roundNanos = nowNanos - wentNanos;
            expected = underWay + waiting;
            committedNanos = nowNanos;
        }
        underWay = uncommitted;
    }

    /**
     * How much longer the batch waits, unless proposals or a commit come; 0 if it goes to the core now.
     *
     * @param waiting how many proposals it has, at least one
     * @param bytes their size
     */
    long nanosToWait(int waiting, long bytes, long nowNanos) {
        if (bytes >= MAX_GATHERED_BYTES) {
            return 0;
        }
        long untilEnd = waitingSinceNanos + (underWay > 0 ? Math.max(maxNanos, busyNanos) : maxNanos) - nowNanos;
        if (underWay == 0) {
            if (waiting >= expected || nowNanos - restsUntilNanos < 0) {
                return 0;
            }
            untilEnd = Math.min(untilEnd, committedNanos + patienceNanos() - nowNanos);
        }
        return Math.max(0, untilEnd);
    }

    /** Notes that the batch went to the core. */
    void went(int count, long nowNanos) {
        if (underWay == 0 && nowNanos - restsUntilNanos >= 0) {
            learn(count, nowNanos);
        }
        wentNanos = nowNanos;
        underWay += count;
    }

    /** How long a batch may wait after the last round. */
    private long patienceNanos() {
        return credits >= FAILURE_CREDITS ? roundNanos : roundNanos / 2;
    }

    private void learn(int count, long nowNanos) {
        long waited = Math.min(maxNanos, nowNanos - Math.max(committedNanos, waitingSinceNanos));
        if (count >= expected && waited <= patienceNanos()) {
            failures = Math.max(0, failures - 1);
            if (count >= MIN_CREDITED_BATCH) {
                credits = Math.min(MAX_CREDITS, credits + 1);
            }
        } else if (waited > 0 && credits >= FAILURE_CREDITS) {
            credits -= FAILURE_CREDITS;
        } else if (waited > 0) {
            restsUntilNanos = nowNanos + waited * (REST << failures);
            failures = Math.min(MAX_FAILURES, failures + 1);
        }
    }
}
