package io.balsa.raft;

/**
 * Starts and stops the work that only the leader of a group does; see {@link RaftGroup#onLeadership}. The calls alternate, beginning with {@link
 * #started}, and do not overlap.
 */
public interface LeadershipListener {
    /**
     * This member leads, and its state has applied all commands of earlier leaders. Start the work on a thread of your own, and return:
     * {@link #stopped} waits for this call. If it throws or hangs, the member goes on leading, and {@link RaftGroup#health} has a warning.
     *
     * @param fencingToken larger than that of every earlier leadership of the group. A deposed leader learns of that late, so pass the token to
     *     external resources, and let them reject smaller ones than they have seen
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
