/**
 * Makes the commands of a layered state atomic, and keeps the outcomes that their callers were told.
 *
 * <p>A member undoes a command that throws by rebuilding its state. The leader executes first and responds to all
 * callers, so its outcomes are the truth, and it logs them as {@link io.balsa.raft.internal.group.agreement.Marker
 * markers}. A member that contradicts one serves nothing, and takes the leader's snapshot. The design is in
 * docs/internals/mechanisms.md.
 */
package io.balsa.raft.internal.group.agreement;
