/** Membership changes that the leader makes without an operator. Start with {@link io.balsa.raft.members.MemberReconciler}. */
package io.balsa.raft.members;
