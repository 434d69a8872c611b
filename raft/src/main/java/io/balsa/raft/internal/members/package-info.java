/** Membership changes that the leader makes without an operator. Start with {@link MemberReconciler}. */
package io.balsa.raft.internal.members;
