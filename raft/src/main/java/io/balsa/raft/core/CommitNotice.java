package io.balsa.raft.core;

/**
 * Decides how long a leader waits for new entries, which carry the commit index for free, before it sends a heartbeat only to announce a commit.
 *
 * <p>A client that has its response usually sends the next command within 2 ms. On a loaded host that takes longer, and the notices of many groups would add to
 * the load. So a notice waits as long as entries queue: by how much the last two commits both exceeded the fastest of this term. Neither distance nor a
 * single slow sync delays it.
 */
final class CommitNotice {

    private static final long MIN_DELAY_MILLIS = 2;

    private long fastestMillis = Long.MAX_VALUE;
    private long previousMillis;
    private long delayMillis = MIN_DELAY_MILLIS;

    /** Notes the time from the append of an entry to its commit. */
    void measure(long commitMillis) {
        fastestMillis = Math.min(fastestMillis, commitMillis);
        delayMillis = Math.max(MIN_DELAY_MILLIS, Math.min(previousMillis, commitMillis) - fastestMillis);
        previousMillis = commitMillis;
    }

    long delayMillis() {
        return delayMillis;
    }
}
