/** Compares the replicas of a group at one log index. Start with {@link io.balsa.raft.verify.Verifier}. */
package io.balsa.raft.verify;
