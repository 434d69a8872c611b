package io.balsa.raft;

/**
 * How far a call of {@link Hosts} has come.
 *
 * @param movedReplicas those that vote in their new place
 * @param totalReplicas those that the call has to move
 */
public record HostProgress(int movedReplicas, int totalReplicas) {}
