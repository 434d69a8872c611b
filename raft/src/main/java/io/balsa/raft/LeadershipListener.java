package io.balsa.raft;

/**
 * Starts and stops the work that only the leader of a group does; see {@link RaftGroup#onLeadership}. The calls alternate, beginning with {@link
 * #started}, and do not overlap.
 */
public interface LeadershipListener {
    /**
     * This member leads, and its state has applied all commands of earlier leaders.
     *
     * @param fencingToken larger than that of every earlier leadership of the group. A deposed leader learns of that late, so pass the token to
     *     external resources, and let them reject smaller ones than they have seen
     */
    void started(long fencingToken);

    /** This member no longer leads: it stepped down, halted or was closed. */
    void stopped();
}
