package io.balsa.bench.replication;

/** What a member of any product reports about itself. */
public enum MemberRole {
    LEADER,
    FOLLOWER,
    /** It does not respond, knows no leader, or has no vote yet. */
    NOT_READY;

    public static MemberRole of(boolean isReady, boolean isLeader) {
        if (!isReady) {
            return NOT_READY;
        }
        return isLeader ? LEADER : FOLLOWER;
    }
}
