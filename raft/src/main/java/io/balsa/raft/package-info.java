/**
 * Replicates the state of an application over several servers. The application implements {@link io.balsa.raft.ReplicatedState}, and
 * changes and reads its state through a group. All servers apply the same commands in the same order.
 *
 * <p>Begin with {@link io.balsa.raft.RaftGroup}, which is one group. {@link io.balsa.raft.RaftGroups} runs many groups in one process.
 * {@link io.balsa.raft.RaftGroupClient} reaches a group from a process that is no member.
 */
package io.balsa.raft;
