package io.balsa.raft.core;

/**
 * Decides how long a leader waits for new entries, which carry the commit index for free, before it sends a heartbeat only to announce a commit.
 *
 * <p>A client that has its response usually sends the next command within 2 ms. On a loaded host that takes longer, and the notices of many groups would add to
 * the load. So a notice waits as long as entries queue: by how much the last two commits both exceeded the fastest recent one. Neither distance nor a
 * single slow sync delays it.
 */
final class CommitNotice {

    private static final long MIN_DELAY_MILLIS = 2;

    /** The fastest time grows by 1 ms in this time, since a lasting change of members, links or disks is no queue. */
    private static final long AGING_MILLIS = 1_000;

    private long fastestMillis = Integer.MAX_VALUE;
    private long fastestAtMillis;
    private long previousMillis;
    private long delayMillis = MIN_DELAY_MILLIS;

    /** Notes the time from the append of an entry to its commit. */
    void measure(long commitMillis, long nowMillis) {
        long baselineMillis = fastestMillis + (nowMillis - fastestAtMillis) / AGING_MILLIS;
        if (commitMillis <= baselineMillis) {
            fastestMillis = commitMillis;
            fastestAtMillis = nowMillis;
        }
        delayMillis = Math.max(MIN_DELAY_MILLIS, Math.min(previousMillis, commitMillis) - baselineMillis);
        previousMillis = commitMillis;
    }

    long delayMillis() {
        return delayMillis;
    }
}
