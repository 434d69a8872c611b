package io.balsa.raft;

/**
 * Starts and stops the work that only the leader of a group does; see {@link RaftGroup#onLeadership}. The calls alternate, beginning with {@link
 * #started}, and do not overlap.
 */
public interface LeadershipListener {
    /**
     * This member leads. Its state has applied every command of {@link RaftGroup#proposeAsLeader} in earlier
     * leaderships that will ever be applied. Commands of {@link RaftGroup#propose} may still follow, also those of a
     * former leader.
     *
     * <p>Start the work on a thread of your own, and return:
     * {@link #stopped} waits for this call. If it throws or hangs, the member goes on leading, and {@link RaftGroup#health} has a warning.
     *
     * @param fencingToken larger than that of every earlier leadership of the group. A deposed leader learns of that late, so pass the token to
     *     {@link RaftGroup#proposeAsLeader}, and let external resources reject smaller ones than they have seen
     */
    void started(long fencingToken);

    /**
     * This member stepped down, halted or is being closed. Return when the work has ended.
     *
     * <p>{@link RaftGroup#close} calls this first, and waits for at most the request timeout. The member still leads meanwhile, and accepts
     * commands, but {@link RaftGroup#isLeader} is true only here and within the state, so this method can join a loop
     * that polls it.
     * In the other cases the next leader may have started already.
     */
    void stopped();
}
