/**
 * Reads each snapshot of a layered state back before it is published. Begin with {@code SnapshotTrials}. A state with
 * {@code byte[]} commands has {@code TrialRestore} instead.
 */
package io.balsa.raft.internal.group.trial;
