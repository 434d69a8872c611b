/**
 * Runs a {@link io.balsa.raft.ReplicatedState} as a state machine, and checks that it can read its snapshots back.
 * Begin with {@code StateAdapter}.
 */
package io.balsa.raft.internal.group.adapter;
