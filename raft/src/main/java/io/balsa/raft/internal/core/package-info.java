/**
 * The Raft algorithm as a pure function: events and messages go in, messages, log entries and answers come out. The core uses no
 * clock, thread, logger, socket, file or global random number, so the same inputs always give the same outputs. The node, the
 * tests and the simulator all run this same code.
 *
 * <p>Begin with {@link RaftCore}, which has the rules for servers (figure 2 of the paper). {@link
 * Input}, {@link Message} and {@link Ready} are everything that goes in and
 * out. Each other class implements one section:
 *
 * <table>
 * <caption>Sections and classes</caption>
 * <tr><th>Section of the paper or the thesis<th>Class
 * <tr><td>Leader election (5.2, 5.4.1), pre-vote (thesis, 9.6)<td>{@code Election}
 * <tr><td>Log replication (5.3), commitment (5.4.2)<td>{@code Replication}, {@code Progress}, {@code Follower}, {@code RaftLog}
 * <tr><td>Membership changes (6; thesis, 4)<td>{@code MembershipChanger}, {@code NextConfiguration}, {@code Quorum}
 * <tr><td>Leadership transfer (thesis, 3.10)<td>{@code LeadershipTransfer}
 * <tr><td>Linearizable reads (8; thesis, 6.4)<td>{@code ReadIndexQueue}, {@code FollowerReads}, {@code LeaderLease}
 * </table>
 *
 * <p>"The paper" is "In Search of an Understandable Consensus Algorithm (Extended Version)" by Ongaro and Ousterhout. "The thesis" is
 * Ongaro's "Consensus: Bridging Theory and Practice". A section without a name is one of the paper.
 */
package io.balsa.raft.internal.core;
