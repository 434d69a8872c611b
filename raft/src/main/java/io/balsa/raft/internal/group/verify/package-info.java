/** Compares the replicas of a group at one log index. Start with {@link Verifier}. */
package io.balsa.raft.internal.group.verify;
